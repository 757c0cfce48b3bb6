package io.vicinal.core.backup;

import io.vicinal.core.io.ObjectStore;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Objects in a map, all modified at the epoch.
 *
 * @param hook runs before each request, and again after the effect of a change
 */
record MemoryObjectStore(SortedMap<String, ByteBuffer> objects, Consumer<String> hook)
    implements ObjectStore {
  MemoryObjectStore() {
    this(new ConcurrentSkipListMap<>(), key -> {});
  }

  /** Another client of the same objects. */
  MemoryObjectStore with(Consumer<String> other) {
    return new MemoryObjectStore(objects, other);
  }

  List<String> keys(String prefix) {
    return objects.keySet().stream().filter(key -> key.startsWith(prefix)).toList();
  }

  @Override
  public String location() {
    return "memory";
  }

  @Override
  public void put(String key, ByteBuffer content) {
    hook.accept(key);
    objects.put(key, ByteBuffer.allocate(content.remaining()).put(content.duplicate()).flip());
    hook.accept(key);
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    hook.accept(key);
    return Optional.ofNullable(objects.get(key)).map(ByteBuffer::duplicate);
  }

  @Override
  public List<Entry> list(String prefix) {
    hook.accept(prefix);
    return keys(prefix).stream()
        .map(key -> new Entry(key, Instant.EPOCH, "" + System.identityHashCode(objects.get(key))))
        .toList();
  }

  @Override
  public void delete(String key) {
    hook.accept(key);
    objects.remove(key);
    hook.accept(key);
  }
}
