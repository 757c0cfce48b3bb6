package io.vicinal.spark.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.join.IvfCosts;
import io.vicinal.core.join.ProbeCalibration;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.JoinKeys;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.scan.SideReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.expressions.UserDefinedExpression;

/**
 * What a self-join gains and pays if a pair is found whenever either row probes the list of the
 * other. On the driver.
 *
 * @param orders for each sampled query the lists that it would probe, its own first
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
record Symmetry(
    JoinTask task, QuerySample sample, ListedTargets listed, GroundTruth truth, int[][] orders) {
  /** The condition is tried on so many other sampled rows for each. */
  private static final int TRIED_ROWS = 64;

  /** A bound lets so many rows of other lists pass for each wanted neighbour, on WordNet. */
  private static final double PASSING_PER_NEIGHBOR = 0.2;

  /**
   * Why a join whose sides read the same shuffle is not the same both ways; empty if it is. The
   * rest of its condition may be any, since it is evaluated for each way.
   */
  static Optional<String> obstacle(JoinTask task) {
    if (task.parts().spec().metric() == Metric.DOT) {
      return Optional.of("under dot a row need not probe its own list");
    }
    if (!isSame(task, task.parts().query(), task.parts().target())) {
      return Optional.of("the sides have different vectors");
    }
    JoinKeys keys = task.keys();
    return IntStream.range(0, keys.queries().size())
            .allMatch(i -> isSame(task, keys.queries().get(i), keys.targets().get(i)))
        ? Optional.empty()
        : Optional.of("the sides have different join keys");
  }

  private static boolean isSame(JoinTask task, Expression ofQuery, Expression ofTarget) {
    List<ExprId> queries = Seqs.toList(task.queries()).stream().map(Attribute::exprId).toList();
    return ofQuery
        .transformUp(
            Functions.<Expression, Attribute>partial(
                Attribute.class, column -> task.targets().apply(queries.indexOf(column.exprId()))))
        .semanticEquals(ofTarget);
  }

  /** The CPU seconds that it adds to a join of so many tasks. */
  double seconds(IvfCosts costs, int tasks) {
    InvertedLists lists = listed.layout().lists();
    NearestSpec spec = task.parts().spec();
    BiPredicate<InternalRow, InternalRow> condition = conditionOnDriver();
    Map<UnsafeRow, List<KeyedRow>> byKey =
        sample.queries().stream().collect(Collectors.groupingBy(KeyedRow::key));
    double seconds = 0;
    for (int query = 0; query < orders.length; query++) {
      KeyedRow row = sample.queries().get(query);
      double passing =
          byKey.getOrDefault(row.key(), List.of()).stream()
              .limit(TRIED_ROWS)
              .mapToInt(other -> condition.test(row.row(), other.row()) ? 1 : 0)
              .average()
              .orElse(1);
      double listRows = lists.size(orders[query][0]);
      // A row without k neighbours in its own list has no bound, and finds some in every task.
      boolean unbounded = passing * listRows < spec.k() && truth.radius(query) < spec.maxDistance();
      double partial = unbounded ? tasks : Math.min(tasks, PASSING_PER_NEIGHBOR * spec.k());
      seconds += costs.symmetry(lists.allOf(row.key()).length, listRows, partial);
    }
    return seconds * sample.weight();
  }

  /** A user's function may need an executor. Then no row is taken to pass, which costs most. */
  private BiPredicate<InternalRow, InternalRow> conditionOnDriver() {
    Expression condition = task.parts().condition();
    return condition.exists(Functions.of(UserDefinedExpression.class::isInstance))
        ? (query, target) -> false
        : task.condition();
  }

  /** Runs a job, in which the true neighbours of the sampled queries rank so many lists. */
  ProbeCalibration calibrate(int mostProbes) {
    // Pair i is a neighbour and the own list of its query; the pairs of a query follow each other.
    long[] neighbors =
        IntStream.range(0, orders.length)
            .mapToObj(truth::orders)
            .flatMapToLong(Arrays::stream)
            .toArray();
    int[] wanted =
        IntStream.range(0, orders.length)
            .flatMap(query -> Arrays.stream(truth.lists(query)).map(list -> orders[query][0]))
            .toArray();
    int[] mirrored = probesToReach(task, listed, neighbors, wanted, mostProbes);
    ProbeCalibration calibration = new ProbeCalibration();
    for (int query = 0, pair = 0; query < orders.length; query++) {
      int[] lists = truth.lists(query);
      int first = pair;
      calibration.add(
          orders[query], lists, truth.difficulty(query), neighbor -> mirrored[first + neighbor]);
      pair += lists.length;
    }
    return calibration;
  }

  /** For each target, named by its order, the probes that it takes to reach the wanted list. */
  private static int[] probesToReach(
      JoinTask task, ListedTargets listed, long[] targets, int[] wanted, int mostProbes) {
    ListedTargets.Layout layout = listed.layout();
    int orderColumn = listed.columns().size() - 1;
    long[] sorted = Arrays.stream(targets).sorted().distinct().toArray();
    return listed
        .rows()
        .toJavaRDD()
        .filter(row -> Arrays.binarySearch(sorted, row.getLong(orderColumn)) >= 0)
        .mapPartitions(rows -> {
          InvertedLists lists = layout.lists();
          Router ranked =
              new Router(
                  rows, SideReader.ofTargets(task), lists, batch -> lists.rank(batch, mostProbes));
          return Collections.singleton(probesToReach(ranked, targets, wanted)).iterator();
        })
        .treeReduce((some, others) -> {
          Arrays.setAll(some, pair -> Math.min(some[pair], others[pair]));
          return some;
        });
  }

  private static int[] probesToReach(Iterator<Router.Routed> ranked, long[] targets, int[] wanted) {
    Map<Long, List<Integer>> open = new HashMap<>();
    for (int pair = 0; pair < targets.length; pair++) {
      open.computeIfAbsent(targets[pair], first -> new ArrayList<>()).add(pair);
    }
    int[] probes = new int[targets.length];
    Arrays.fill(probes, Integer.MAX_VALUE);
    ranked.forEachRemaining(target -> {
      int[] order = target.lists();
      List<Integer> pairs = open.remove(ListedTargets.order(order[0], target.keyed()));
      if (pairs != null) {
        pairs.forEach(i -> probes[i] = ProbeCalibration.probesToReach(wanted[i], order));
      }
    });
    return probes;
  }
}
