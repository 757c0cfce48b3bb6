package io.vicinal.core.hnsw.build;

import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** Measures whether {@link Sketches} find the exact neighbors of a sample of rows. */
final class SketchCalibration {
  /** A neighbor counts as found if it is among so many nearest rows by sketches. */
  private static final int SHORTLIST = 64;

  /** From this recall on, sketches need no oversampling. Text embeddings reach about 0.96. */
  private static final double GOOD_RECALL = 0.9;

  /** Below this recall, sketches are not used. */
  private static final double LEAST_RECALL = 0.75;

  static final int MOST_OVERSAMPLING = 2;

  /** Rows that a thread sketches at a time. */
  private static final int SHARE = 512;

  private SketchCalibration() {}

  /**
   * How many rows must be rescored for each candidate that is wanted; 0 if sketches miss too many.
   *
   * @param neighbors for each row of the sample, equally many of its nearest among {@code rows}
   */
  static int oversampling(
      IndexVectors vectors,
      int[] sample,
      int[] neighbors,
      int[] rows,
      float[] centre,
      SharedWork work,
      IntConsumer before) {
    double recall = recall(neighbors, scan(vectors, sample, rows, centre, work, before));
    if (recall < LEAST_RECALL) {
      return 0;
    }
    return recall < GOOD_RECALL ? MOST_OVERSAMPLING : 1;
  }

  /** Scans the sketches of some rows for each row of a sample. */
  private static SketchScan[] scan(
      IndexVectors vectors,
      int[] sample,
      int[] rows,
      float[] centre,
      SharedWork work,
      IntConsumer before) {
    Sketches queries = Sketches.of(sample, 0, sample.length, new Sketcher(vectors, centre));
    SketchScan[] scans = new SketchScan[sample.length];
    Arrays.setAll(scans, i -> new SketchScan(queries.sketch(i), SHORTLIST));
    work.eachWith(
        (rows.length + SHARE - 1) / SHARE,
        () -> {
          Sketcher sketcher = new Sketcher(vectors, centre);
          return part -> {
            before.accept(sample[0]);
            int end = Math.min(rows.length, (part + 1) * SHARE);
            Sketches list = Sketches.of(rows, part * SHARE, end, sketcher);
            for (SketchScan scan : scans) {
              synchronized (scan) {
                scan.compare(list, list.size());
              }
            }
          };
        });
    return scans;
  }

  /** The share of the sample's neighbors that its scans have found. */
  private static double recall(int[] neighbors, SketchScan[] scans) {
    int found = 0;
    for (int i = 0; i < neighbors.length; i++) {
      for (int row : scans[i * scans.length / neighbors.length].rows()) {
        found += row == neighbors[i] ? 1 : 0;
      }
    }
    return found / (double) neighbors.length;
  }
}
