package io.vicinal.core.engine.search;

import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.segment.RowSet;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Caches the rows of sealed segments that passed a filter, for all collections of a database and up
 * to a limit in bytes. Eviction is first in, first out with a second chance, so the entries of
 * merged segments age out.
 *
 * <p>Thread safe. A search that finds its set takes no lock; the monitor is for changes of what is
 * kept, and no filter is evaluated under it.
 */
public final class FilterCache {
  /** About what the objects take that hold a set. */
  private static final int ENTRY_BYTES = 160;

  private final long limit;
  private final @Nullable Reservation charged;

  private final Map<Key, Kept> recent = new ConcurrentHashMap<>();

  /** The same sets, the next to go first. */
  private final Queue<Kept> queue = new ArrayDeque<>();

  private long used;

  /** The schema says which columns the names in the filter mean. */
  private record Key(RowSets owner, long segment, SchemaRef schema, RowFilter filter) {}

  private record Kept(Key key, RowSet rows, long bytes, AtomicBoolean askedAgain) {
    RowSet use() {
      // Read first, so that searches of a frequent filter write no memory that they share.
      if (!askedAgain.get()) {
        askedAgain.set(true);
      }
      return rows;
    }
  }

  /** Room for so many bytes; with 0 nothing is kept. */
  public FilterCache(long limit) {
    this.limit = limit;
    this.charged = null;
  }

  /** As above; what is kept is charged to a budget. */
  public FilterCache(long limit, MemoryBudget budget) {
    this.limit = limit;
    this.charged = budget.charge(MemoryPart.CACHES, 0);
  }

  /** The share of one more engine, which closes it. */
  public RowSets open() {
    return new RowSets();
  }

  private synchronized void keep(Kept kept) {
    Key key = kept.key();
    if (key.owner().closed || kept.bytes() > limit || recent.containsKey(key)) {
      return;
    }
    shrinkTo(limit - kept.bytes());
    queue.add(kept);
    count(key.owner(), kept.bytes());
    recent.put(key, kept);
  }

  private void shrinkTo(long bytes) {
    // One round of chances: searches go on asking meanwhile.
    for (int chances = queue.size(); used > bytes; chances--) {
      Kept oldest = queue.remove();
      if (chances > 0 && oldest.askedAgain().getAndSet(false)) {
        queue.add(oldest);
      } else {
        recent.remove(oldest.key());
        count(oldest.key().owner(), -oldest.bytes());
      }
    }
  }

  private void count(RowSets owner, long bytes) {
    owner.bytes += bytes;
    used += bytes;
    if (charged != null) {
      charged.set(used);
    }
  }

  /** The sets of one engine. Its fields are guarded by the monitor of the memory. */
  public final class RowSets {
    private long bytes;
    private boolean closed;

    private RowSets() {}

    /** The rows of a segment that pass a filter, if they are kept. */
    Optional<RowSet> find(long segment, SchemaRef schema, RowFilter filter) {
      return Optional.ofNullable(recent.get(new Key(this, segment, schema, filter))).map(Kept::use);
    }

    /** Keeps the rows of a segment that pass a filter, if there is room. */
    void put(long segment, SchemaRef schema, RowFilter filter, RowSet rows) {
      long size = ENTRY_BYTES + filter.memoryBytes() + rows.memoryBytes();
      keep(new Kept(new Key(this, segment, schema, filter), rows, size, new AtomicBoolean()));
    }

    /** Bytes of the sets that are kept, and of their filters. */
    public long bytes() {
      synchronized (FilterCache.this) {
        return bytes;
      }
    }

    /** Gives its room to the others; searches that are under way keep nothing more. */
    public void close() {
      synchronized (FilterCache.this) {
        closed = true;
        recent.keySet().removeIf(key -> key.owner() == this);
        queue.removeIf(kept -> kept.key().owner() == this);
        count(this, -bytes);
      }
    }
  }
}
