package io.vicinal.cluster.shared;

import static org.assertj.core.api.Assertions.assertThat;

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
 * @param real a store that gets every change too, and must answer every read as the map does
 * @param hook runs before and after each request, so that a failed request may have had its effect
 */
record MemoryStore(SortedMap<String, byte[]> objects, Optional<SegmentStore> real, Runnable hook)
    implements SegmentStore {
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
    real.ifPresent(store -> store.put(key, content));
    hook.run();
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    hook.run();
    Optional<ByteBuffer> found = stored(key);
    real.ifPresent(store -> assertThat(store.get(key)).as(key).isEqualTo(found));
    return found;
  }

  private Optional<ByteBuffer> stored(String key) {
    return Optional.ofNullable(objects.get(key)).map(bytes -> ByteBuffer.wrap(bytes.clone()));
  }

  @Override
  public List<Entry> list(String prefix) {
    return listed(prefix).keySet().stream().map(key -> new Entry(key, Instant.EPOCH, "")).toList();
  }

  private Map<String, byte[]> listed(String prefix) {
    hook.run();
    Map<String, byte[]> found = new TreeMap<>(objects.subMap(prefix, prefix + Character.MAX_VALUE));
    real.ifPresent(store ->
        assertThat(store.list(prefix))
            .extracting(Entry::key)
            .containsExactlyElementsOf(found.keySet()));
    hook.run();
    return found;
  }

  @Override
  public void delete(String key) {
    hook.run();
    objects.remove(key);
    real.ifPresent(store -> store.delete(key));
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
      listed(folder + "/")
          .forEach(
              (key, bytes) -> lengths.put(key.substring(folder.length() + 1), (long) bytes.length));
      return lengths;
    }

    @Override
    public void read(String path, long position, byte[] into) {
      hook.run();
      stored(path).orElseThrow(() -> missing(path)).get((int) position, into);
      if (real.isPresent()) {
        byte[] range = new byte[into.length];
        real.get().reader().read(path, position, range);
        assertThat(range).as(path).isEqualTo(into);
      }
    }
  }
}
