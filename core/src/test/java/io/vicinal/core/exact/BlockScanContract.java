package io.vicinal.core.exact;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.vector.Candidates;
import io.vicinal.testkit.Seed;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every provider of {@link BlockScan} finds the rows and distances that comparing pairs finds. */
public abstract class BlockScanContract {
  private static final List<Metric> PRODUCTS = List.of(Metric.EUCLIDEAN, Metric.COSINE, Metric.DOT);
  private static final float ANY_DISTANCE = Float.POSITIVE_INFINITY;

  /** A scan without rows. */
  protected abstract BlockScan scan(Metric metric, int dimension, int k);

  /** How many times the usual rows and queries a provider needs before it does its own work. */
  protected int scale() {
    return 1;
  }

  /** Vectors that are hard for rounded products. */
  public enum Shape {
    GAUSSIAN,
    FAR_FROM_THE_ORIGIN,
    /** Small whole numbers, so that most distances are shared by many rows. */
    TIES,
    /** Tight clusters, whose rows float16 cannot tell apart. */
    NEAR_COPIES,
    LARGE,
    TINY,
    /** Squares that overflow, or that are below the normal floats. */
    BEYOND_FLOATS,
    MIXED_LENGTHS,
    /** One component has nearly all the length, and the others are below the normal float16. */
    SPIKY;

    float[] vector(int dimension, SplittableRandom random) {
      double length =
          switch (this) {
            case LARGE -> 1e12;
            case TINY -> 1e-10;
            case BEYOND_FLOATS -> random.nextInt(200) == 0 ? 1e17 : 1e-21;
            case MIXED_LENGTHS -> Math.pow(10, random.nextInt(-6, 7));
            default -> 1;
          };
      SplittableRandom cluster = new SplittableRandom(random.nextInt(8));
      float[] vector = new float[dimension];
      for (int i = 0; i < dimension; i++) {
        double noise = random.nextGaussian();
        vector[i] =
            (float)
                switch (this) {
                  case FAR_FROM_THE_ORIGIN -> 1e4 + noise;
                  case TIES -> i < 4 ? random.nextInt(1, 4) : 0;
                  case NEAR_COPIES -> cluster.nextGaussian() + 1e-4 * noise;
                  case SPIKY -> i == 0 ? noise : 1e-5 * noise;
                  default -> length * noise;
                };
      }
      return vector;
    }
  }

  /** What the queries want: the k nearest accepted rows within a distance, and first rows first. */
  protected record Wish(int k, float within, IntPredicate accepts) {
    /** The k nearest of all rows. */
    public static Wish nearest(int k) {
      return new Wish(k, ANY_DISTANCE, row -> true);
    }
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  public void findsTheNearestRowsOfEveryShape(Shape shape) {
    PRODUCTS.forEach(metric -> check(metric, shape, 70, 1500, Wish.nearest(10)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 100, 1000})
  public void findsAnyNumberOfRows(int k) {
    check(Metric.COSINE, Shape.GAUSSIAN, 33, 2500, Wish.nearest(k));
    check(Metric.EUCLIDEAN, Shape.TIES, 33, 2500, Wish.nearest(k));
  }

  @ParameterizedTest
  @CsvSource({"1, 7000", "17, 13000", "384, 500", "1000, 200"})
  public void comparesAnyDimensionAndSeveralRuns(int dimension, int rows) {
    check(Metric.EUCLIDEAN, Shape.GAUSSIAN, dimension, rows, Wish.nearest(5));
  }

  @ParameterizedTest
  @CsvSource({"EUCLIDEAN, 6", "COSINE, 0.6", "COSINE, 0", "DOT, -12"})
  public void findsAllRowsWithinARadius(Metric metric, float radius) {
    check(metric, Shape.GAUSSIAN, 32, 1500, new Wish(1000, radius, row -> true));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 50, 1900})
  public void looksFurtherWhereQueriesRefuseRows(int oneIn) {
    check(Metric.COSINE, Shape.GAUSSIAN, 24, 5000, new Wish(3, ANY_DISTANCE, i -> i % oneIn == 1));
  }

  /** Scans random vectors, and compares each query's rows with those of all pairs. */
  protected final void check(Metric metric, Shape shape, int dimension, int count, Wish wish) {
    Seed.ofRun()
        .run(random -> {
          BlockScan scan = scan(metric, dimension, wish.k());
          Stream<float[]> drawn =
              Stream.generate(() -> scan.prepare(shape.vector(dimension, random)));
          List<float[]> all = drawn.limit((long) scale() * (count + 70)).toList();
          List<float[]> rows = all.subList(0, scale() * count);
          // The first queries are rows too.
          List<float[]> queries = all.subList(rows.size() - 10, all.size());
          Keeper keeper = new Keeper(queries, wish);
          keeper.scan(scan, rows);

          for (int query = 0; query < queries.size(); query++) {
            assertThat(keeper.kept(query))
                .as("query %d under %s", query, metric)
                .isEqualTo(allPairs(metric, queries.get(query), rows, wish));
          }
        });
  }

  private static long[] allPairs(Metric metric, float[] query, List<float[]> rows, Wish wish) {
    MetricDistance distance = MetricDistance.of(metric);
    long[] wanted =
        IntStream.range(0, rows.size())
            .filter(wish.accepts())
            .mapToLong(row -> {
              float rank = distance.rank(query, 0, rows.get(row), 0, query.length);
              return Candidates.of(distance.toDistance(rank), row);
            })
            .filter(candidate -> Candidates.rank(candidate) <= wish.within())
            .toArray();
    Arrays.sort(wanted);
    return Arrays.copyOf(wanted, Math.min(wish.k(), wanted.length));
  }

  /** Keeps what the queries want, and fails at a pair that is offered twice. */
  private static final class Keeper implements BlockScan.Queries {
    private final List<float[]> queries;
    private final Wish wish;
    private final List<TreeSet<Long>> kept;
    private final List<BitSet> offered;
    private int first;

    Keeper(List<float[]> queries, Wish wish) {
      this.queries = queries;
      this.wish = wish;
      this.kept = Stream.generate(TreeSet<Long>::new).limit(queries.size()).toList();
      this.offered = Stream.generate(BitSet::new).limit(queries.size()).toList();
    }

    void scan(BlockScan scan, List<float[]> rows) {
      int[] asking = IntStream.range(0, queries.size()).map(i -> queries.size() - 1 - i).toArray();
      long pairs = 0;
      for (int row = 0; row < rows.size(); row++) {
        scan.add(rows.get(row));
        if (scan.isFull() || row + 1 == rows.size()) {
          pairs += scan.compare(this, asking);
          first = row + 1;
        }
      }
      assertThat(pairs).isEqualTo((long) rows.size() * queries.size());
    }

    long[] kept(int query) {
      return kept.get(query).stream().mapToLong(Long::longValue).toArray();
    }

    @Override
    public float[] vector(int query) {
      return queries.get(query);
    }

    @Override
    public float farthest(int query) {
      TreeSet<Long> own = kept.get(query);
      return own.size() < wish.k() ? wish.within() : Candidates.rank(own.last());
    }

    @Override
    public void offer(int query, int place, float distance) {
      int row = first + place;
      if (offered.get(query).get(row)) {
        throw new AssertionError("row " + row + " is offered to query " + query + " twice");
      }
      offered.get(query).set(row);
      if (distance <= wish.within() && wish.accepts().test(row)) {
        kept.get(query).add(Candidates.of(distance, row));
      }
      if (kept.get(query).size() > wish.k()) {
        kept.get(query).pollLast();
      }
    }
  }
}
