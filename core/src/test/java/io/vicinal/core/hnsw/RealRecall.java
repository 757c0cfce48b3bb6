package io.vicinal.core.hnsw;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.VectorSource;
import io.vicinal.testkit.SharedData;
import java.io.IOException;
import java.nio.file.Path;

/** Recall at ten on real vectors against the neighbours that the data set states. */
final class RealRecall {
  private static final long SEED = 3;

  private RealRecall() {}

  /**
   * The recall of an index with 100 candidates.
   *
   * @param extension of the files of vectors
   * @param truth how the file of neighbours is named after the metric
   */
  static double of(String set, Metric metric, String extension, String truth) throws IOException {
    Path folder = SharedData.require("ann/" + set);
    float[][] base = TexmexFile.vectors(folder.resolve("base." + extension));
    float[][] queries = TexmexFile.vectors(folder.resolve("query." + extension));
    int[][] neighbors = TexmexFile.rows(folder.resolve("gt_" + truth + "_k100.ivecs"));

    HnswBuilder builder =
        HnswBuilder.create(
            metric, base[0].length, HnswParameters.of(16, 60, 64), SEED, base.length);
    HnswIndex index = builder.index();
    builder.addAll(VectorSource.of(base), base.length, Runnable::run, 1);
    HnswFixture.assertSound(index);
    double recall = 0;
    for (int i = 0; i < queries.length; i++) {
      IndexResult found = index.search(queries[i], 10, 100, null, SearchPlan.GRAPH_WALK);
      recall += recall(found, queries[i], base[neighbors[i][9]], metric) / queries.length;
    }
    return recall;
  }

  /** A hit is as near as the tenth true neighbour: uint8 data has ties. */
  private static double recall(IndexResult found, float[] query, float[] tenth, Metric metric) {
    double last = ClusteredVectors.distance(metric, query, tenth);
    int hits = 0;
    for (int i = 0; i < found.size(); i++) {
      if (found.distance(i) <= last + 1e-5 * Math.abs(last)) {
        hits++;
      }
    }
    return hits / 10.0;
  }
}
