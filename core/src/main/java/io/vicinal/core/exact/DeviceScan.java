package io.vicinal.core.exact;

import io.vicinal.api.Metric;
import io.vicinal.core.device.Device;
import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.Workspace;
import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexVectors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Compares blocks on a {@link Device}, and gives the results of a {@link StreamingScan}.
 *
 * <p>The device selects a few candidates for each query by the lower bounds of {@link
 * HalfProducts}, and the CPU rescores them in float32. The selection also tells the query's
 * <em>covered</em> rank, below which no row was left out. Only pairs below that rank are offered.
 *
 * <p>A query that still wants rows beyond its covered rank, because of ties or because it has
 * refused some, asks again for more candidates. The CPU takes the queries that remain after the
 * last round, or after a failure of the device. Each round offers only the pairs that the rounds
 * before it did not cover, so no pair is lost or offered twice.
 */
public final class DeviceScan implements BlockScan {
  /** Converting a vector to float16 costs the CPU about as much as so many of its pairs. */
  private static final int LEAST_SIDE = 32;

  /** What the CPU takes for one component of a pair. */
  private static final double CPU_SECONDS = 1e-11;

  /** Candidates beyond k at least: the bounds of the k nearest overlap those of the next. */
  private static final int SPARE = 22;

  private static final int GROWTH = 8;
  private static final int CENTRE_SAMPLE = 9;
  private static final int ARRAY_OVERHEAD = 24;
  private static final double ALL = Double.POSITIVE_INFINITY;

  /** So many candidates are rescored together, so that their cache misses overlap. */
  private static final int GROUP = DistanceKernels.ROWS;

  private static final int[] GROUP_PLACES = {0, 0, 1, 0, 2, 0, 3, 0};

  private final Device device;
  private final Observer observer;
  private final StreamingScan cpu;
  private final MetricDistance metric;
  private final int width;
  private final int k;
  private final int room;
  private final List<float[]> rows = new ArrayList<>();
  private final long[] candidates = new long[Workspace.MOST_KEPT];
  private final float[][] group = new float[GROUP][];
  private final float[] ranks = new float[GROUP];
  private float mostSquares;
  private boolean failed;

  /** Hears what became of the work. */
  public interface Observer {
    /** Counts pairs for which the CPU only rescored candidates. */
    void comparedOnDevice(long pairs);

    /** Takes the failure after which the scan stays on the CPU, unless this method throws. */
    void failed(DeviceException failure);
  }

  /**
   * A scan without rows, which is fastest for queries that want k of them.
   *
   * @param metric any but {@code MANHATTAN}, which is no product
   * @param runBytes the most heap for the rows that wait for a comparison
   */
  public DeviceScan(
      Device device, Observer observer, Metric metric, int dimension, int k, long runBytes) {
    if (metric == Metric.MANHATTAN) {
      throw new IllegalArgumentException("a device cannot compute " + metric);
    }
    this.device = device;
    this.observer = observer;
    this.cpu = new StreamingScan(metric, dimension, k, null);
    this.metric = MetricDistance.of(metric);
    this.width = IndexVectors.width(dimension);
    this.k = k;
    long affordable = runBytes / ((long) Float.BYTES * width + ARRAY_OVERHEAD);
    this.room = (int) Math.max(1, Math.min(device.rowRoom(width), affordable));
  }

  @Override
  public float[] prepare(float[] vector) {
    return cpu.prepare(vector);
  }

  @Override
  public void add(float[] row) {
    rows.add(row);
    mostSquares = Math.max(mostSquares, Kernels.best().dot(row, 0, row, 0, width));
  }

  @Override
  public boolean endsWith(float[] row) {
    return !rows.isEmpty() && Arrays.equals(rows.get(rows.size() - 1), row);
  }

  @Override
  public boolean isFull() {
    return rows.size() == room;
  }

  @Override
  public long compare(Queries queries, int[] asking) {
    long pairs = (long) rows.size() * asking.length;
    Comparison comparison = new Comparison(queries, asking);
    if (!failed && pays(asking.length)) {
      try (Workspace workspace = device.borrow(width)) {
        comparison.onDevice(workspace);
      } catch (DeviceException e) {
        failed = true;
        observer.failed(e);
      }
    }
    int[] open = comparison.open();
    observer.comparedOnDevice(pairs - (long) rows.size() * open.length);
    if (open.length > 0) {
      comparison.onCpu(open);
    }
    rows.clear();
    mostSquares = 0;
    return pairs;
  }

  private boolean pays(int queries) {
    return Math.min(rows.size(), queries) >= LEAST_SIDE
        && width <= Workspace.MOST_WIDTH
        && CPU_SECONDS * width * rows.size() * queries > device.speed().callSeconds();
  }

  /** Compares the rows with some queries, which it numbers by their index among those that ask. */
  private final class Comparison implements Queries {
    private final Queries queries;
    private final int[] asking;

    /** For each query, the rank below which all pairs were offered. */
    private final double[] covered;

    /** The place of the first row that the CPU's scan holds. */
    private int first;

    Comparison(Queries queries, int[] asking) {
      this.queries = queries;
      this.asking = asking;
      this.covered = new double[asking.length];
      Arrays.fill(covered, Double.NEGATIVE_INFINITY);
    }

    /** The queries that may want more rows. */
    int[] open() {
      return IntStream.range(0, asking.length).filter(query -> covered[query] < ALL).toArray();
    }

    void onDevice(Workspace workspace) {
      HalfProducts products = new HalfProducts(workspace, cpu.tileMetric(), centre(), mostSquares);
      if (!products.holdsRows()) {
        return;
      }
      rows.forEach(row -> products.addRow(row, 0));
      int kept = 0;
      for (int[] open = open(); open.length > 0 && kept < Workspace.MOST_KEPT; open = open()) {
        kept = Math.min(Workspace.MOST_KEPT, Math.max(GROWTH * kept, k + Math.max(SPARE, k / 2)));
        int batch = products.keep(kept);
        for (int from = 0; from < open.length; from += batch) {
          ask(products, Arrays.copyOfRange(open, from, Math.min(open.length, from + batch)));
        }
      }
    }

    private float[] centre() {
      if (cpu.tileMetric() == Metric.DOT) {
        return new float[width];
      }
      return Centre.median(
          width,
          CENTRE_SAMPLE,
          (i, into) ->
              System.arraycopy(rows.get(i * rows.size() / CENTRE_SAMPLE), 0, into, 0, width));
    }

    private void ask(HalfProducts products, int[] batch) {
      int count = 0;
      for (int query : batch) {
        if (products.addQuery(vector(query), 0, farthestRank(query), rows.size())) {
          batch[count++] = query;
        }
      }
      products.select();
      for (int slot = 0; slot < count; slot++) {
        rescore(products, slot, batch[slot]);
      }
    }

    private void rescore(HalfProducts products, int slot, int query) {
      double reached = products.coveredRank(slot);
      int count = products.candidates(slot, candidates);
      for (int from = 0;
          from < count && products.leastRank(slot, candidates[from]) <= farthestRank(query);
          from += GROUP) {
        int size = Math.min(GROUP, count - from);
        for (int i = 0; i < GROUP; i++) {
          group[i] = rows.get(Candidates.node(candidates[from + Math.min(i, size - 1)]));
        }
        metric.ranks(vector(query), 0, group, GROUP_PLACES, width, ranks);
        for (int i = 0; i < size; i++) {
          float distance = metric.toDistance(ranks[i]);
          if (reached == ALL || cpu.rankInTiles(distance) < reached) {
            offer(query, Candidates.node(candidates[from + i]), distance);
          }
        }
      }
      covered[query] = farthestRank(query) < reached ? ALL : Math.max(covered[query], reached);
    }

    private float farthestRank(int query) {
      return cpu.rankInTiles(farthest(query));
    }

    void onCpu(int[] open) {
      for (int place = 0; place < rows.size(); place++) {
        cpu.add(rows.get(place));
        if (cpu.isFull() || place + 1 == rows.size()) {
          cpu.compare(this, open);
          first = place + 1;
        }
      }
    }

    @Override
    public float[] vector(int query) {
      return queries.vector(asking[query]);
    }

    @Override
    public float farthest(int query) {
      return queries.farthest(asking[query]);
    }

    @Override
    public int prefetch(int query) {
      return queries.prefetch(asking[query]);
    }

    @Override
    public void offer(int query, int place, float distance) {
      boolean repeated = cpu.rankInTiles(distance) < covered[query];
      if (!repeated) {
        queries.offer(asking[query], first + place, distance);
      }
    }
  }
}
