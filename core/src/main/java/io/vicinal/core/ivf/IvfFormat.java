package io.vicinal.core.ivf;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.FieldStatistics;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.VectorField;
import io.vicinal.core.index.BuildMemory;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.IndexFault;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexBuilder;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.index.VerifyOptions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.memory.Residency;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.MappedVectors;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Stores an {@link IvfIndex} in a segment, with its recall calibration. See docs/format/ivf.md. */
public final class IvfFormat implements VectorIndexFormat {
  private static final String LISTS = "ivf";
  private static final String VECTORS = "vectors";

  private final VectorIndexFormat growing;
  private final int bufferBytes;

  /** A format that searches a growing segment as another does, which builds nothing for it. */
  public IvfFormat(VectorIndexFormat growing) {
    this(growing, IvfWriter.MOST_BUFFER_BYTES);
  }

  IvfFormat(VectorIndexFormat growing, int bufferBytes) {
    this.growing = growing;
    this.bufferBytes = bufferBytes;
  }

  @Override
  public String name() {
    return "ivf";
  }

  @Override
  public List<String> requiredExtensions() {
    return List.of(LISTS);
  }

  @Override
  public boolean staysOnDisk() {
    return true;
  }

  @Override
  public VectorIndexBuilder builder(VectorField field, long seed) {
    return new Builder(growing.builder(field, seed));
  }

  @Override
  public VectorIndex write(DenseColumn column, BuildOptions options, IndexOutput output) {
    new IvfWriter(column, options, bufferBytes).write(output, LISTS);
    IndexInput input = output.written();
    IvfFile file = IvfFile.open(input.file(LISTS), input.owner(), column);
    IndexVectors vectors =
        MappedVectors.withoutHeap(
            file.space().metric(), column.field().dimension(), column.size(), column.vectors());
    IvfRecall curves = IvfRecall.NONE;
    if (column.size() >= IvfIndex.LEAST_ROWS) {
      curves = IvfCalibration.run(file, vectors, options);
      ObjectNode json = JsonNodeFactory.instance.objectNode().put(VECTORS, column.size());
      curves.writeTo(json);
      output.metadata(json);
    }
    return new IvfIndex(file, column.vectors(), vectors, curves);
  }

  @Override
  public long mergeBytes(VectorField field, int vectors, BuildMemory memory) {
    return IvfWriter.memoryBytes(field.dimension(), vectors) + fixedBytes(field, vectors);
  }

  @Override
  public long fixedBytes(VectorField field, int vectors) {
    int bits = CodeSpace.bits(field.dimension());
    return ListTable.memoryBytes(ListTraining.lists(vectors, bits), bits)
        + CellTable.memoryBytes(CellDivision.cells(vectors, bits), bits);
  }

  @Override
  public FieldStatistics storedStatistics(
      VectorField field, int rows, Optional<StoredJson> metadata) {
    int vectors = metadata.map(json -> json.integer(VECTORS)).orElse(rows);
    return IvfIndex.statistics(
        IndexMemory.NONE, curves(metadata, field), vectors, IndexEffort.of(field).asked());
  }

  @Override
  public VectorIndex open(DenseColumn column, IndexInput input, Residency residency) {
    return new IvfIndex(
        IvfFile.open(input.file(LISTS), input.owner(), column),
        column.vectors(),
        column.load(Residency.NONE),
        curves(input.metadata(), column.field()));
  }

  private static IvfRecall curves(Optional<StoredJson> metadata, VectorField field) {
    try {
      return metadata.map(IvfRecall::read).orElse(IvfRecall.NONE);
    } catch (IllegalArgumentException e) {
      throw metadata
          .orElseThrow()
          .damaged(
              "a recall calibration of '" + field.name() + "'", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Each row must have a slot of its own, and the codes of a sample must be those of its vectors.
   */
  @Override
  public List<IndexFault> verify(DenseColumn column, IndexInput input, VerifyOptions options) {
    IvfFile file = IvfFile.open(input.file(LISTS), input.owner(), column);
    int lost =
        (int)
            IntStream.range(0, column.size())
                .filter(row -> !isListed(file, row, column.size()))
                .count();
    if (lost > 0) {
      return List.of(new IndexFault(input.name(LISTS), lost + " rows are in no list", lost));
    }
    ListTable table = file.table();
    if (!IntStream.range(0, table.lists())
        .allMatch(list -> table.hasItsLength(list, file.space().bits()))) {
      return List.of(
          new IndexFault(input.name(LISTS), "a centroid has another length than is stored"));
    }
    return IndexVectors.sample(options.sample(), column.size())
        .filter(ordinal -> !hasItsCode(file, column, ordinal))
        .limit(1)
        .mapToObj(ordinal ->
            new IndexFault(
                input.name(LISTS), "the code of row " + ordinal + " is not that of its vector"))
        .toList();
  }

  private static boolean isListed(IvfFile file, int ordinal, int rows) {
    int slot = file.slot(ordinal);
    return slot >= 0
        && slot < rows
        && RowCode.ordinal(code(file, slot), file.codeLongs()) == ordinal;
  }

  private static long[] code(IvfFile file, int slot) {
    long[] code = new long[file.codeLongs()];
    file.readCodes(slot, 1, code, 0);
    return code;
  }

  private static boolean hasItsCode(IvfFile file, DenseColumn column, int ordinal) {
    CodeSpace space = file.space();
    int slot = file.slot(ordinal);
    long[] expected = new long[file.codeLongs()];
    float[] centroid =
        file.table().centroid(file.cells().listOf(file.cells().cellOf(slot)), space.bits());
    RowCode.encode(ordinal, space.read(column.vectors(), ordinal), centroid, expected);
    return Arrays.equals(code(file, slot), expected);
  }

  /** Leaves a growing segment to another builder, and makes the lists when it is sealed. */
  private final class Builder implements VectorIndexBuilder {
    private final VectorIndexBuilder scanned;

    Builder(VectorIndexBuilder scanned) {
      this.scanned = scanned;
    }

    @Override
    public VectorIndex index() {
      return scanned.index();
    }

    @Override
    public void append(VectorSource source, int count) {
      scanned.append(source, count);
    }

    @Override
    public void indexTail(int vectors, SharedWork work, Runnable beforeRow) {
      scanned.indexTail(vectors, work, beforeRow);
    }

    @Override
    public VectorIndexBuilder restart() {
      return new Builder(scanned.restart());
    }

    @Override
    public long memoryBytes() {
      return scanned.memoryBytes();
    }

    @Override
    public long runBytes(int vectors, int threads) {
      return scanned.runBytes(vectors, threads);
    }

    @Override
    public VectorIndex write(DenseColumn column, BuildOptions options, IndexOutput output) {
      return IvfFormat.this.write(column, options, output);
    }
  }
}
