package io.vicinal.cluster.shared;

import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.SegmentStore;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One node's way to small objects in a map.
 *
 * @param hook runs before and after each request, so that a failed request may have had its effect
 */
record MemoryStore(SortedMap<String, byte[]> objects, Runnable hook) implements SegmentStore {
  @Override
  public String location() {
    return "memory";
  }

  @Override
  public void put(String key, ByteBuffer content) {
    byte[] bytes = new byte[content.remaining()];
    content.duplicate().get(bytes);
    hook.run();
    objects.put(key, bytes);
    hook.run();
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    hook.run();
    return Optional.ofNullable(objects.get(key)).map(bytes -> ByteBuffer.wrap(bytes.clone()));
  }

  @Override
  public List<Entry> list(String prefix) {
    return below(prefix).keySet().stream().map(key -> new Entry(key, Instant.EPOCH, "")).toList();
  }

  private Map<String, byte[]> below(String prefix) {
    hook.run();
    Map<String, byte[]> found = new TreeMap<>(objects.subMap(prefix, prefix + Character.MAX_VALUE));
    hook.run();
    return found;
  }

  @Override
  public void delete(String key) {
    hook.run();
    objects.remove(key);
    hook.run();
  }

  @Override
  public OpenUpload upload(String key) {
    throw new UnsupportedOperationException(key + " is larger than one part");
  }

  @Override
  public List<Upload> unfinished(String prefix) {
    return List.of();
  }

  @Override
  public RemoteFiles reader() {
    return new Reader();
  }

  @Override
  public void close() {}

  private final class Reader implements RemoteFiles {
    @Override
    public String location(String path) {
      return MemoryStore.this.location(path);
    }

    @Override
    public Map<String, Long> list(String folder) {
      Map<String, Long> lengths = new TreeMap<>();
      below(folder + "/")
          .forEach(
              (key, bytes) -> lengths.put(key.substring(folder.length() + 1), (long) bytes.length));
      return lengths;
    }

    @Override
    public void read(String path, long position, byte[] into) {
      get(path).orElseThrow(() -> missing(path)).get((int) position, into);
    }
  }
}
