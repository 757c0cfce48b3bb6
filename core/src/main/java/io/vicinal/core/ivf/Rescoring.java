package io.vicinal.core.ivf;

import io.vicinal.api.Metric;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.NearestSelection;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.VectorSource;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Replaces the bounds of a query's candidates by the ranks of their vectors, for as long as a bound
 * is within reach of the nearest k. For one thread.
 */
final class Rescoring {
  /** Vectors that are read together; the bound of the next ones is then closer. */
  private static final int FIRST_READ = 16;

  private static final int LATER_READ = 64;

  /** A long rescoring reads one more vector for so many that are done, since each step sorts. */
  private static final int GROWTH = 16;

  /** A remote cache ignores what does not fit into one round, so reads are announced again. */
  private static final int ANNOUNCED_AGAIN = 8 * LATER_READ;

  private final IndexVectors vectors;
  private final VectorSource source;
  private final float[] prepared;
  private final int k;

  /** Then the reads that were announced run side by side already. */
  private final boolean isRemote;

  /** First those that are done, by rank, and then the others, by bound. */
  private long[] candidates;

  private int done;

  /** A rank beyond which no row is wanted. */
  private float limit;

  /** Takes over {@link Candidates} that are sorted by their bounds. */
  Rescoring(
      IndexVectors vectors,
      VectorSource source,
      float[] prepared,
      int k,
      long[] candidates,
      float limit,
      boolean isRemote) {
    this.isRemote = isRemote;
    this.vectors = vectors;
    this.source = source;
    this.prepared = prepared;
    this.k = k;
    this.candidates = candidates;
    this.limit = limit;
  }

  /** Announces the vectors that {@link #upTo} may read. */
  void prefetch(float rank) {
    announce(done, end(rank, candidates.length));
  }

  private void announce(int from, int to) {
    source.prefetch(to - from, i -> Candidates.node(candidates[from + i]));
  }

  /** Rescores the candidates that may be within a rank. */
  void upTo(float rank) {
    while (true) {
      int from = done;
      int to = end(rank, Math.max(k, from == 0 ? FIRST_READ : Math.max(LATER_READ, from / GROWTH)));
      if (to == from) {
        return;
      }
      RequestMeter.current().requireWanted();
      if (isRemote) {
        readRemote(from, to);
      } else {
        ParallelReads.each(to - from, i -> candidates[from + i] = ranked(candidates[from + i]));
      }
      done = to;
      Arrays.sort(candidates, 0, done);
      if (done >= k && Candidates.rank(candidates[k - 1]) < limit) {
        limit = Candidates.rank(candidates[k - 1]);
      }
    }
  }

  /** Reads in the order of the file, so that a small cache fetches no page twice for a batch. */
  private void readRemote(int from, int to) {
    for (int i = from; i < to; i++) {
      candidates[i] = Candidates.of(0, Candidates.node(candidates[i]));
    }
    Arrays.sort(candidates, from, to);
    for (int i = from; i < to; i++) {
      if ((i - from) % LATER_READ == 0) {
        announce(i, Math.min(to, i + ANNOUNCED_AGAIN));
      }
      candidates[i] = ranked(candidates[i]);
    }
  }

  /** The rank of the last row that is still wanted, if none is wanted beyond the given rank. */
  float reach(float rank) {
    return rank < limit ? rank : limit;
  }

  /**
   * Whether it has k rows at the least distance that the metric has. A tie at any other distance
   * proves nothing, since duplicates may have crowded out nearer rows.
   */
  boolean isUnbeatable() {
    return vectors.metric().metric() != Metric.DOT
        && done >= k
        && Candidates.rank(candidates[k - 1]) <= 0;
  }

  /** How many vectors it has read. */
  int count() {
    return done;
  }

  /** Replaces the waiting candidates by those of another scan, and reads no vector twice. */
  void continueWith(long[] others) {
    int[] read = Arrays.stream(candidates, 0, done).mapToInt(Candidates::node).sorted().toArray();
    LongStream unread =
        Arrays.stream(others).filter(each -> Arrays.binarySearch(read, Candidates.node(each)) < 0);
    candidates = LongStream.concat(Arrays.stream(candidates, 0, done), unread).toArray();
  }

  /** Where the next candidates end that may be within a rank and the limit. NaN excludes none. */
  private int end(float rank, int most) {
    float reach = reach(rank);
    int end = done;
    while (end < candidates.length
        && end - done < most
        && !(Candidates.rank(candidates[end]) > reach)) {
      end++;
    }
    return end;
  }

  /** The stored factor of a cosine row would be another read, so it is computed again. */
  private long ranked(long candidate) {
    int ordinal = Candidates.node(candidate);
    float[] vector = new float[prepared.length];
    source.readLone(ordinal, vector);
    vectors.metric().prepare(vector, 0, vectors.dimension());
    return Candidates.of(vectors.metric().rank(prepared, 0, vector, 0, vector.length), ordinal);
  }

  /** The bounds of all candidates, before any is rescored. */
  float[] bounds() {
    return Candidates.ranks(candidates, candidates.length);
  }

  /** The ranks of the nearest k so far. */
  float[] ranks() {
    return Candidates.ranks(candidates, Math.min(k, done));
  }

  /** The nearest k so far, of a search that has compared so many codes. */
  IndexResult result(RowOrder ties, long codes, SearchPlan plan) {
    return new NearestSelection(vectors)
        .begin(prepared, k, ties, codes + done, codes)
        .among(plan, candidates, done)
        .nearest();
  }
}
