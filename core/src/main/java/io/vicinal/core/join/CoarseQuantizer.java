package io.vicinal.core.join;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.kmeans.CentroidScores;
import io.vicinal.core.kmeans.KMeans;
import io.vicinal.core.kmeans.LocalityOrder;
import io.vicinal.core.kmeans.Ranking;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The centroids of an inverted file: a target lies in the list of its nearest centroid, and a query
 * probes several lists (Jégou, Douze and Schmid, TPAMI 2011). Lists with close numbers are close in
 * space.
 *
 * <p>Lists are Euclidean cells under every metric; under dot, a query probes those with the largest
 * inner product. Vectors have finite components and are not zero under cosine; none is changed.
 * Thread-safe.
 */
public final class CoarseQuantizer implements Serializable {
  private static final long serialVersionUID = 1L;

  private final Metric metric;
  private final float[][] centroids;
  private final double[] shares;

  /** Decided where it is trained, since every executor must rank the centroids alike. */
  private final boolean estimates = Kernels.best().tiles().codesPay();

  /** Packed for the kernels of this JVM, on first use. */
  private transient @Nullable CentroidScores byDistance;

  private transient @Nullable CentroidScores byProduct;

  private CoarseQuantizer(Metric metric, float[][] centroids, double[] shares) {
    this.metric = metric;
    this.centroids = centroids;
    this.shares = shares;
  }

  /** Learns at most so many lists from a sample of targets, which is in random order. */
  public static CoarseQuantizer train(Metric metric, List<float[]> sample, int lists) {
    List<float[]> prepared = prepared(metric, sample);
    float[][] centroids = KMeans.PARALLEL.centroids(MetricDistance.of(metric), prepared, lists);
    LocalityOrder.sort(Arrays.asList(centroids));
    double[] shares = new double[centroids.length];
    for (int list : KMeans.PARALLEL.assign(centroids, prepared)) {
      shares[list] += 1.0 / sample.size();
    }
    return new CoarseQuantizer(metric, centroids, shares);
  }

  /** The number of lists. */
  public int lists() {
    return centroids.length;
  }

  /** The share of the sample that lies in a list. */
  public double share(int list) {
    return shares[list];
  }

  /** For each target an array with its one list. */
  public int[][] assign(List<float[]> targets) {
    return byDistance().best(prepared(metric, targets), 1);
  }

  /**
   * For each query the lists that a rule gives it, the most promising first. Under dot, the rule
   * must be fixed.
   */
  public int[][] probe(List<float[]> queries, ProbeRule rule) {
    if (rule.isFixed()) {
      return forQueries().best(prepared(metric, queries), rule.most());
    }
    return withGaps(queries, rule.most(), (lists, gaps) -> Arrays.copyOf(lists, rule.probes(gaps)))
        .toArray(int[][]::new);
  }

  /**
   * For each query and each of its so many nearest lists, the squared distance of the centroid over
   * that of the nearest, less 1. As ratios, they do not grow with an outlier's distance.
   */
  public float[][] gaps(List<float[]> queries, int lists) {
    return withGaps(queries, lists, (nearest, gaps) -> gaps).toArray(float[][]::new);
  }

  /** Returns the {@link NearestLists} of each vector. The metric must not be dot. */
  public int[][] nearestLists(List<float[]> vectors) {
    return withGaps(vectors, NearestLists.COUNT, NearestLists::encode).toArray(int[][]::new);
  }

  /** What a function makes of each query's so many nearest lists and their gaps. */
  private <T> Stream<T> withGaps(
      List<float[]> queries, int lists, BiFunction<int[], float[], T> function) {
    List<float[]> prepared = prepared(metric, queries);
    List<Ranking> rankings = byDistance().ranked(prepared, lists);
    return IntStream.range(0, queries.size())
        .mapToObj(i ->
            function.apply(rankings.get(i).centroids(), gaps(prepared.get(i), rankings.get(i))));
  }

  private float[] gaps(float[] query, Ranking ranking) {
    float nearest = CentroidScores.squaredDistance(query, centroids[ranking.centroids()[0]]);
    float[] ranks = ranking.ranks();
    float[] gaps = new float[ranks.length];
    for (int i = 1; i < gaps.length; i++) {
      gaps[i] = 2 * (ranks[i] - ranks[0]) / nearest;
    }
    return gaps;
  }

  /** For each query its most promising lists in order: so many, or all. */
  public int[][] rank(List<float[]> queries, int lists) {
    return forQueries().ranked(prepared(metric, queries), lists).stream()
        .map(Ranking::centroids)
        .toArray(int[][]::new);
  }

  private CentroidScores forQueries() {
    return metric == Metric.DOT ? byProduct() : byDistance();
  }

  private synchronized CentroidScores byDistance() {
    if (byDistance == null) {
      byDistance =
          estimates
              ? CentroidScores.byEstimatedDistance(centroids)
              : CentroidScores.byDistance(centroids);
    }
    return byDistance;
  }

  private synchronized CentroidScores byProduct() {
    if (byProduct == null) {
      byProduct = CentroidScores.byProduct(centroids);
    }
    return byProduct;
  }

  static List<float[]> prepared(Metric metric, List<float[]> vectors) {
    MetricDistance distance = MetricDistance.of(metric);
    if (!distance.scales()) {
      return vectors;
    }
    List<float[]> copies = vectors.stream().map(float[]::clone).toList();
    copies.forEach(copy -> distance.prepare(copy, 0, copy.length));
    return copies;
  }
}
