package io.vicinal.core.exact;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.vector.IndexVectors;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a streaming scan offers with the best kernels on the class path. */
public abstract class StreamingScanContract {
  private static final int QUERIES = 137;
  private static final int ROWS = 1100;

  private final Random random = new Random(ExactScanContract.SEED);

  /** Keeps the distances of the k nearest rows within a distance. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Nearest(
      float[] given, float[] vector, int k, float within, PriorityQueue<Float> kept) {
    float farthest() {
      return kept.size() < k ? within : kept.element();
    }

    void offer(float distance) {
      if (distance <= within) {
        kept.add(distance);
      }
      if (kept.size() > k) {
        kept.remove();
      }
    }
  }

  private record Numbered(List<Nearest> all) implements StreamingScan.Queries {
    @Override
    public float[] vector(int query) {
      return all.get(query).vector();
    }

    @Override
    public float farthest(int query) {
      return all.get(query).farthest();
    }

    @Override
    public void offer(int query, int place, float distance) {
      all.get(query).offer(distance);
    }
  }

  @Test
  public void comparesCodesWhereTheyPayUntilTheyMissTooOften() {
    float[][] rows = Stream.generate(() -> vector(128, 0)).limit(64).toArray(float[][]::new);
    RankBounds bounds = new RankBounds(Metric.EUCLIDEAN, 128);
    ScanTiles ofFloats = new ScanTiles(Metric.EUCLIDEAN, bounds, 128, rows);
    ofFloats.avoidCodes();
    ScanTiles tiles = new ScanTiles(Metric.EUCLIDEAN, bounds, 128, rows);
    float floats = firstSum(ofFloats, rows);

    assertThat(firstSum(tiles, rows) > floats).isEqualTo(Kernels.best().tiles().codesPay());
    tiles.missed(1 << 20);
    assertThat(firstSum(tiles, rows)).isEqualTo(floats);
  }

  private static float firstSum(ScanTiles tiles, float[][] rows) {
    tiles.setRows(rows.length, rows.length);
    tiles.setQueries(rows, rows.length);
    return tiles.compare(0)[1];
  }

  /** Vectors of 16 components lose nothing but rounding by a reduction, the hardest case. */
  @ParameterizedTest
  @CsvSource({
    "EUCLIDEAN, 300, 0", "COSINE, 300, 0", "DOT, 300, 0", "MANHATTAN, 300, 0",
    "EUCLIDEAN, 16, 16", "COSINE, 16, 16", "EUCLIDEAN, 200, 64", "COSINE, 60, 48",
    "COSINE, 200, 64"
  })
  public void offersEveryRowThatComparingPairsFinds(Metric metric, int mostDimension, int reduced) {
    for (float offset : new float[] {0, 1e4f, 0x1p56f}) {
      int dimension = offset == 0 ? mostDimension : 1 + random.nextInt(mostDimension);
      List<float[]> rows = Stream.generate(() -> vector(dimension, offset)).limit(ROWS).toList();
      List<float[]> ready = allPrepared(metric, rows);
      Reduction reduction = reduced == 0 ? null : Reduction.train(ready, reduced);
      StreamingScan scan = new StreamingScan(metric, dimension, 10, reduction);
      List<Nearest> queries =
          Stream.generate(() -> query(scan, metric, vector(dimension, offset), ready))
              .limit(QUERIES)
              .toList();

      scan.reduce(queries.stream().map(Nearest::vector).toList());
      int[] all = IntStream.range(0, QUERIES).toArray();
      for (float[] row : rows) {
        scan.add(scan.prepare(row.clone()));
        if (scan.isFull()) {
          scan.compare(new Numbered(queries), all);
        }
      }
      scan.compare(new Numbered(queries), all);

      for (Nearest query : queries) {
        assertThat(query.kept().stream().sorted())
            .isNotEmpty()
            .containsExactlyElementsOf(
                distances(metric, query.given(), ready).stream()
                    .filter(distance -> distance <= query.within())
                    .limit(query.k())
                    .toList());
      }
    }
  }

  /** The same bounds with the sides exchanged. Every third query is not considered. */
  @ParameterizedTest
  @CsvSource({
    "EUCLIDEAN, 300, 0", "COSINE, 300, 0", "MANHATTAN, 300, 0",
    "EUCLIDEAN, 16, 16", "COSINE, 16, 16", "COSINE, 60, 48"
  })
  public void offersEveryQueryThatARowWants(Metric metric, int mostDimension, int reduced) {
    for (float offset : new float[] {0, 1e4f, 0x1p56f}) {
      int dimension = 1 + random.nextInt(mostDimension);
      List<float[]> given = Stream.generate(() -> vector(dimension, offset)).limit(300).toList();
      List<float[]> ready = allPrepared(metric, given);
      List<float[]> considered =
          IntStream.range(0, ready.size()).filter(i -> i % 3 > 0).mapToObj(ready::get).toList();
      Reduction reduction = reduced == 0 ? null : Reduction.train(ready, reduced);
      StreamingScan scan = new StreamingScan(metric, dimension, 10, reduction);
      List<Nearest> queries = given.stream().map(one -> query(scan, metric, one, ready)).toList();
      List<Nearest> rows =
          Stream.generate(() -> query(scan, metric, vector(dimension, offset), considered))
              .limit(75)
              .toList();

      scan.reduce(queries.stream().map(Nearest::vector).toList());
      rows.forEach(row -> scan.add(row.vector()));
      scan.compare(
          new Numbered(queries), IntStream.range(0, given.size()).toArray(), new Placed(rows));

      for (Nearest row : rows) {
        assertThat(row.kept().stream().sorted())
            .isNotEmpty()
            .containsExactlyElementsOf(
                distances(metric, row.given(), considered).stream()
                    .filter(distance -> distance <= row.within())
                    .limit(row.k())
                    .toList());
      }
    }
  }

  private record Placed(List<Nearest> all) implements StreamingScan.Rows {
    @Override
    public float farthest(int place) {
      return all.get(place).farthest();
    }

    @Override
    public boolean considers(int place, int query) {
      return query % 3 > 0;
    }

    @Override
    public void offer(int place, int query, float distance) {
      all.get(place).offer(distance);
    }
  }

  /** Every other one wants no row beyond one of its nearest. */
  private Nearest query(StreamingScan scan, Metric metric, float[] vector, List<float[]> rows) {
    float within =
        random.nextBoolean()
            ? Float.POSITIVE_INFINITY
            : distances(metric, vector, rows).get(random.nextInt(20));
    return new Nearest(
        vector,
        scan.prepare(vector.clone()),
        1 + random.nextInt(20),
        within,
        new PriorityQueue<>(Comparator.reverseOrder()));
  }

  /** The sorted distances to rows that are prepared already. */
  private static List<Float> distances(Metric metric, float[] query, List<float[]> rows) {
    MetricDistance distance = MetricDistance.of(metric);
    float[] prepared = prepared(distance, query);
    return rows.stream()
        .map(row -> distance.rank(prepared, 0, row, 0, prepared.length))
        .map(distance::toDistance)
        .sorted()
        .toList();
  }

  private static List<float[]> allPrepared(Metric metric, List<float[]> rows) {
    return rows.stream().map(row -> prepared(MetricDistance.of(metric), row)).toList();
  }

  private static float[] prepared(MetricDistance distance, float[] vector) {
    float[] padded = Arrays.copyOf(vector, IndexVectors.width(vector.length));
    distance.prepare(padded, 0, vector.length);
    return padded;
  }

  private float[] vector(int dimension, float offset) {
    float[] vector = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      vector[i] = offset + (float) random.nextGaussian() * Math.max(1, offset / 1e4f);
    }
    return vector;
  }
}
