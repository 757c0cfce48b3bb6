package io.vicinal.core.hnsw;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.calibration.CalibrationJson;
import io.vicinal.core.hnsw.calibration.RecallCalibration;
import io.vicinal.core.hnsw.calibration.RecallCalibrator;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.graph.HnswGraphFile;
import io.vicinal.core.hnsw.graph.HnswVerifier;
import io.vicinal.core.hnsw.merge.GraphPart;
import io.vicinal.core.index.BuildMemory;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.IndexFault;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexBuilder;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.index.VerifyOptions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.memory.Residency;
import io.vicinal.core.quantization.CodesFile;
import io.vicinal.core.quantization.CodesVerifier;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.TablePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.IntUnaryOperator;

/**
 * Stores an {@link HnswIndex} in a segment: its graph, its quantized vectors where they pay, and
 * its recall calibration. See docs/format/hnsw.md and codes.md.
 */
public final class HnswFormat implements VectorIndexFormat {
  private static final String GRAPH = "hnsw";
  private static final String CODES = "codes";
  private static final String VECTORS = "vectors";
  private static final String DUPLICATES = "duplicates";
  private static final long SEED = 1;
  private static final Quantization NO_CODES = Quantization.of(Quantization.Scheme.NONE);

  @Override
  public String name() {
    return "hnsw";
  }

  @Override
  public List<String> requiredExtensions() {
    return List.of(GRAPH);
  }

  @Override
  public List<String> optionalExtensions() {
    return List.of(CODES);
  }

  @Override
  public VectorIndexBuilder builder(VectorField field, long seed) {
    return HnswBuilder.create(field, seed, 0);
  }

  @Override
  public VectorIndex write(DenseColumn column, BuildOptions options, IndexOutput output) {
    HnswBuilder builder = HnswBuilder.create(column.field(), SEED, column.size());
    builder.addAll(
        column.vectors(), column.size(), options.work(), row -> options.beforeRow().run());
    return store(builder.index(), column, options, output);
  }

  /** Keeps the largest graph, unless a part with vectors has none. */
  @Override
  public VectorIndex merge(
      List<IndexPart<VectorIndex>> parts,
      DenseColumn column,
      BuildOptions options,
      IndexOutput output) {
    List<IndexPart<HnswIndex>> graphs = new ArrayList<>();
    for (IndexPart<VectorIndex> part : parts) {
      if (part.index() instanceof HnswIndex graph) {
        graphs.add(new IndexPart<>(graph, part.isLive()));
      } else if (part.index().size() > 0) {
        return write(column, options, output);
      }
    }
    VectorField field = merged(column.field(), options.memory());
    HnswIndex merged = HnswMerge.merge(field, graphs, column.vectors(), options);
    return store(merged, column, options, output);
  }

  @Override
  public VectorIndex extend(
      VectorIndex former,
      IntUnaryOperator ordinals,
      DenseColumn column,
      BuildOptions options,
      IndexOutput output) {
    List<GraphPart> parts =
        former instanceof HnswIndex index
            ? List.of(GraphPart.renumbered(index.graph(), ordinals))
            : List.of();
    VectorField field = merged(column.field(), options.memory());
    HnswIndex extended = HnswMerge.merge(field, parts, column.size(), column.vectors(), options);
    return store(extended, column, options, output);
  }

  /** A merge keeps no graph of inner products. */
  @Override
  public boolean canExtend(VectorField field) {
    return field.metric() != Metric.DOT;
  }

  @Override
  public long mergeBytes(VectorField field, int vectors, BuildMemory memory) {
    return HnswMerge.memoryNeeded(merged(field, memory), vectors);
  }

  /** The field whose storage and quantization have {@link HnswMerge} keep to so much memory. */
  private static VectorField merged(VectorField stored, BuildMemory memory) {
    // An earlier version of the schema may still name another index.
    VectorField field = stored.with(IndexType.HNSW);
    return switch (memory) {
      case COPIES -> field.with(Storage.MEMORY);
      case MAPPED -> field.with(Storage.MAPPED);
      case FRUGAL -> field.with(NO_CODES).with(Storage.MAPPED);
    };
  }

  /** Quantizes, calibrates and writes an index. The one returned has no room for more rows. */
  static HnswIndex store(
      HnswIndex index, DenseColumn column, BuildOptions options, IndexOutput output) {
    index.requireLinked();
    output.write(
        GRAPH,
        (directory, name, owner) ->
            HnswGraphFile.write(index.graph(), index.vectors(), directory, name, owner));
    if (options.memory() != BuildMemory.FRUGAL) {
      index.quantize(column.field(), options);
    }
    index.calibrate(column.size(), options);
    if (!index.calibration().recall().isEmpty()) {
      output.metadata(
          CalibrationJson.write(index.calibration())
              .put(VECTORS, column.size())
              .put(DUPLICATES, index.graph().hasCopies()));
    }
    QuantizedVectors codes = index.codes();
    if (codes != null) {
      output.write(
          CODES,
          (directory, name, owner) ->
              CodesFile.write(codes, index.vectors(), directory, name, owner));
    }
    return column.field().storage() == Storage.MAPPED || index.isMapped()
        ? index.mapped(column.vectors(), options.work())
        : index.trimmed();
  }

  @Override
  public FieldStatistics storedStatistics(
      VectorField field, int rows, Optional<StoredJson> metadata) {
    if (metadata.isEmpty()) {
      return FieldStatistics.NONE;
    }
    RecallCalibration known =
        CalibrationJson.read(metadata.get(), field, (int) metadata.get().numberOr(VECTORS, rows));
    OptionalDouble recall =
        RecallCalibrator.recall(
            known, field.metric(), IndexEffort.of(field), HnswIndex.STATISTICS_K);
    return recall.isEmpty()
        ? FieldStatistics.NONE
        : new FieldStatistics(IndexMemory.NONE, known.rows(), recall.getAsDouble());
  }

  @Override
  public HnswIndex open(DenseColumn column, IndexInput input, Residency residency) {
    return read(column.load(residency), column, input, tables(residency));
  }

  @Override
  public VectorIndex reopen(
      VectorIndex present, DenseColumn column, IndexInput input, Residency residency) {
    HnswIndex index = (HnswIndex) present;
    if (residency == Residency.INDEX && !index.isMapped()) {
      return index.mapped(column.vectors());
    }
    // Mapped vectors are kept: under cosine, to map them reads them all.
    return residency != Residency.ALL && index.isMapped()
        ? read(index.vectors(), column, input, tables(residency))
        : open(column, input, residency);
  }

  private static HnswIndex read(
      IndexVectors vectors, DenseColumn column, IndexInput input, TablePlace place) {
    HnswGraph graph = HnswGraphFile.read(input.file(GRAPH), input.owner(), vectors, place);
    if (!input.file(GRAPH).wasReadWhole()
        && input.metadata().filter(HnswFormat::excludesDuplicates).isPresent()) {
      graph.excludeCopies();
    }
    HnswIndex index = new HnswIndex(vectors, graph);
    if (input.has(CODES)) {
      index.readCodes(input.file(CODES), input.owner(), column.field().quantization(), place);
    }
    input
        .metadata()
        .ifPresent(json ->
            index.readCalibration(CalibrationJson.read(json, column.field(), column.size())));
    return index;
  }

  private static boolean excludesDuplicates(StoredJson metadata) {
    return metadata.node().has(DUPLICATES) && !metadata.flag(DUPLICATES);
  }

  private static TablePlace tables(Residency residency) {
    return residency == Residency.NONE ? TablePlace.FILE : TablePlace.HEAP;
  }

  @Override
  public List<IndexFault> verify(DenseColumn column, IndexInput input, VerifyOptions options) {
    HnswIndex index = open(column, input, Residency.NONE);
    List<IndexFault> faults = new ArrayList<>();
    String graph = input.name(GRAPH);
    if (index.graph().hasCopies()
        && input.metadata().filter(HnswFormat::excludesDuplicates).isPresent()) {
      faults.add(new IndexFault(graph, "it has duplicate vectors, and its metadata says not"));
    }
    HnswVerifier.faults(index.graph(), index.size())
        .forEach(fault -> faults.add(new IndexFault(graph, fault)));
    int lost = HnswVerifier.unreachable(index.graph(), index.size(), options.mustFind());
    if (lost > 0) {
      faults.add(new IndexFault(graph, lost + " live rows cannot be reached", lost));
    }
    QuantizedVectors codes = index.codes();
    if (codes != null) {
      CodesVerifier.faults(codes, index.vectors(), options.sample())
          .forEach(fault -> faults.add(new IndexFault(input.name(CODES), fault)));
    }
    return faults;
  }
}
