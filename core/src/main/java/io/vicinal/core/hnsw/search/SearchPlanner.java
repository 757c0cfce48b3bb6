package io.vicinal.core.hnsw.search;

import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import java.util.EnumMap;
import java.util.Map;

/**
 * Chooses the {@link SearchPlan} of a search by its estimated cost, in distances as a walk computes
 * them.
 *
 * <p>With n rows, a of them accepted, s = a / n, and lists of at most d neighbours:
 *
 * <ul>
 *   <li>An <b>exact scan</b> tests n rows and computes a distances, which cost less than a walk's
 *       because memory is read in order: {@code SCAN · a + TEST · n}. Of vectors, where the walk is
 *       on codes, it costs more the longer the vectors are: {@code CODED · dimension} in place of
 *       SCAN.
 *   <li>A <b>graph walk</b> looks at about ef nodes and computes the distances to those of their
 *       neighbours that it has not seen: {@code ef · FRESH · d}. It keeps the ef nearest in order,
 *       which moves half of them for each that comes: {@code MOVED · ef²}, little below a thousand.
 *   <li>A <b>filtered walk</b> goes on until it has ef accepted nodes: it is a graph walk that
 *       keeps {@code ef / s}, and no more than the whole graph.
 *   <li>A <b>two-hop walk</b> looks at about ef accepted nodes, reads and tests the lists of their
 *       rejected neighbours, and computes distances to unseen accepted nodes only, at most d a
 *       node: {@code ef · (LIST · (1 − s) · d + FRESH · min(d, s · d²))}. Its graph is the accepted
 *       nodes within two hops; where those are expected to be fewer than {@code LINKS · d}, recall
 *       falls, and it is not considered.
 * </ul>
 *
 * <p>The constants are rounded from measurements on clustered random data, 100,000 × 64 and 20,000
 * × 384, M = 16, ef = 64, with SIMD kernels: SCAN 0.12–0.5, a test 0.005, FRESH 0.22–0.5, LIST
 * 0.9–1.5 and more; recall@10 of the two-hop walk 0.99 at s = 0.1, 0.96–0.97 at 0.05, 0.74–0.88 at
 * 0.02; CODED from images of 784 dimensions, texts of 384 and clusters of 128. The plans cross at
 * shallow angles: a constant that is wrong by half costs little.
 */
final class SearchPlanner {
  /** Cost of a distance in a sequential scan. */
  private static final double SCAN = 0.4;

  /** The same for a component of a vector, where a walk computes distances on codes. */
  private static final double CODED = 1 / 900.0;

  private static final double LEAST_CODED = 0.1;

  /**
   * Cost of passing a row that is not accepted: filters come as {@link MarkedRows}, 64 to a test.
   */
  private static final double TEST = 0.005 / Long.SIZE;

  /** Part of a list of neighbours that a walk has not seen before, on average. */
  private static final double FRESH = 0.3;

  /**
   * Cost of keeping candidates in order, for each pair of them: some eight bytes are moved at 10 to
   * 50 GB a second, while a distance takes 50 to 200 ns.
   */
  private static final double MOVED = 1 / 300.0;

  /** Cost of reading a list and testing its nodes, times how full lists are. */
  private static final double LIST = 1.2;

  /** Accepted nodes within two hops that a walk needs, in lists. */
  private static final double LINKS = 1.5;

  private SearchPlanner() {}

  /**
   * The cheapest plan.
   *
   * @param rows rows of the index
   * @param accepted rows that are accepted, as far as is known; {@code rows} where no filter is
   * @param ef the number of candidates to keep
   * @param maxM0 greatest degree of the ground layer
   * @param scan cost of a distance in a scan, by {@link #scan}
   */
  static SearchPlan plan(int rows, int accepted, int ef, int maxM0, double scan) {
    if (accepted >= rows) {
      return scan * rows <= walk(ef, maxM0) ? SearchPlan.EXACT_SCAN : SearchPlan.GRAPH_WALK;
    }
    double scanned = filteredScan(rows, accepted, scan);
    double filtered = filteredWalk(rows, accepted, ef, maxM0);
    double twoHops = twoHopWalk(rows, accepted, ef, maxM0);
    if (scanned <= Math.min(filtered, twoHops)) {
      return SearchPlan.EXACT_SCAN;
    }
    return filtered <= twoHops ? SearchPlan.FILTERED_WALK : SearchPlan.TWO_HOP_WALK;
  }

  /** Cost of a distance in a sequential scan of vectors, in distances of a walk. */
  static double scan(int dimension, boolean walkOnCodes) {
    return walkOnCodes ? Math.max(LEAST_CODED, CODED * dimension) : SCAN;
  }

  /** The cheapest plan that does not leave out nodes: as a two-hop walk does, of unknown recall. */
  static SearchPlan planThrough(int rows, int accepted, int ef, int maxM0, double scan) {
    SearchPlan cheapest = plan(rows, accepted, ef, maxM0, scan);
    if (cheapest != SearchPlan.TWO_HOP_WALK) {
      return cheapest;
    }
    return filteredScan(rows, accepted, scan) <= filteredWalk(rows, accepted, ef, maxM0)
        ? SearchPlan.EXACT_SCAN
        : SearchPlan.FILTERED_WALK;
  }

  /** The costs that {@link #plan} compares, without plans that are not considered. */
  static Map<SearchPlan, Double> costs(int rows, int accepted, int ef, int maxM0, double scan) {
    Map<SearchPlan, Double> costs = new EnumMap<>(SearchPlan.class);
    if (accepted >= rows) {
      costs.put(SearchPlan.EXACT_SCAN, scan * rows);
      costs.put(SearchPlan.GRAPH_WALK, walk(ef, maxM0));
      return costs;
    }
    costs.put(SearchPlan.EXACT_SCAN, filteredScan(rows, accepted, scan));
    costs.put(SearchPlan.FILTERED_WALK, filteredWalk(rows, accepted, ef, maxM0));
    double twoHops = twoHopWalk(rows, accepted, ef, maxM0);
    if (twoHops < Double.POSITIVE_INFINITY) {
      costs.put(SearchPlan.TWO_HOP_WALK, twoHops);
    }
    return costs;
  }

  /** Cost of a scan with a filter, in distances of a walk. */
  static double filteredScan(int rows, int accepted, double scan) {
    return scan * accepted + TEST * rows;
  }

  private static double filteredWalk(int rows, int accepted, int ef, int maxM0) {
    return Math.min(rows, compared(ef / share(rows, accepted), maxM0)) + moved(ef);
  }

  private static double share(int rows, int accepted) {
    return Math.max(accepted, 1) / (double) rows;
  }

  private static double walk(int ef, int maxM0) {
    return compared(ef, maxM0) + moved(ef);
  }

  private static double compared(double expanded, int maxM0) {
    return expanded * FRESH * maxM0;
  }

  /** Cost of comparing the vectors of so many candidates, which are not read in order. */
  static double rescoring(int candidates, double scan) {
    return candidates * scan / SCAN;
  }

  /** Cost of keeping so many candidates in order. */
  static double moved(double ef) {
    return MOVED * ef * ef;
  }

  private static double twoHopWalk(int rows, int accepted, int ef, int maxM0) {
    double share = share(rows, accepted);
    double links = share * maxM0 * maxM0;
    if (links < LINKS * maxM0) {
      return Double.POSITIVE_INFINITY;
    }
    return ef * (LIST * (1 - share) * maxM0 + FRESH * Math.min(maxM0, links)) + moved(ef);
  }
}
