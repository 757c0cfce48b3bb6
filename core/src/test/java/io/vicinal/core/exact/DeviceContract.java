package io.vicinal.core.exact;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.core.device.Device;
import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.Workspace;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.vector.Candidates;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What every {@link Device} does, by itself and as the provider of a {@link BlockScan}. */
public abstract class DeviceContract extends BlockScanContract {
  /** What the scans of one test have reported. */
  protected final Account account = new Account();

  /** The device that is tested. */
  protected abstract Device device();

  /** Adds up the reports of scans. */
  protected static final class Account implements DeviceScan.Observer {
    final List<DeviceException> failures = new ArrayList<>();
    long pairsOnDevice;

    @Override
    public void comparedOnDevice(long pairs) {
      pairsOnDevice += pairs;
    }

    @Override
    public void failed(DeviceException failure) {
      failures.add(failure);
    }
  }

  @Override
  protected BlockScan scan(Metric metric, int dimension, int k) {
    return new DeviceScan(device(), account, metric, dimension, k, Long.MAX_VALUE);
  }

  @ParameterizedTest
  @EnumSource(names = {"GAUSSIAN", "TIES", "NEAR_COPIES", "LARGE", "TINY"})
  public void leavesTheCpuOnlyTheRescoring(Shape shape) {
    check(Metric.COSINE, shape, 70, 1500, Wish.nearest(10));
    check(Metric.EUCLIDEAN, shape, 70, 1500, Wish.nearest(10));

    assertThat(account.failures).isEmpty();
    assertThat(account.pairsOnDevice).isEqualTo(2L * scale() * 1500 * (scale() * 70 + 10));
  }

  /** Positive components make every rounding of a sum that truncates err in one direction. */
  @ParameterizedTest
  @CsvSource({"16, 1000", "768, 100", "8192, 40"})
  public void boundsEveryRankFromBelow(int width, int count) {
    Seed.ofRun()
        .run(random -> {
          for (Shape shape : Arrays.stream(Shape.values()).filter(this::isBounded).toList()) {
            List<float[]> rows =
                Stream.generate(() -> shape.vector(width, random)).limit(count).toList();
            checkBounds(Metric.DOT, rows, new float[width]);
            checkBounds(Metric.EUCLIDEAN, rows, new float[width]);
            checkBounds(Metric.EUCLIDEAN, rows, rows.get(0));
          }
        });
  }

  private boolean isBounded(Shape shape) {
    return shape != Shape.BEYOND_FLOATS;
  }

  private void checkBounds(Metric metric, List<float[]> rows, float[] centre) {
    int width = centre.length;
    float mostSquares =
        rows.stream().map(row -> Kernels.best().dot(row, 0, row, 0, width)).reduce(0f, Math::max);
    try (Workspace workspace = device().borrow(width)) {
      HalfProducts products = new HalfProducts(workspace, metric, centre, mostSquares);
      rows.forEach(row -> products.addRow(row, 0));
      products.keep(rows.size());
      List<float[]> queries = rows.subList(0, 8);
      queries.forEach(query -> products.addQuery(query, 0, Float.POSITIVE_INFINITY, rows.size()));
      products.select();
      long[] candidates = new long[rows.size()];
      for (int query = 0; query < queries.size(); query++) {
        assertThat(products.candidates(query, candidates)).isEqualTo(rows.size());
        for (long candidate : candidates) {
          float[] row = rows.get(Candidates.node(candidate));
          float rank = MetricDistance.of(metric).rank(queries.get(query), 0, row, 0, width);
          assertThat(products.leastRank(query, candidate)).isLessThanOrEqualTo(rank);
        }
      }
    }
  }

  /** Whole numbers make every key exact. Keys that fall with the rows are the hardest order. */
  @Test
  public void selectsExactlyTheVisibleRowsBelowTheBar() {
    int rows = Math.min(100_001, device().rowRoom(16));
    int[] keys = IntStream.range(0, rows).map(row -> (rows - row) / 3 - row % 5).toArray();
    for (int kept : new int[] {1, 32, 1500}) {
      try (Workspace workspace = device().borrow(16)) {
        for (int row = 0; row < rows; row++) {
          workspace.addRow(axis(row % 5), 1, keys[row] + row % 5);
        }
        int queries = workspace.queryRoom(kept);
        int[] visible = IntStream.range(0, queries).map(i -> rows - i * (rows / queries)).toArray();
        visible[queries - 1] = 0;
        float bar = rows / 4f;
        Arrays.stream(visible).forEach(seen -> workspace.addQuery(axis(1), 0.5f, 2, bar, seen));
        workspace.select(kept);

        for (int query = 0; query < queries; query++) {
          long[] wanted = below(bar, keys, visible[query]);
          float reached = wanted.length > kept ? Candidates.rank(wanted[kept]) : bar;
          long[] found = new long[kept];
          int count = workspace.candidates(query, found);
          assertThat(workspace.bar(query)).isEqualTo(reached);
          assertThat(Arrays.stream(found, 0, count).sorted().toArray())
              .isEqualTo(below(reached, keys, visible[query]));
        }
      }
    }
  }

  private static float[] axis(int length) {
    float[] vector = new float[16];
    vector[15] = length;
    return vector;
  }

  private static long[] below(float bar, int[] keys, int visible) {
    return IntStream.range(0, visible)
        .filter(row -> keys[row] < bar)
        .mapToLong(row -> Candidates.of(keys[row], row))
        .sorted()
        .toArray();
  }
}
