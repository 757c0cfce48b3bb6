package io.vicinal.core.engine;

import io.vicinal.core.filter.RowFilter;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of sealed segments that passed filters, kept because the same filters come again: those
 * of all collections of a database, up to a limit in bytes. Those that were not asked for for
 * longest go first, as those of segments that were merged away do in time.
 *
 * <p>Thread safe. No filter is evaluated under the monitor.
 */
public final class FilterMemory {
  /** About what the objects take that hold a set. */
  private static final int ENTRY_BYTES = 160;

  private final long limit;

  /** The one that was asked for last is the last. */
  private final Map<Key, Kept> recent = new LinkedHashMap<>(16, 0.75f, true);

  private long used;

  private record Key(RowSets owner, UUID segment, RowFilter filter) {}

  private record Kept(BitSet rows, long bytes) {}

  /** Room for so many bytes; with 0 nothing is kept. */
  FilterMemory(long limit) {
    this.limit = limit;
  }

  /** The share of one more engine, which closes it. */
  RowSets open() {
    return new RowSets();
  }

  private synchronized @Nullable Kept find(Key key) {
    return recent.get(key);
  }

  private synchronized void keep(Key key, Kept kept) {
    if (key.owner().closed || kept.bytes() > limit || recent.putIfAbsent(key, kept) != null) {
      return;
    }
    count(key.owner(), kept.bytes());
    Iterator<Map.Entry<Key, Kept>> oldest = recent.entrySet().iterator();
    while (used > limit) {
      Map.Entry<Key, Kept> entry = oldest.next();
      count(entry.getKey().owner(), -entry.getValue().bytes());
      oldest.remove();
    }
  }

  private void count(RowSets owner, long bytes) {
    owner.bytes += bytes;
    used += bytes;
  }

  /** The sets of one engine. Its fields are guarded by the monitor of the memory. */
  final class RowSets {
    private long bytes;
    private boolean closed;

    private RowSets() {}

    /**
     * The rows of a segment that pass a filter, which nobody may change.
     *
     * @param evaluation goes through the rows, unless the answer is known
     */
    BitSet get(UUID segment, RowFilter filter, Supplier<BitSet> evaluation) {
      Key key = new Key(this, segment, filter);
      Kept known = find(key);
      if (known != null) {
        return known.rows();
      }
      BitSet rows = evaluation.get();
      keep(key, new Kept(rows, ENTRY_BYTES + filter.memoryBytes() + rows.size() / Byte.SIZE));
      return rows;
    }

    /** Bytes of the sets that are kept, and of their filters. */
    long bytes() {
      synchronized (FilterMemory.this) {
        return bytes;
      }
    }

    /** Gives its room to the others; searches that are under way keep nothing more. */
    void close() {
      synchronized (FilterMemory.this) {
        closed = true;
        recent.keySet().removeIf(key -> key.owner() == this);
        count(this, -bytes);
      }
    }
  }
}
