package io.vicinal.benchmarks;

import io.vicinal.api.Metric;
import io.vicinal.core.device.Device;
import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.Devices;
import io.vicinal.core.exact.BlockScan;
import io.vicinal.core.exact.DeviceScan;
import io.vicinal.core.exact.StreamingScan;
import io.vicinal.core.vector.Candidates;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Times an exact join of two arrays on a GPU for {@code gpu.py}, with a share of the queries on
 * each core. Prints one line of JSON.
 */
public final class GpuJoinMeasurement implements DeviceScan.Observer {
  private static final int K = 10;
  private static final int ROUNDS = 4;
  private static final int CHECKED = 1024;

  private final List<float[]> targets;
  private final AtomicLong pairsOnDevice = new AtomicLong();

  private GpuJoinMeasurement(List<float[]> targets) {
    this.targets = targets;
  }

  /** Takes the files of the queries and the targets, which are float32 rows, and the dimension. */
  public static void main(String[] arguments) throws IOException {
    int dimension = Integer.parseInt(arguments[2]);
    List<float[]> queries = prepared(Path.of(arguments[0]), dimension);
    GpuJoinMeasurement join = new GpuJoinMeasurement(prepared(Path.of(arguments[1]), dimension));
    double[] seconds = new double[ROUNDS];
    long[][] found = {};
    for (int round = 0; round < ROUNDS; round++) {
      long start = System.nanoTime();
      Device device = Devices.open(0, OptionalLong.empty());
      found =
          join.nearest(
              queries,
              () -> new DeviceScan(device, join, Metric.COSINE, dimension, K, Long.MAX_VALUE));
      seconds[round] = (System.nanoTime() - start) / 1e9;
    }
    long[][] onCpu =
        join.nearest(
            queries.subList(0, CHECKED),
            () -> new StreamingScan(Metric.COSINE, dimension, K, null));
    System.out.printf(
        Locale.ROOT,
        "{\"seconds\": %s, \"share_on_gpu\": %.6f, \"equals_cpu\": %b, \"neighbors\": %s}%n",
        Arrays.toString(seconds),
        join.pairsOnDevice.doubleValue() / ROUNDS / queries.size() / join.targets.size(),
        Arrays.deepEquals(onCpu, Arrays.copyOf(found, CHECKED)),
        Arrays.stream(found, 0, CHECKED)
            .map(own -> Arrays.stream(own).mapToObj(Candidates::node).toList())
            .toList());
  }

  private static List<float[]> prepared(Path file, int dimension) throws IOException {
    BlockScan scan = new StreamingScan(Metric.COSINE, dimension, K, null);
    List<float[]> vectors = new ArrayList<>();
    ByteBuffer row = ByteBuffer.allocate(Float.BYTES * dimension).order(ByteOrder.LITTLE_ENDIAN);
    try (InputStream rows = new BufferedInputStream(Files.newInputStream(file), 1 << 20)) {
      while (rows.readNBytes(row.array(), 0, row.capacity()) > 0) {
        float[] vector = new float[dimension];
        row.asFloatBuffer().get(vector);
        vectors.add(scan.prepare(vector));
      }
    }
    return vectors;
  }

  /** The nearest targets of each query, in order. */
  private long[][] nearest(List<float[]> queries, Supplier<BlockScan> scans) {
    long[][] kept = new long[queries.size()][];
    int parts = Runtime.getRuntime().availableProcessors();
    IntStream.range(0, parts)
        .parallel()
        .forEach(part -> {
          long count = queries.size();
          int from = (int) (count * part / parts);
          int to = (int) (count * (part + 1) / parts);
          scan(scans.get(), new Share(queries, kept), IntStream.range(from, to).toArray());
        });
    return kept;
  }

  private void scan(BlockScan scan, Share share, int[] asking) {
    for (int query : asking) {
      share.kept[query] = new long[K];
      Arrays.fill(share.kept[query], Candidates.of(Float.POSITIVE_INFINITY, 0));
    }
    for (int row = 0; row < targets.size(); row++) {
      scan.add(targets.get(row));
      if (scan.isFull() || row + 1 == targets.size()) {
        scan.compare(share, asking);
        share.first = row + 1;
      }
    }
  }

  @Override
  public void comparedOnDevice(long pairs) {
    pairsOnDevice.addAndGet(pairs);
  }

  @Override
  public void failed(DeviceException failure) {
    throw failure;
  }

  /** One thread's view of all queries, each with its nearest targets in order. */
  private static final class Share implements BlockScan.Queries {
    private final List<float[]> queries;
    private final long[][] kept;
    private int first;

    Share(List<float[]> queries, long[][] kept) {
      this.queries = queries;
      this.kept = kept;
    }

    @Override
    public float[] vector(int query) {
      return queries.get(query);
    }

    @Override
    public float farthest(int query) {
      return Candidates.rank(kept[query][K - 1]);
    }

    @Override
    public void offer(int query, int place, float distance) {
      long[] own = kept[query];
      own[K - 1] = Math.min(own[K - 1], Candidates.of(distance, first + place));
      Arrays.sort(own);
    }
  }
}
