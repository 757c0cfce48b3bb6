package io.vicinal.core.hnsw.build;

import io.vicinal.core.exact.PairScan;
import io.vicinal.core.exact.Panels;
import io.vicinal.core.exact.Reservoirs;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Divides rows into cells for a {@link BulkLinker}. A node lies in the cell of its nearest
 * centroid, and a new row <em>probes</em> several cells for neighbors. The number of probes is
 * measured on a sample, because it differs tenfold between data sets. One thread at a time.
 */
final class Partition {
  /** Rows of an average cell at least: the tiles of fewer are mostly empty. */
  private static final int LEAST_CELL = 128;

  /** The probes are calibrated between these limits. Fashion-MNIST needs 6, and SIFT 36. */
  private static final int LEAST_PROBES = 6;

  static final int MOST_PROBES = 64;

  /** A probe by sketches costs a fraction of one by vectors. */
  static final int MOST_SKETCHED_PROBES = 160;

  /** Rows whose neighbours are looked up exactly, and how many of them. */
  private static final int SAMPLE = 128;

  private static final int NEIGHBORS = 10;

  private static final int LEAST_SKETCHED_DIMENSION = 128;

  /** Sketches save nothing if so few probes find that share of the neighbors. */
  private static final int FEW_PROBES = 8;

  private static final double FOUND_BY_FEW = 0.93;

  /** Floats of the vectors that are packed at a time. */
  static final int SLAB_FLOATS = 1 << 18;

  private final Centroids centroids;
  private final int trainedOn;
  private final int oversampling;

  /** The share of the sample's neighbours that lie in the nearest cell, the nearest two, … */
  private final double[] recalls;

  /** The nodes of each cell, in the order in which they were put; no lists without sketches. */
  private final Sketches[] sketches;

  private int[] cells = {};

  private Partition(Centroids centroids, int trainedOn, double[] recalls, int oversampling) {
    this.oversampling = oversampling;
    this.centroids = centroids;
    this.trainedOn = trainedOn;
    this.recalls = recalls;
    this.sketches = new Sketches[oversampling > 0 ? centroids.count() : 0];
    Arrays.setAll(sketches, cell -> new Sketches());
  }

  /**
   * A partition in which no row has a cell yet.
   *
   * @param rows that it is for, in random order; no two of them are equal
   * @param added those of them that will probe, in random order
   */
  static Partition train(
      IndexVectors vectors, int[] rows, int[] added, SharedWork work, IntConsumer before) {
    Centroids centroids = Centroids.train(vectors, rows, cells(rows.length), work, before);
    // Few rows say nothing of later runs. The last of all rows are those that no centroid is of.
    int[] sample =
        added.length >= SAMPLE
            ? Arrays.copyOf(added, SAMPLE)
            : Arrays.copyOfRange(rows, Math.max(0, rows.length - SAMPLE), rows.length);
    // On average a row finds half of the others in the graph.
    int[] half = Arrays.copyOf(rows, rows.length / 2);
    Arrays.sort(half);
    int[] neighbors = neighbors(vectors, sample, half, centroids.of(0), work, before);
    int most = Math.min(MOST_SKETCHED_PROBES, centroids.count());
    int[] probed = centroids.nearest(sample, most, work, before);
    int[] homes = centroids.nearest(neighbors, 1, work, before);
    double[] recalls = new double[most];
    for (int i = 0; i < homes.length; i++) {
      boolean found = false;
      for (int probe = 0; probe < most && homes[i] != IntTable.NONE; probe++) {
        found |= probed[i / NEIGHBORS * most + probe] == homes[i];
        recalls[probe] += found ? 1.0 / homes.length : 0;
      }
    }
    int oversampling =
        maySketch(vectors.dimension()) && recalls[Math.min(FEW_PROBES, most) - 1] < FOUND_BY_FEW
            ? SketchCalibration.oversampling(
                vectors, sample, neighbors, half, centroids.centre(), work, before)
            : 0;
    int allowed = oversampling > 0 ? most : Math.min(most, MOST_PROBES);
    return new Partition(centroids, rows.length, Arrays.copyOf(recalls, allowed), oversampling);
  }

  /** Whether vectors of a dimension take much longer to compare than their sketches. */
  static boolean maySketch(int dimension) {
    return dimension >= LEAST_SKETCHED_DIMENSION;
  }

  /** As many as make finding a row's cells cost about half as much as scanning them. */
  static int cells(int rows) {
    return Math.max(1, Math.min(rows / LEAST_CELL, (int) (2 * Math.sqrt(rows))));
  }

  /** How many vectors are packed at a time. */
  static int slab(IndexVectors vectors) {
    int lanes = vectors.metric().tiles().panelQueries();
    return Math.max(1, SLAB_FLOATS / vectors.width() / lanes) * lanes;
  }

  /** The nearest others of each row of a sample; the row itself in place of missing ones. */
  private static int[] neighbors(
      IndexVectors vectors,
      int[] sample,
      int[] rows,
      float[] centre,
      SharedWork work,
      IntConsumer before) {
    Reservoirs nearest = PairScan.reservoirs(vectors, sample.length, NEIGHBORS + 1);
    int[] slots = IntStream.range(0, sample.length).toArray();
    int slab = slab(vectors);
    work.eachWith(
        (rows.length + slab - 1) / slab,
        () -> {
          PairScan scan = new PairScan(vectors);
          Panels panels = new Panels(vectors);
          return part -> {
            before.accept(sample[0]);
            int end = Math.min(rows.length, (part + 1) * slab);
            panels.fill(vectors::locate, rows, part * slab, end, centre);
            scan.compare(panels, slots, 0, slots.length, i -> sample[i], i -> slab, nearest);
          };
        });
    return Arrays.stream(slots)
        .flatMap(slot ->
            IntStream.concat(
                    IntStream.range(0, nearest.sort(slot))
                        .map(i -> nearest.node(slot, i))
                        .filter(row -> row != sample[slot]),
                    IntStream.generate(() -> sample[slot]))
                .limit(NEIGHBORS))
        .toArray();
  }

  Centroids centroids() {
    return centroids;
  }

  /** How many rows there were when it was trained. */
  int trainedOn() {
    return trainedOn;
  }

  /** How many probes find a share of a row's neighbours; the most where none do. */
  int probes(double recall) {
    int probes = Math.min(LEAST_PROBES, recalls.length);
    while (probes < recalls.length && recall(probes) < recall) {
      probes++;
    }
    return probes;
  }

  int mostProbes() {
    return recalls.length;
  }

  /** The share of a row's neighbours that so many probes find. */
  double recall(int probes) {
    return recalls[probes - 1];
  }

  /** The cell of a node; {@link IntTable#NONE} if it was put into none. */
  int cell(int row) {
    return row < cells.length ? cells[row] : IntTable.NONE;
  }

  void put(int row, int cell) {
    int had = cells.length;
    if (row >= had) {
      cells = Arrays.copyOf(cells, row + row / 4 + 1);
      Arrays.fill(cells, had, cells.length, IntTable.NONE);
    }
    cells[row] = cell;
    if (isSketched() && cell != IntTable.NONE) {
      sketches[cell].add(row);
    }
  }

  /** Whether neighbors are spread over many cells, and sketches find them. */
  boolean isSketched() {
    return oversampling > 0;
  }

  /** How many of the nearest rows by sketches are rescored for each candidate that is wanted. */
  int oversampling() {
    return oversampling;
  }

  /** The nodes of a cell, if the partition {@linkplain #isSketched is sketched}. */
  Sketches sketches(int cell) {
    return sketches[cell];
  }
}
