package io.vicinal.spark.ivf;

import io.vicinal.core.join.IvfCosts;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.scan.SideReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/**
 * Random queries that have a vector, on the driver.
 *
 * @param queries in random order
 * @param weight how many queries each stands for
 */
record QuerySample(List<KeyedRow> queries, double weight) {
  private static final long SEED = 1;

  /** With join keys, the sample also tells which keys are frequent. */
  private static final int KEYED_ROWS = 16_000;

  private static final double MOST_BYTES = 32 << 20;

  static QuerySample draw(JoinTask task, ShuffledSide side) {
    int rows = task.keys().isEmpty() ? IvfCosts.CALIBRATION_QUERIES : KEYED_ROWS;
    double wanted = Math.min(rows, MOST_BYTES / side.rowBytes());
    double fraction = Math.min(1, wanted / side.count());
    List<UnsafeRow> drawn = draw(task, side, fraction);
    // Most rows may lack a vector.
    while (drawn.size() < wanted / 2 && fraction < 1) {
      fraction = Math.min(1, fraction * Math.max(2, wanted / (drawn.size() + 1)));
      drawn = draw(task, side, fraction);
    }
    SideReader reader = SideReader.ofQueries(task);
    List<KeyedRow> queries = new ArrayList<>();
    int dimension = SideReader.ANY_DIMENSION;
    for (UnsafeRow row : drawn) {
      float[] vector = Objects.requireNonNull(reader.vector(row, dimension));
      dimension = vector.length;
      queries.add(new KeyedRow(row, reader.key(row).copy(), vector));
    }
    Collections.shuffle(queries, new Random(SEED));
    return new QuerySample(queries, 1 / fraction);
  }

  private static List<UnsafeRow> draw(JoinTask task, ShuffledSide side, double fraction) {
    return side.sample(fraction, SEED).mapPartitions(rows -> withVectors(task, rows)).collect();
  }

  private static Iterator<UnsafeRow> withVectors(JoinTask task, Iterator<InternalRow> rows) {
    SideReader reader = SideReader.ofQueries(task);
    List<UnsafeRow> kept = new ArrayList<>();
    rows.forEachRemaining(row -> {
      if (reader.vector(row, SideReader.ANY_DIMENSION) != null) {
        kept.add(reader.binary(row).copy());
      }
    });
    return kept.iterator();
  }

  /** Of a sample that is not empty. */
  int dimension() {
    return queries.get(0).vector().length;
  }

  /** About how many queries have a vector. */
  double population() {
    return weight * queries.size();
  }

  /** About how many queries have each sampled key. */
  Map<UnsafeRow, Double> populationByKey() {
    return queries.stream().collect(Collectors.toMap(KeyedRow::key, query -> weight, Double::sum));
  }

  /** Those with a clustered key, and no more than calibration needs. */
  QuerySample clustered(InvertedLists lists) {
    List<KeyedRow> all = queries.stream().filter(query -> lists.isClustered(query.key())).toList();
    int kept = Math.min(all.size(), IvfCosts.CALIBRATION_QUERIES);
    return new QuerySample(all.subList(0, kept), weight * all.size() / Math.max(1, kept));
  }
}
