package io.vicinal.core.ivf;

import io.vicinal.api.internal.RequestMeter;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.NearestSelection;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.VectorSource;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches an {@link IvfFile} for one query, in three steps: it ranks the centroids, scans the
 * codes of the nearest lists, and reads the vectors of the best rows until no other can be among
 * the k nearest. For one thread.
 */
final class IvfSearch {
  /** Lists that are fetched together at most, so that they are still cached for their scan. */
  private static final int MOST_FETCHED = 128;

  /** Vectors that are read together; the bound of the next ones is then closer. */
  private static final int FIRST_READ = 16;

  private static final int MOST_READ = 64;

  /** Accepted rows that are so many times rarer near the query than at large widen a search. */
  private static final double LEAST_RARITY = 1.25;

  private static final double MOST_RARITY = 4;

  /** In the selection, which has room for twice as many, and in its result. */
  private static final long CANDIDATE_BYTES = 3 * Long.BYTES;

  private final RequestMeter meter = RequestMeter.current();
  private final IvfFile file;
  private final IndexVectors vectors;
  private final VectorSource source;
  private final float[] prepared;
  private final int k;

  /** A rank beyond which no row is wanted. */
  private float limit;

  IvfSearch(
      IvfFile file, IndexVectors vectors, VectorSource source, float[] query, int k, float limit) {
    this.file = file;
    this.vectors = vectors;
    this.source = source;
    this.prepared = new float[vectors.width()];
    this.k = k;
    this.limit = limit;
    vectors.prepare(query, prepared);
  }

  /** The rows that a search of a width scans: 3 % of a million at the default of 64. */
  static double scannedRows(int width, int rows) {
    return width * Math.sqrt(rows) / 2;
  }

  /** The accepted rows that it scans under a filter. They are fewer, and in more lists. */
  static double scannedRows(int width, int rows, int accepted) {
    return scannedRows(width, rows) * Math.sqrt(Math.sqrt(Math.max(1, accepted) / (double) rows));
  }

  /** The most vectors that such a search reads. */
  static int mostRescored(int width, int k) {
    return 4 * width + 8 * k + 64;
  }

  /** Searches the nearest lists, as many as the width says. */
  IndexResult byLists(int width, RowOrder ties, @Nullable IntPredicate accept, int accepted) {
    int candidates = Math.min(vectors.size(), mostRescored(width, k));
    long bytes = CANDIDATE_BYTES * candidates + (accept == null ? 0 : vectors.size() / Byte.SIZE);
    meter.take(bytes);
    try {
      ListFilter filter = ListFilter.of(file, vectors.size(), accept, accepted);
      ListScan scan = new ListScan(file, prepared, filter, candidates, limit);
      probe(scan, filter, width, accepted);
      return rescore(scan.finish(), ties, scan.scanned(), SearchPlan.LIST_SCAN);
    } finally {
      meter.giveBack(bytes);
    }
  }

  /** Scans lists until they have had enough accepted rows. */
  private void probe(ListScan scan, ListFilter filter, int width, int accepted) {
    ProbeOrder order = new ProbeOrder(scan.listRanks(), file.table().lists());
    double usual = scannedRows(width, vectors.size(), accepted);
    double wanted = usual;
    long covered = 0;
    boolean needsK = limit == Float.POSITIVE_INFINITY;
    int[] lists = new int[MOST_FETCHED];
    while (order.hasNext() && (filter.passed < wanted || (needsK && scan.kept() < k))) {
      meter.requireWanted();
      int count = 0;
      double missing = Math.max(1, wanted - filter.passed);
      while (missing > 0 && count < lists.length && order.hasNext()) {
        lists[count] = order.next();
        double expected = filter.expected(lists[count]);
        covered += file.table().size(lists[count]);
        missing -= expected;
        count += expected > 0 ? 1 : 0;
      }
      ParallelReads.each(count, i -> file.prefetch(lists[i]));
      for (int i = 0; i < count; i++) {
        scan.scan(lists[i]);
      }
      // Where a filter rejects the rows around the query, its neighbors are in many far lists.
      double rarity = (double) accepted * covered / vectors.size() / Math.max(1, filter.passed);
      wanted = usual * (rarity < LEAST_RARITY ? 1 : Math.min(MOST_RARITY, rarity));
    }
  }

  /** Reads the vector of each row of a small set. */
  IndexResult among(MarkedRows rows, RowOrder ties) {
    long[] all =
        IntStream.iterate(rows.next(0), row -> row != Integer.MAX_VALUE, row -> rows.next(row + 1))
            .mapToLong(row -> Candidates.of(Float.NEGATIVE_INFINITY, row))
            .toArray();
    return rescore(all, ties, 0, SearchPlan.EXACT_SCAN);
  }

  /** Replaces the bounds of sorted candidates by ranks, for as long as a bound is within reach. */
  private IndexResult rescore(long[] candidates, RowOrder ties, long codes, SearchPlan plan) {
    int done = 0;
    for (int most = Math.max(k, FIRST_READ); ; most = Math.max(k, MOST_READ)) {
      int from = done;
      while (done < candidates.length
          && done - from < most
          && !(Candidates.rank(candidates[done]) > limit)) {
        done++;
      }
      if (done == from) {
        break;
      }
      ParallelReads.each(done - from, i -> candidates[from + i] = ranked(candidates[from + i]));
      Arrays.sort(candidates, 0, done);
      if (done >= k && Candidates.rank(candidates[k - 1]) < limit) {
        limit = Candidates.rank(candidates[k - 1]);
      }
    }
    return new NearestSelection(vectors)
        .begin(prepared, k, ties, codes + done, codes)
        .among(plan, candidates, done)
        .nearest();
  }

  /** The stored factor of a cosine row would be another read, so it is computed again. */
  private long ranked(long candidate) {
    int ordinal = Candidates.node(candidate);
    float[] vector = new float[prepared.length];
    source.readLone(ordinal, vector);
    vectors.metric().prepare(vector, 0, vectors.dimension());
    return Candidates.of(vectors.metric().rank(prepared, 0, vector, 0, vector.length), ordinal);
  }
}
