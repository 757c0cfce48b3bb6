package io.vicinal.core.engine.search;

import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.rows.RowSet;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the rows of sealed segments that passed a filter, for all collections of a database and up
 * to a limit in bytes. Eviction is first in, first out with a second chance, so the entries of
 * merged segments age out.
 *
 * <p>Up to half of the limit holds what indexes {@linkplain FilterMatches#derived derive} from
 * these rows. That displaces only such data that is out of use: where more filters recur than fit,
 * some stay fast, instead of all evicting each other.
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

  /** Likewise for derived data. */
  private final Queue<Kept> derived = new ArrayDeque<>();

  private long used;
  private long usedByDerived;

  /**
   * The schema says which columns the names in the filter mean.
   *
   * @param index that has derived the value; null for the rows themselves
   */
  private record Key(
      RowSets owner, long segment, SchemaRef schema, RowFilter filter, @Nullable Object index) {}

  private record Kept(Key key, Object value, long bytes, AtomicBoolean askedAgain) {
    Object use() {
      // Read first, so that searches of a frequent filter write no memory that they share.
      if (!askedAgain.get()) {
        askedAgain.set(true);
      }
      return value;
    }
  }

  /** Room for so many bytes; with 0 nothing is kept. */
  public FilterCache(long limit) {
    this.limit = limit;
    this.charged = null;
  }

  /** A cache of at most {@code limit} bytes, which it charges to a budget. */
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
    boolean isDerived = key.index() != null;
    if (key.owner().closed || kept.bytes() > limit || recent.containsKey(key)) {
      return;
    }
    if (isDerived && !makeRoomForDerived(kept.bytes())) {
      return;
    }
    shrinkTo(limit - kept.bytes());
    (isDerived ? derived : queue).add(kept);
    count(kept, 1);
    recent.put(key, kept);
  }

  /** Gives up at the first entry that is in use, which loses its second chance. */
  private synchronized boolean makeRoomForDerived(long bytes) {
    if (bytes > limit / 2) {
      return false;
    }
    while (usedByDerived + bytes > limit / 2) {
      if (!evictOrSpare(derived, true)) {
        return false;
      }
    }
    return true;
  }

  private void shrinkTo(long bytes) {
    if (used > bytes && !derived.isEmpty()) {
      // So that derived data ages out too.
      evictOrSpare(derived, true);
    }
    // One round of chances: searches go on asking meanwhile.
    for (int chances = queue.size(); used > bytes; chances--) {
      evictOrSpare(queue.isEmpty() ? derived : queue, chances > 0);
    }
  }

  /** Says whether the oldest entry has gone. */
  private boolean evictOrSpare(Queue<Kept> entries, boolean maySpare) {
    Kept oldest = entries.remove();
    if (maySpare && oldest.askedAgain().getAndSet(false)) {
      entries.add(oldest);
      return false;
    }
    recent.remove(oldest.key());
    count(oldest, -1);
    return true;
  }

  private void count(Kept kept, int sign) {
    long bytes = sign * kept.bytes();
    kept.key().owner().bytes += bytes;
    used += bytes;
    usedByDerived += kept.key().index() == null ? 0 : bytes;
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
      return find(new Key(this, segment, schema, filter, null), RowSet.class);
    }

    private <T> Optional<T> find(Key key, Class<T> type) {
      return Optional.ofNullable(recent.get(key)).map(Kept::use).map(type::cast);
    }

    /** Keeps the rows of a segment that pass a filter, if there is room. */
    void put(long segment, SchemaRef schema, RowFilter filter, RowSet rows) {
      long size = ENTRY_BYTES + filter.memoryBytes() + rows.memoryBytes();
      keep(new Kept(new Key(this, segment, schema, filter, null), rows, size, new AtomicBoolean()));
    }

    /** As {@link FilterMatches#derived}, for the rows of a segment that pass a filter. */
    <T> Optional<T> derived(
        long segment,
        SchemaRef schema,
        RowFilter filter,
        Object index,
        Class<T> type,
        long dataBytes,
        Supplier<T> maker) {
      Key key = new Key(this, segment, schema, filter, index);
      Optional<T> known = find(key, type);
      long size = ENTRY_BYTES + filter.memoryBytes() + dataBytes;
      if (known.isPresent() || !makeRoomForDerived(size)) {
        return known;
      }
      T made = maker.get();
      keep(new Kept(key, made, size, new AtomicBoolean(true)));
      return Optional.of(made);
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
        for (Queue<Kept> entries : List.of(queue, derived)) {
          entries.stream().filter(this::owns).forEach(kept -> count(kept, -1));
          entries.removeIf(this::owns);
        }
        recent.values().removeIf(this::owns);
      }
    }

    private boolean owns(Kept kept) {
      return kept.key().owner() == this;
    }
  }
}
