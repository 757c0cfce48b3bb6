package io.vicinal.cluster.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.SegmentStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** One node's way to a store, on which a test can fail or hold each request. */
public final class FaultyStore implements SegmentStore {
  private final SegmentStore store;
  private volatile BiConsumer<String, String> before = (verb, key) -> {};

  FaultyStore(SegmentStore store) {
    this.store = store;
  }

  /** Has an action run before each request, with its verb and its key. */
  void before(BiConsumer<String, String> action) {
    before = action;
  }

  /** Fails each request, until another action is set. */
  void refuseAll() {
    before((verb, key) -> {
      throw down();
    });
  }

  public static VicinalException down() {
    return new VicinalException(ErrorCode.UNAVAILABLE, "the store is down");
  }

  @Override
  public String location() {
    return store.location();
  }

  @Override
  public void put(String key, ByteBuffer content) {
    before.accept("put", key);
    store.put(key, content);
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    before.accept("get", key);
    return store.get(key);
  }

  @Override
  public List<Entry> list(String prefix) {
    before.accept("list", prefix);
    return store.list(prefix);
  }

  @Override
  public void delete(String key) {
    before.accept("delete", key);
    store.delete(key);
  }

  @Override
  public OpenUpload upload(String key) {
    before.accept("put", key);
    return store.upload(key);
  }

  @Override
  public List<Upload> unfinished(String prefix) {
    before.accept("list", prefix);
    return store.unfinished(prefix);
  }

  @Override
  public RemoteFiles reader() {
    RemoteFiles files = store.reader();
    return new RemoteFiles() {
      @Override
      public String location(String path) {
        return files.location(path);
      }

      @Override
      public Map<String, Long> list(String folder) {
        before.accept("list", folder);
        return files.list(folder);
      }

      @Override
      public void read(String path, long position, byte[] into) {
        before.accept("get", path);
        files.read(path, position, into);
      }
    };
  }

  @Override
  public void close() {
    store.close();
  }
}
