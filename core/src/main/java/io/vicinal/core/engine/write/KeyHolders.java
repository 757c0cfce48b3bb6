package io.vicinal.core.engine.write;

import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.segment.KeyIndex;
import io.vicinal.core.segment.SealedSegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a commit of staged segments which segments may hold the key of a row, so that the row need
 * not be looked up in all of them. For one thread.
 *
 * <p>One merge of the segments' sorted keys links each key to the segment that had it before. A
 * present segment stays out of the merge if it has more keys than the commit has rows, for looking
 * each row up then costs less. So a commit costs what its rows cost, into however many segments
 * they are divided.
 *
 * <p>Only a segment with a repeated key needs links, four bytes for each row. If the budget has no
 * room for them, each row is looked up in all earlier segments, for a commit cannot be refused.
 *
 * <p>A <em>place</em> is the position of a segment in the view. Each staged segment is inserted
 * before the growing one, which is the last.
 */
public final class KeyHolders implements AutoCloseable {
  private final Reservation memory;
  private final boolean isLinked;

  /** The places of the present segments that are asked for every key. */
  private final int[] unmerged;

  /** By place; null for a segment that is not merged. */
  private final List<@Nullable Run> runs = new ArrayList<>();

  /** The sorted keys of a segment, and how far the merge has read them. */
  private static final class Run implements Comparable<Run> {
    final int place;
    final KeyIndex keys;
    int entry;
    long key;

    /** For the first entry of each key, the last place before this with that key, or −1. */
    int @Nullable [] previous;

    Run(int place, KeyIndex keys) {
      this.place = place;
      this.keys = keys;
      this.key = keys.size() == 0 ? 0 : keys.key(0);
    }

    /** Links the present key to an earlier place, unless the memory has no room for that. */
    boolean link(int earlier, Reservation memory) {
      if (previous == null) {
        if (!memory.tryResize(memory.bytes() + (long) Integer.BYTES * keys.size())) {
          return false;
        }
        previous = new int[keys.size()];
        Arrays.fill(previous, -1);
      }
      previous[entry] = earlier;
      return true;
    }

    /** Goes on to the next key that differs, if there is one. */
    boolean advance() {
      long last = key;
      while (key == last && ++entry < keys.size()) {
        key = keys.key(entry);
      }
      return entry < keys.size();
    }

    @Override
    public int compareTo(Run other) {
      return key == other.key ? Integer.compare(place, other.place) : Long.compare(key, other.key);
    }
  }

  /**
   * Merges the keys.
   *
   * @param present the keys of the segments before the growing one; empty for one that has no index
   */
  KeyHolders(List<Optional<KeyIndex>> present, List<KeyIndex> staged, MemoryBudget budget) {
    this.memory = budget.charge(MemoryPart.MERGES, 0);
    long rows = staged.stream().mapToLong(KeyIndex::size).sum();
    for (Optional<KeyIndex> keys : present) {
      runs.add(
          keys.filter(few -> few.size() <= rows)
              .map(few -> new Run(runs.size(), few))
              .orElse(null));
    }
    this.unmerged = IntStream.range(0, runs.size()).filter(i -> runs.get(i) == null).toArray();
    staged.forEach(keys -> runs.add(new Run(runs.size(), keys)));
    try {
      this.isLinked = merge();
    } catch (RuntimeException e) {
      memory.close();
      throw e;
    }
  }

  /** For the segments of a view, and those that will be added to it in this order. */
  static KeyHolders of(
      List<SegmentView> view, Collection<SealedSegment> staged, MemoryBudget budget) {
    return new KeyHolders(
        view.subList(0, view.size() - 1).stream().map(KeyHolders::liveKeys).toList(),
        staged.stream().map(SealedSegment::keys).toList(),
        budget);
  }

  private static Optional<KeyIndex> liveKeys(SegmentView view) {
    if (view.liveRows() == 0) {
      return Optional.of(KeyIndex.of(new long[0], new int[0]));
    }
    return view.segment() instanceof SealedSegment sealed
        ? Optional.of(sealed.keys())
        : Optional.empty();
  }

  /** Returns whether the memory has held all links. */
  private boolean merge() {
    Queue<Run> heads = new PriorityQueue<>();
    for (Run run : runs) {
      if (run != null && run.keys.size() > 0) {
        heads.add(run);
      }
    }
    int lastPlace = -1;
    long lastKey = 0;
    for (Run least = heads.poll(); least != null; least = heads.poll()) {
      if (lastPlace >= 0 && least.key == lastKey && !least.link(lastPlace, memory)) {
        return false;
      }
      lastPlace = least.place;
      lastKey = least.key;
      if (least.advance()) {
        heads.add(least);
      }
    }
    return true;
  }

  /**
   * The places that may hold a key of a staged segment, just before that segment is added.
   *
   * @param place that the staged segment will take, and that the growing segment still has
   */
  IntStream before(int place, long key) {
    if (!isLinked) {
      return IntStream.iterate(place, holder -> holder >= 0, holder -> holder - 1);
    }
    return IntStream.concat(
        IntStream.iterate(place, holder -> holder >= 0, holder -> previous(holder, key)),
        Arrays.stream(unmerged));
  }

  private int previous(int place, long key) {
    Run run = runs.get(place);
    return run == null || run.previous == null ? -1 : run.previous[run.keys.first(key)];
  }

  @Override
  public void close() {
    memory.close();
  }
}
