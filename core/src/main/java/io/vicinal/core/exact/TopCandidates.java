package io.vicinal.core.exact;

import io.vicinal.core.vector.Candidates;
import java.util.Arrays;

/**
 * Keeps the k nearest of many candidates. One thread.
 *
 * <p>Implementation note: candidates are appended to a buffer of 2k, which is sorted and halved
 * when it is full: O(n log k) for any k, where a sorted insertion is O(n k).
 */
public final class TopCandidates implements RankSink {
  private int k = 1;
  private long[] buffer = new long[64];
  private int size;

  /** At this size it is time to make room. */
  private int full;

  private long threshold = Candidates.LAST;

  /** Forgets all candidates, and keeps the k nearest of those that follow. */
  public void reset(int wanted) {
    k = wanted;
    size = 0;
    full = Math.min(2 * k, buffer.length);
    threshold = Candidates.LAST;
  }

  @Override
  public void take(int[] rows, float[] ranks, int count) {
    for (int i = 0; i < count; i++) {
      offer(Candidates.of(ranks[i], rows[i]));
    }
  }

  @Override
  public float farthest() {
    return threshold == Candidates.LAST ? Float.NaN : Candidates.rank(threshold);
  }

  @Override
  public void offer(long candidate) {
    if (candidate >= threshold) {
      return;
    }
    if (size == full) {
      makeRoom();
    }
    buffer[size++] = candidate;
  }

  /** Offers all candidates that another selection keeps. */
  public void offerAll(TopCandidates other) {
    for (int i = 0; i < other.size; i++) {
      offer(other.buffer[i]);
    }
  }

  private void makeRoom() {
    if (full < 2 * k) {
      full = Math.min(2 * k, 2 * full);
      buffer = Arrays.copyOf(buffer, full);
      return;
    }
    Arrays.sort(buffer, 0, size);
    size = k;
    threshold = buffer[k - 1];
  }

  /** Sorts the k nearest, or all if there were fewer, to the front, and returns how many. */
  public int finish() {
    Arrays.sort(buffer, 0, size);
    size = Math.min(k, size);
    return size;
  }

  /**
   * The candidates, nearest first; the first {@link #finish} of the array, until the next reset.
   */
  public long[] sorted() {
    return buffer;
  }
}
