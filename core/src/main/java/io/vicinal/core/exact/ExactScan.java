package io.vicinal.core.exact;

import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.RowPlace;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the k nearest rows of many queries, by comparing each query with each row.
 *
 * <p>The distances are those that {@link ExactSearch#nearest(float[], int, IntPredicate)} finds,
 * whatever the vectors, and so are the rows, unless ranks that differ are rounded to one distance,
 * the last: there the first rows at that distance are taken, here those of the least rank. Tiles
 * ({@link io.vicinal.core.distance.TileKernels}) compute scores, which bound the ranks ({@link
 * RankBounds}), and the ranks of the rows that the bounds leave ({@link BoundedCandidates}) are
 * computed pair by pair, as there. That is few more than k rows a query where the nearest are not
 * about as far as all others by the measure of float32; where they are, it takes as long as there.
 * Euclidean scores are of vectors less a centre, so that this does not happen only because all are
 * far from the origin.
 *
 * <p>Threads take blocks of rows that stay in the second-level cache while all queries pass by. A
 * row is read once for a batch of queries.
 */
final class ExactScan {
  /** Below, comparing pairs is faster: a panel costs the same however few queries it has. */
  private static final int LEAST_QUERIES = 8;

  /** A pair takes about so many times as long in a scan of codes as in a full panel. */
  private static final int FASTER = 3;

  /** Memory of the queries of a batch and their contenders, about. */
  private static final long BATCH_BYTES = 64 << 20;

  private static final int BATCH_QUERIES = 2048;

  private final IndexVectors vectors;
  private final int rows;
  private final int k;
  private final @Nullable IntPredicate accept;
  private final SharedWork work;
  private final RankBounds bounds;

  /**
   * A scan of the first rows.
   *
   * @param rows at least 1
   * @param k 1 to rows
   * @param accept which rows count; all if null. Called by one thread at a time
   */
  ExactScan(IndexVectors vectors, int rows, int k, @Nullable IntPredicate accept, SharedWork work) {
    this.vectors = vectors;
    this.rows = rows;
    this.k = k;
    this.accept = accept;
    this.work = work;
    this.bounds = new RankBounds(vectors.metric().metric(), vectors.width());
  }

  /** Whether a scan for some queries at once is better than one for each. */
  static boolean pays(IndexVectors vectors, int queries, int k) {
    int panel = vectors.metric().tiles().panelQueries();
    return queries >= LEAST_QUERIES && panel * BoundedCandidates.bytes(k) <= BATCH_BYTES;
  }

  /** Whether a scan of all rows for some queries is better than one of a part's codes for each. */
  static boolean paysForPart(IndexVectors vectors, int queries, int part) {
    int panel = vectors.metric().tiles().panelQueries();
    long lanes = (queries + panel - 1L) / panel * panel;
    return queries >= LEAST_QUERIES && (long) FASTER * part * queries > lanes * vectors.size();
  }

  /** Finds the nearest rows of each query, in the order of the queries. */
  List<IndexResult> nearest(List<float[]> queries) {
    List<IndexResult> results = new ArrayList<>();
    float[] centre = Centre.of(bounds, vectors.dimension(), rows, vectors::copy);
    int batch = batch();
    for (int from = 0; from < queries.size(); from += batch) {
      List<float[]> some = queries.subList(from, Math.min(queries.size(), from + batch));
      results.addAll(nearest(some, centre));
    }
    return results;
  }

  /** Queries of a batch: whole panels. */
  private int batch() {
    int panel = vectors.metric().tiles().panelQueries();
    long bytes = 2L * Float.BYTES * vectors.width() + BoundedCandidates.bytes(k);
    long most = Math.min(BATCH_QUERIES, BATCH_BYTES / bytes);
    return (int) Math.max(1, most / panel) * panel;
  }

  private List<IndexResult> nearest(List<float[]> queries, float[] centre) {
    int lanes = vectors.metric().tiles().panelQueries();
    BoundedCandidates[] contenders = new BoundedCandidates[queries.size()];
    QueryPanel[] panels = new QueryPanel[(queries.size() + lanes - 1) / lanes];
    work.each(
        0,
        panels.length,
        panel -> {
          int from = panel * lanes;
          int to = Math.min(queries.size(), from + lanes);
          panels[panel] = panel(queries, from, to, centre, contenders);
        });
    RowClaims claims = new RowClaims(rows, accept);
    work.run(() -> compare(claims, panels, centre));
    long compared = claims.claimed();
    IndexResult[] results = new IndexResult[queries.size()];
    // Panel by panel, for the contenders of one share what computes their ranks.
    work.each(
        0,
        panels.length,
        panel -> {
          int to = Math.min(results.length, (panel + 1) * lanes);
          for (int query = panel * lanes; query < to; query++) {
            long[] nearest = contenders[query].nearest();
            results[query] =
                IndexResult.of(
                    nearest, nearest.length, vectors.metric(), compared, SearchPlan.EXACT_SCAN);
          }
        });
    return Arrays.asList(results);
  }

  /** The panel of some of the queries, whose contenders it puts into their places. */
  private QueryPanel panel(
      List<float[]> queries, int from, int to, float[] centre, BoundedCandidates[] contenders) {
    // One for all: a panel's contenders are looked at by one thread at a time.
    VectorQuery ranks = vectors.newQuery();
    List<float[]> prepared = new ArrayList<>();
    for (int query = from; query < to; query++) {
      float[] padded = new float[vectors.width()];
      vectors.prepare(queries.get(query), padded);
      prepared.add(padded);
      contenders[query] = new BoundedCandidates(ranks, padded, k);
    }
    return new QueryPanel(
        vectors.metric().tiles(),
        bounds,
        prepared,
        centre,
        Arrays.copyOfRange(contenders, from, to));
  }

  /** A thread's part: blocks of rows, each against all panels. */
  private void compare(RowClaims claims, QueryPanel[] panels, float[] centre) {
    RowPlace place = new RowPlace();
    RowBlock block = new RowBlock(vectors.metric(), bounds, centre, rows / work.threads());
    for (int count = claims.claim(block.rows); count > 0; count = claims.claim(block.rows)) {
      block.clear();
      for (int i = 0; i < count; i++) {
        vectors.locate(block.rows[i], place);
        block.add(place.array(), place.offset());
      }
      // Threads begin at different panels, so that they rarely wait for each other.
      int first = block.rows[0] / block.rows.length % panels.length;
      for (int i = 0; i < panels.length; i++) {
        panels[(first + i) % panels.length].compare(block);
      }
    }
  }
}
