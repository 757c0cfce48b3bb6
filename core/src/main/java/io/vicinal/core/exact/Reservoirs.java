package io.vicinal.core.exact;

import io.vicinal.core.distance.Quickselect;
import io.vicinal.core.vector.Candidates;
import java.util.Arrays;

/**
 * Keeps the nearest {@link Candidates} of each of many queries; their ranks must not be negative.
 * What a reservoir ends with does not depend on the order of the offers.
 *
 * <p>Threads that share a reservoir offer under its {@linkplain #lock lock}.
 *
 * <p>Implementation note: offers are appended, and a full reservoir is cut down by quickselect.
 * Neither has a branch that depends on a rank; those of a heap are guessed wrong half of the time.
 */
public final class Reservoirs {
  private static final long NO_LIMIT = Candidates.of(Float.POSITIVE_INFINITY, 0);
  private static final int STRIPES = 1 << 8;

  private final int kept;
  private final int room;
  private final int batch;
  private final long[] candidates;
  private final int[] sizes;

  /** No candidate from this one on is among the nearest. */
  private final long[] limits;

  private final Object[] stripes = new Object[STRIPES];

  /**
   * Empty reservoirs.
   *
   * @param kept how many candidates each ends with at most
   * @param batch how many are offered at once at most
   */
  Reservoirs(int count, int kept, int batch) {
    this.kept = kept;
    this.batch = batch;
    this.room = room(kept, batch);
    this.candidates = new long[Math.multiplyExact(count, room)];
    this.sizes = new int[count];
    this.limits = new long[count];
    Arrays.setAll(stripes, i -> new Object());
    clear();
  }

  private static int room(int kept, int batch) {
    return kept + kept / 4 + batch;
  }

  /** The memory of one reservoir. */
  public static long bytes(int kept, int batch) {
    return (room(kept, batch) + 2L) * Long.BYTES;
  }

  /** How many candidates a reservoir ends with at most. */
  public int kept() {
    return kept;
  }

  public void clear() {
    Arrays.fill(sizes, 0);
    Arrays.fill(limits, NO_LIMIT);
  }

  Object lock(int slot) {
    return stripes[slot & (STRIPES - 1)];
  }

  /** No candidate of a greater rank is among the nearest. */
  float limit(int slot) {
    return Float.intBitsToFloat(Candidates.sortableRank(limits[slot]));
  }

  /** Offers the nodes {@code nodes[first ..]} with ranks, of which negative ones count as 0. */
  void offer(int slot, int[] nodes, int first, float[] ranks, int count) {
    int start = slot * room;
    int end = start + sizes[slot];
    long limit = limits[slot];
    for (int i = 0; i < count; i++) {
      int bits = Float.floatToRawIntBits(ranks[i]);
      long candidate = Candidates.ofSortable(bits & ~(bits >> 31), nodes[first + i]);
      candidates[end] = candidate;
      end += Quickselect.isLess(candidate, limit);
    }
    sizes[slot] = end - start;
    if (sizes[slot] > room - batch) {
      cut(slot);
    }
  }

  /** Puts the nearest candidates of a reservoir in order, and returns how many they are. */
  public int sort(int slot) {
    int size = finish(slot);
    Arrays.sort(candidates, slot * room, slot * room + size);
    return size;
  }

  /** Leaves the nearest candidates of a reservoir in any order, and returns how many they are. */
  public int finish(int slot) {
    if (sizes[slot] > kept) {
      cut(slot);
    }
    return sizes[slot];
  }

  /** How many candidates a finished reservoir has. */
  public int size(int slot) {
    return sizes[slot];
  }

  public long candidate(int slot, int index) {
    return candidates[slot * room + index];
  }

  public int node(int slot, int index) {
    return Candidates.node(candidate(slot, index));
  }

  private void cut(int slot) {
    int from = slot * room;
    int to = from + sizes[slot];
    int last = from + kept - 1;
    Quickselect.select(candidates, from, to, last);
    sizes[slot] = kept;
    limits[slot] = candidates[last];
  }
}
