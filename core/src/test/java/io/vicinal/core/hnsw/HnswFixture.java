package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.calibration.ForeignRecall;
import io.vicinal.core.hnsw.calibration.RecallCalibration;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.graph.HnswGraphFile;
import io.vicinal.core.hnsw.graph.HnswVerifier;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.io.BlockFiles;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.Residency;
import io.vicinal.core.quantization.CodesFile;
import io.vicinal.core.quantization.CodesVerifier;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.VectorSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Builds, opens and checks small indexes. */
public final class HnswFixture {
  static final long SEED = 20_240_611;
  static final HnswParameters PARAMETERS = HnswParameters.of(16, 100, 100);

  private HnswFixture() {}

  /** The length of the longest way from a node up to the root of the parent tree. */
  public static int treeDepth(HnswIndex index) {
    int depth = 0;
    for (int node = 0; node < index.size(); node++) {
      int length = 0;
      for (int at = node; at != IntTable.NONE; at = index.graph().parent(at)) {
        length++;
      }
      depth = Math.max(depth, length);
    }
    return depth;
  }

  public static HnswIndex indexOf(Metric metric, float[]... base) {
    return indexOf(PARAMETERS, metric, base);
  }

  public static HnswIndex indexOf(HnswParameters parameters, Metric metric, float[]... base) {
    return builderOf(parameters, metric, base).index();
  }

  public static HnswBuilder builderOf(HnswParameters parameters, Metric metric, float[]... base) {
    HnswBuilder builder = HnswBuilder.create(metric, base[0].length, parameters, SEED, 0);
    for (float[] vector : base) {
      builder.add(vector);
    }
    return builder;
  }

  public static void assertSound(HnswIndex index) {
    assertThat(HnswVerifier.faults(index.graph(), index.size())).isEmpty();
  }

  /** The share of the true neighbours found; by distance, because ties are real. */
  public static double recall(IndexResult found, IndexResult truth) {
    float last = truth.distance(truth.size() - 1);
    int hits = 0;
    for (int i = 0; i < Math.min(found.size(), truth.size()); i++) {
      if (found.distance(i) <= last + 1e-5f * Math.abs(last)) {
        hits++;
      }
    }
    return hits / (double) truth.size();
  }

  /** Opens the index whose files in a directory begin with {@code v}. */
  public static HnswIndex open(
      StorageDirectory directory, UUID owner, VectorField field, float[][] rows) {

    IndexInput input =
        new IndexInput(
            owner,
            "v",
            Set.copyOf(directory.list()),
            name -> BlockFiles.open(directory, name),
            Optional.empty());
    Residency residency = field.storage() == Storage.MAPPED ? Residency.INDEX : Residency.ALL;
    return new HnswFormat()
        .open(new DenseColumn(field, rows.length, VectorSource.of(rows)), input, residency);
  }

  public static void writeGraph(
      HnswIndex index, StorageDirectory directory, String file, UUID owner) {
    HnswGraphFile.write(index.graph(), index.vectors(), directory, file, owner);
  }

  static void writeCodes(HnswIndex index, StorageDirectory directory, String file, UUID owner) {
    CodesFile.write(Objects.requireNonNull(index.codes()), index.vectors(), directory, file, owner);
  }

  static List<String> codeFaults(HnswIndex index, int sample) {
    return CodesVerifier.faults(Objects.requireNonNull(index.codes()), index.vectors(), sample);
  }

  public static HnswIndex indexOn(IndexVectors vectors, HnswGraph graph) {
    return new HnswIndex(vectors, graph);
  }

  /** Quantizes an index even if it is too small to gain from that. */
  public static void quantize(HnswIndex index, Quantization wanted) {
    index.quantize("v", wanted);
  }

  public static void readCalibration(HnswIndex index, RecallCalibration calibration) {
    index.readCalibration(calibration);
  }

  /** Keeps the rest of the calibration. */
  public static void replaceForeignTrials(HnswIndex index, ForeignRecall foreign) {
    RecallCalibration known = index.calibration();
    index.readCalibration(
        new RecallCalibration(known.rows(), known.profile(), known.recall(), foreign));
  }
}
