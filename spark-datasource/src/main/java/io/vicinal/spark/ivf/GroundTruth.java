package io.vicinal.spark.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.join.ProbeCalibration;
import io.vicinal.core.join.ProbeRule;
import io.vicinal.core.join.SampledRecall;
import io.vicinal.core.join.SampledRecall.Difficulty;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.JoinMetrics;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.scan.TargetScan;
import java.io.Serializable;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.DataTypes;

/**
 * The true neighbours of sampled queries, by an exact scan of all targets under the join's
 * condition. Only the distance and the {@link ListedTargets#order} of a neighbour are kept.
 */
final class GroundTruth implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The error of a cosine distance, and the relative error of another. */
  private static final float ROUNDING = 1e-6f;

  /** A near copy of a query is within this share of the radius that the join searches. */
  private static final float NEAR_COPY = 0.25f;

  private final NearestSpec spec;

  /** For each query its k + 1 nearest at any distance, nearest first. */
  private final Neighbor[][] nearest;

  /**
   * For each query the neighbours that count toward the recall.
   *
   * <p>The query itself and its copies do not: they are easy to find, and would hide the misses.
   * Where few queries have another neighbour, as with a small greatest distance, each query's
   * nearest other target counts too: it is farther, and so harder to find.
   */
  private final Neighbor[][] counted;

  /** Tasks send each as two longs, which need no registration with Kryo. */
  private record Neighbor(float distance, long order) implements Serializable {
    private static final long serialVersionUID = 1L;
    static final Comparator<Neighbor> NEAREST_FIRST =
        Comparator.comparingDouble(Neighbor::distance).thenComparingLong(Neighbor::order);

    static Stream<Neighbor> decode(long[] pairs) {
      return IntStream.range(0, pairs.length / 2)
          .mapToObj(i -> new Neighbor(FloatOrder.number((int) pairs[2 * i]), pairs[2 * i + 1]));
    }

    LongStream encode() {
      return LongStream.of(FloatOrder.sortable(distance), order);
    }
  }

  private GroundTruth(NearestSpec spec, long[][] encoded) {
    this.spec = spec;
    this.nearest = new Neighbor[encoded.length][];
    Arrays.setAll(nearest, query -> Neighbor.decode(encoded[query]).toArray(Neighbor[]::new));
    this.counted = new Neighbor[nearest.length][];
    Arrays.setAll(counted, query -> counted(query, 0));
    if (!isConclusive()) {
      Arrays.setAll(counted, query -> counted(query, 1));
    }
  }

  /** Runs a job. */
  static GroundTruth of(JoinTask task, QuerySample sample, ListedTargets targets) {
    SparkContext spark = targets.rows().context();
    JoinParts parts = task.parts();
    NearestSpec spec = parts.spec();
    JoinTask exact =
        new JoinTask(
            new JoinParts(
                parts.operands(),
                Seqs.of(parts.distance(), targets.columns().last()),
                spec.within(Float.POSITIVE_INFINITY).withK(spec.k() + 1)),
            RowShuffles.append(task.queries(), "number", DataTypes.IntegerType),
            targets.columns(),
            TargetScan.withScope(task, TargetScan.Scope.ALL).source(),
            JoinMetrics.create(spark));
    List<UnsafeRow> queries = sample.queries().stream().map(KeyedRow::row).toList();
    int count = queries.size();
    int columns = exact.parts().kept(exact.queries()).size();
    CellRdd joined =
        CellRdd.grid(
            CellRdd.noRows(spark, 1),
            1,
            targets.rows(),
            targets.layout().partitions(),
            cell -> exact.joined(cell.withQueries(numbered(queries))));
    return new GroundTruth(
        spec,
        joined
            .toJavaRDD()
            .mapPartitions(rows -> Collections.singleton(collect(rows, count, columns)).iterator())
            .treeReduce((some, others) -> merge(some, others, spec.k() + 1)));
  }

  private static Iterator<InternalRow> numbered(List<UnsafeRow> queries) {
    return IntStream.range(0, queries.size())
        .<InternalRow>mapToObj(
            i -> new JoinedRow(queries.get(i), new GenericInternalRow(new Object[] {i})))
        .iterator();
  }

  /** The rows end in the number of the query, the distance and the order. */
  private static long[][] collect(Iterator<InternalRow> joined, int queries, int distanceColumn) {
    List<LongStream.Builder> found = Stream.generate(LongStream::builder).limit(queries).toList();
    joined.forEachRemaining(row -> {
      if (!row.isNullAt(distanceColumn)) {
        new Neighbor(row.getFloat(distanceColumn), row.getLong(distanceColumn + 1))
            .encode()
            .forEach(found.get(row.getInt(distanceColumn - 1)));
      }
    });
    return found.stream().map(some -> some.build().toArray()).toArray(long[][]::new);
  }

  private static long[][] merge(long[][] some, long[][] others, int k) {
    Arrays.setAll(
        some,
        i ->
            Stream.concat(Neighbor.decode(some[i]), Neighbor.decode(others[i]))
                .sorted(Neighbor.NEAREST_FIRST)
                .limit(k)
                .flatMapToLong(Neighbor::encode)
                .toArray());
    return some;
  }

  /** Whether so few targets pass for a query that it is scanned exactly after its probes. */
  boolean needsRescan(int query) {
    return IvfJoin.rescans(spec) && nearest[query].length < spec.k();
  }

  /** Whether enough queries have neighbours to measure a recall. */
  boolean isConclusive() {
    return Arrays.stream(counted).filter(own -> own.length > 0).count()
        >= SampledRecall.LEAST_QUERIES;
  }

  /** The distance beyond which a query wants no target in the end. */
  float radius(int query) {
    return nearest[query].length < spec.k()
        ? spec.maxDistance()
        : Math.min(spec.maxDistance(), nearest[query][spec.k() - 1].distance());
  }

  /** Compares the truth with the order in which each query probes lists. */
  ProbeCalibration calibrate(int[][] orders) {
    ProbeCalibration calibration = new ProbeCalibration();
    for (int query = 0; query < counted.length; query++) {
      calibration.add(orders[query], lists(query), difficulty(query));
    }
    return calibration;
  }

  /** Calibrates the budget of a rule against the truth; each order of lists has its gaps. */
  ProbeCalibration calibrate(int[][] orders, float[][] gaps, ProbeRule rule) {
    ProbeCalibration calibration = new ProbeCalibration();
    for (int query = 0; query < counted.length; query++) {
      calibration.add(orders[query], rule.prices(gaps[query]), lists(query), difficulty(query));
    }
    return calibration;
  }

  /** Whether most neighbours that count are near copies, in a join with a greatest distance. */
  Difficulty difficulty(int query) {
    float limit =
        switch (spec.metric()) {
          case EUCLIDEAN, MANHATTAN -> NEAR_COPY * spec.maxDistance();
          // A cosine distance grows with the square of the radius.
          case COSINE -> NEAR_COPY * NEAR_COPY * spec.maxDistance();
          case DOT -> Float.NEGATIVE_INFINITY;
        };
    long copies = Arrays.stream(counted[query]).filter(each -> each.distance() <= limit).count();
    return spec.hasMaxDistance() && 2 * copies > counted[query].length
        ? Difficulty.TRIVIAL
        : Difficulty.ORDINARY;
  }

  /** The lists of the neighbours that count. */
  int[] lists(int query) {
    return Arrays.stream(orders(query)).mapToInt(ListedTargets::listOf).toArray();
  }

  /** The {@link ListedTargets#order} of each of them. */
  long[] orders(int query) {
    return Arrays.stream(counted[query]).mapToLong(Neighbor::order).toArray();
  }

  /** Adds to a recall the targets of a search that are as near as the query's true neighbours. */
  void score(int query, IndexResult result, SampledRecall recall) {
    Neighbor[] own = counted[query];
    if (own.length > 0) {
      float last = own[own.length - 1].distance();
      float limit = last + ROUNDING * (spec.metric() == Metric.COSINE ? 1 : Math.abs(last));
      long found =
          IntStream.range(0, result.size())
              .filter(i -> result.distance(i) <= limit && !isCopy(result.distance(i)))
              .count();
      recall.add((int) Math.min(found, own.length), own.length, difficulty(query));
    }
  }

  /** As {@link #score}, for copies of the query: lists always find them, but a graph may not. */
  void scoreCopies(int query, IndexResult result, SampledRecall recall) {
    long copies =
        Arrays.stream(nearest[query]).limit(spec.k()).filter(one -> isCopy(one.distance())).count();
    long found = IntStream.range(0, result.size()).filter(i -> isCopy(result.distance(i))).count();
    recall.add((int) Math.min(found, copies), (int) copies, Difficulty.TRIVIAL);
  }

  private Neighbor[] counted(int query, int atAnyDistance) {
    Neighbor[] own =
        Arrays.stream(nearest[query])
            .filter(found -> !isCopy(found.distance()))
            .toArray(Neighbor[]::new);
    int wanted = spec.k() - (nearest[query].length - own.length);
    return IntStream.range(0, needsRescan(query) ? 0 : own.length)
        .filter(i -> i < atAnyDistance || (i < wanted && own[i].distance() <= spec.maxDistance()))
        .mapToObj(i -> own[i])
        .toArray(Neighbor[]::new);
  }

  private boolean isCopy(float distance) {
    return switch (spec.metric()) {
      case EUCLIDEAN, MANHATTAN -> distance == 0;
      case COSINE -> distance <= ROUNDING;
      case DOT -> false;
    };
  }
}
