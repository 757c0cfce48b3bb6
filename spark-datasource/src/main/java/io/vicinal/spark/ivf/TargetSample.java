package io.vicinal.spark.ivf;

import io.vicinal.core.join.IvfCosts;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.scan.SideReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import scala.Tuple2;

/**
 * Random targets, on the driver.
 *
 * @param byKey their vectors, in random order. They are empty for a key that no sampled query has:
 *     no query may ever meet those targets, and then they need not be valid
 * @param weight how many targets each stands for
 */
record TargetSample(Map<UnsafeRow, List<float[]>> byKey, double weight) {
  private static final long SEED = 2;

  /** The lists of all keys together are more than those of the same rows under one key. */
  private static final int KEYED_FACTOR = 4;

  private static final int ROW_OVERHEAD = 150;

  /** The sample takes at most a twelfth of the driver's heap, which bounds the number of lists. */
  private static final int HEAP_DIVISOR = 12;

  static TargetSample draw(JoinTask task, ShuffledSide side, QuerySample queries, int lists) {
    int dimension = queries.dimension();
    double wanted =
        (double) lists * IvfCosts.SAMPLED_PER_LIST * (task.keys().isEmpty() ? 1 : KEYED_FACTOR);
    double affordable = (double) driverBytes(side) / (Float.BYTES * dimension + ROW_OVERHEAD);
    double fraction = Math.min(1, Math.min(wanted, affordable) / side.count());
    Set<UnsafeRow> asked = new HashSet<>(queries.populationByKey().keySet());
    Map<UnsafeRow, List<float[]>> byKey = new LinkedHashMap<>();
    side.sample(fraction, SEED)
        .mapPartitions(rows -> read(task, rows, asked, dimension))
        .collect()
        .forEach(some ->
            byKey
                .computeIfAbsent(some._1(), key -> new ArrayList<>())
                .addAll(Arrays.asList(some._2())));
    byKey.values().forEach(vectors -> Collections.shuffle(vectors, new Random(SEED)));
    return new TargetSample(byKey, 1 / fraction);
  }

  private static long driverBytes(ShuffledSide side) {
    long heap = Runtime.getRuntime().maxMemory() / HEAP_DIVISOR;
    long results =
        side.rows().context().getConf().getSizeAsBytes("spark.driver.maxResultSize", "1g");
    return results == 0 ? heap : Math.min(heap, results / 2);
  }

  private static Iterator<Tuple2<UnsafeRow, float[][]>> read(
      JoinTask task, Iterator<InternalRow> rows, Set<UnsafeRow> asked, int dimension) {
    SideReader reader = SideReader.ofTargets(task);
    Map<UnsafeRow, List<float[]>> byKey = new HashMap<>();
    rows.forEachRemaining(row -> {
      UnsafeRow key = reader.key(row);
      float[] vector = asked.contains(key) ? reader.vector(row, dimension) : KeyedRow.NO_VECTOR;
      if (vector != null) {
        byKey.computeIfAbsent(key.copy(), first -> new ArrayList<>()).add(vector);
      }
    });
    return byKey.entrySet().stream()
        .map(each -> new Tuple2<>(each.getKey(), each.getValue().toArray(float[][]::new)))
        .iterator();
  }

  /** About how many targets have a key. */
  double population(UnsafeRow key) {
    return weight * byKey.getOrDefault(key, List.of()).size();
  }
}
