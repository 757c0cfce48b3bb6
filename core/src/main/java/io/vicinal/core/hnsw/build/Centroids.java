package io.vicinal.core.hnsw.build;

import io.vicinal.core.exact.Centre;
import io.vicinal.core.exact.PairScan;
import io.vicinal.core.exact.Panels;
import io.vicinal.core.exact.Reservoirs;
import io.vicinal.core.kmeans.Lloyd;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Holds the centroids of a {@link Partition}, and finds those nearest to rows. Immutable. */
final class Centroids {
  /** Rows of the sample for each centroid. */
  private static final int SAMPLED = 16;

  private static final int ITERATIONS = 2;

  /** Rows that a thread takes at a time. */
  private static final int SHARE = 256;

  private final IndexVectors vectors;
  private final float[][] centroids;
  private final float[] centre;
  private final Panels panels;

  Centroids(IndexVectors vectors, float[][] centroids, float[] centre) {
    this.vectors = vectors;
    this.centroids = centroids;
    this.centre = centre;
    int[] cells = IntStream.range(0, centroids.length).toArray();
    this.panels =
        new Panels(vectors)
            .fill((cell, place) -> place.set(centroids[cell], 0), cells, 0, cells.length, centre);
  }

  /**
   * Trains centroids by k-means on a sample.
   *
   * @param shuffled rows in random order, at least as many as centroids are wanted
   * @param before called with a row before work for it and some others
   */
  static Centroids train(
      IndexVectors vectors, int[] shuffled, int count, SharedWork work, IntConsumer before) {
    int[] sample = Arrays.copyOf(shuffled, Math.min(shuffled.length, SAMPLED * count));
    float[] centre =
        Centre.of(
            PairScan.bounds(vectors),
            vectors.dimension(),
            sample.length,
            (i, into) -> vectors.copy(sample[i], into));
    float[][] first = new float[count][vectors.width()];
    for (int cell = 0; cell < count; cell++) {
      vectors.copy(sample[cell], first[cell]);
    }
    Lloyd training = new CellTraining(vectors, sample, centre, work, before);
    return new Centroids(vectors, training.run(first, ITERATIONS), centre);
  }

  /** The padded centre of all rows; not to be changed. */
  float[] centre() {
    return centre;
  }

  int count() {
    return centroids.length;
  }

  /** The padded centroid of a cell; not to be changed. */
  float[] of(int cell) {
    return centroids[cell];
  }

  /**
   * The {@code k} nearest cells of each row, nearest first; {@link IntTable#NONE} in place of those
   * whose distance overflows.
   */
  int[] nearest(int[] rows, int k, SharedWork work, IntConsumer before) {
    int[] cells = new int[Math.multiplyExact(rows.length, k)];
    int[] slots = IntStream.range(0, SHARE).toArray();
    work.eachWith(
        (rows.length + SHARE - 1) / SHARE,
        () -> {
          PairScan scan = new PairScan(vectors);
          Reservoirs nearest = PairScan.reservoirs(vectors, SHARE, k);
          return share -> {
            int first = share * SHARE;
            int count = Math.min(SHARE, rows.length - first);
            before.accept(rows[first]);
            nearest.clear();
            scan.compare(panels, slots, 0, count, i -> rows[first + i], i -> count(), nearest);
            for (int slot = 0; slot < count; slot++) {
              int found = nearest.sort(slot);
              for (int i = 0; i < k; i++) {
                cells[(first + slot) * k + i] = i < found ? nearest.node(slot, i) : IntTable.NONE;
              }
            }
          };
        });
    return cells;
  }
}
