package io.vicinal.spark.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.join.CoarseQuantizer;
import io.vicinal.core.join.IvfCosts;
import io.vicinal.core.join.NearestLists;
import io.vicinal.core.join.ProbeRule;
import io.vicinal.spark.neighbors.scan.SideReader;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/**
 * The numbered lists of a join's targets. A frequent join key is <em>clustered</em>: it has k-means
 * lists of its own. Other keys are hashed to the first lists, and are scanned exactly. A join
 * without keys has one key, the empty row. Immutable.
 */
final class InvertedLists implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final int HASHED_LISTS = 1 << 12;

  private final int dimension;

  @SuppressWarnings("serial") // A HashMap or Map.of(), and both are serializable.
  private final Map<UnsafeRow, Clusters> clustered;

  /** For each list and the end, about how many targets come before it. */
  private final double[] starts;

  private record Clusters(int firstList, CoarseQuantizer quantizer) implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Changes the quantizer's numbers of lists to those of the join, in place. */
    int[] renumber(int[] lists) {
      for (int i = 0; i < lists.length; i++) {
        lists[i] += firstList;
      }
      return lists;
    }
  }

  private InvertedLists(int dimension, Map<UnsafeRow, Clusters> clustered, List<Double> sizes) {
    this.dimension = dimension;
    this.clustered = clustered;
    this.starts = new double[sizes.size() + 1];
    for (int list = 0; list < sizes.size(); list++) {
      starts[list + 1] = starts[list] + sizes.get(list);
    }
  }

  /** Lists that only bring equal keys together. */
  static InvertedLists hashed() {
    return new InvertedLists(
        SideReader.ANY_DIMENSION, Map.of(), Collections.nCopies(HASHED_LISTS, 1.0));
  }

  static InvertedLists train(Metric metric, QuerySample queries, TargetSample targets) {
    Map<UnsafeRow, Double> asked = queries.populationByKey();
    Map<UnsafeRow, Clusters> clustered = new HashMap<>();
    List<Double> sizes = new ArrayList<>(Collections.nCopies(HASHED_LISTS, 0.0));
    for (Map.Entry<UnsafeRow, List<float[]>> sample : targets.byKey().entrySet()) {
      UnsafeRow key = sample.getKey();
      double rows = targets.population(key);
      IvfCosts costs = new IvfCosts(asked.getOrDefault(key, 0.0), rows, queries.dimension());
      int lists = costs.lists(sample.getValue().size());
      if (lists == 0) {
        sizes.set(hashedList(key), sizes.get(hashedList(key)) + rows);
      } else {
        CoarseQuantizer quantizer = CoarseQuantizer.train(metric, sample.getValue(), lists);
        clustered.put(key, new Clusters(sizes.size(), quantizer));
        IntStream.range(0, quantizer.lists()).forEach(i -> sizes.add(rows * quantizer.share(i)));
      }
    }
    return new InvertedLists(queries.dimension(), clustered, sizes);
  }

  private static int hashedList(UnsafeRow key) {
    return Math.floorMod(key.hashCode(), HASHED_LISTS);
  }

  int dimension() {
    return dimension;
  }

  boolean isClustered(UnsafeRow key) {
    return clustered.containsKey(key);
  }

  /** The number of k-means lists. */
  int clusters() {
    return starts.length - 1 - HASHED_LISTS;
  }

  /** About how many targets a list has. */
  double size(int list) {
    return starts[list + 1] - starts[list];
  }

  /** For each of so many {@linkplain #range ranges}, the pairs of rows within its lists. */
  double[] pairsByRange(int ranges) {
    double[] pairs = new double[ranges];
    for (int list = 0; list < starts.length - 1; list++) {
      pairs[range(list, ranges)] += size(list) * size(list);
    }
    return pairs;
  }

  /** Which of so many ranges of lists, with about equally many targets, has a list. */
  int range(int list, int ranges) {
    return Math.min(ranges - 1, (int) (starts[list] / starts[starts.length - 1] * ranges));
  }

  /** All lists that may have targets of a key. */
  int[] allOf(UnsafeRow key) {
    Clusters own = clustered.get(key);
    return own == null
        ? new int[] {hashedList(key)}
        : IntStream.range(own.firstList(), own.firstList() + own.quantizer().lists()).toArray();
  }

  /** For each target its one list; none if its key is clustered and it has no vector. */
  int[][] assign(List<KeyedRow> targets) {
    return find(targets, CoarseQuantizer::assign);
  }

  /** For each query the lists of a rule; none if its key is clustered and it has no vector. */
  int[][] probe(List<KeyedRow> queries, ProbeRule rule) {
    return find(queries, (quantizer, vectors) -> quantizer.probe(vectors, rule));
  }

  /** As {@link #probe}, so many in the order of their promise. */
  int[][] rank(List<KeyedRow> queries, int probes) {
    return find(queries, (quantizer, vectors) -> quantizer.rank(vectors, probes));
  }

  /** The {@link CoarseQuantizer#gaps} of queries with vectors, in a join without keys. */
  float[][] gaps(List<KeyedRow> queries, int lists) {
    return only().quantizer().gaps(queries.stream().map(KeyedRow::vector).toList(), lists);
  }

  /** The {@link NearestLists} of each row of a join without keys; empty if it has no vector. */
  int[][] nearest(List<KeyedRow> rows) {
    return byQuantizer(rows, (own, vectors) -> own.quantizer().nearestLists(vectors));
  }

  /** The list of a target that has these {@link #nearest} lists. */
  int assignByNearest(int[] nearest) {
    return only().firstList() + NearestLists.first(nearest);
  }

  /** The lists that a query with these {@link #nearest} lists probes. */
  int[] probeByNearest(int[] nearest, ProbeRule rule) {
    return only().renumber(NearestLists.probe(nearest, rule));
  }

  private Clusters only() {
    return clustered.values().iterator().next();
  }

  /** As {@link #probe}, with all lists of each query's key. Queries of one key share an array. */
  int[][] all(List<KeyedRow> queries) {
    Map<UnsafeRow, int[]> byKey = new HashMap<>();
    return queries.stream()
        .map(query ->
            isClustered(query.key()) && query.vector().length == 0
                ? new int[0]
                : byKey.computeIfAbsent(query.key(), this::allOf))
        .toArray(int[][]::new);
  }

  private int[][] find(
      List<KeyedRow> rows, BiFunction<CoarseQuantizer, List<float[]>, int[][]> search) {
    return byQuantizer(
        rows,
        (own, vectors) ->
            Arrays.stream(search.apply(own.quantizer(), vectors))
                .map(own::renumber)
                .toArray(int[][]::new));
  }

  private int[][] byQuantizer(
      List<KeyedRow> rows, BiFunction<Clusters, List<float[]>, int[][]> search) {
    int[][] found = new int[rows.size()][0];
    Map<Clusters, List<Integer>> batches = new HashMap<>();
    for (int i = 0; i < found.length; i++) {
      KeyedRow row = rows.get(i);
      Clusters own = clustered.get(row.key());
      if (own == null) {
        found[i] = allOf(row.key());
      } else if (row.vector().length > 0) {
        batches.computeIfAbsent(own, first -> new ArrayList<>()).add(i);
      }
    }
    batches.forEach((own, places) -> {
      List<float[]> vectors = places.stream().map(i -> rows.get(i).vector()).toList();
      int[][] lists = search.apply(own, vectors);
      for (int i = 0; i < lists.length; i++) {
        found[places.get(i)] = lists[i];
      }
    });
    return found;
  }
}
