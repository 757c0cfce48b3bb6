package io.vicinal.core.segment;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexFormat;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.BlockCache;
import io.vicinal.core.memory.Residency;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVectors;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.RowsFile;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.text.TextColumn;
import io.vicinal.core.text.TextIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Writes sealed segments: the rows, their indexes, and last the descriptor that says what the
 * others are. A segment counts once a manifest names it; until then its directory is an orphan.
 *
 * <p>Each file is read back once after it is written. That pass verifies the file and yields the
 * block checksums that version 2 stores.
 */
public final class SegmentWriter {
  private final StorageDirectory parent;
  private final SchemaVersion version;
  private final CollectionSchema schema;
  private final BufferAllocator allocator;
  private final BuildOptions options;
  private final SegmentVersions segmentVersions;
  private final BlockCache cache;

  /** Writes the index of a vector field, which may have been built before or be merged. */
  @FunctionalInterface
  public interface VectorIndexWriter {
    /** Builds each index from its column. */
    VectorIndexWriter BUILD =
        (column, options, output) -> IndexFormats.of(column.field()).write(column, options, output);

    /** As {@link IndexFormat#write}, in any format of {@link IndexFormats}. */
    VectorIndex write(DenseColumn column, BuildOptions options, IndexOutput output);
  }

  /**
   * Says which text indexes a segment gets.
   *
   * @param indexes their columns and analyzers
   * @param parts has the indexes to merge into one of them; if none, its column is analyzed
   */
  public record Texts(
      List<TextIndexes.Key> indexes, Function<TextIndexes.Key, List<IndexPart<TextIndex>>> parts) {
    /** Builds each index from its column. */
    public static Texts built(List<TextIndexes.Key> indexes) {
      return new Texts(indexes, key -> List.of());
    }
  }

  /**
   * A writer of segments in one version of the schema, below a directory.
   *
   * @param cache through which they are read afterwards
   */
  public SegmentWriter(
      StorageDirectory parent,
      SchemaVersion version,
      BufferAllocator allocator,
      BuildOptions options,
      SegmentVersions segmentVersions,
      BlockCache cache) {
    this.parent = parent;
    this.version = version;
    this.schema = version.schema();
    this.allocator = allocator;
    this.options = options;
    this.segmentVersions = segmentVersions;
    this.cache = cache;
  }

  /** The same writer below another directory. */
  public SegmentWriter in(StorageDirectory other) {
    return new SegmentWriter(other, version, allocator, options, segmentVersions, cache);
  }

  /**
   * Writes a segment, durably, and opens it.
   *
   * @param id the number of the segment; what an interrupted attempt left under it is deleted
   * @param rowGroups the rows, in the columns of {@link SegmentSchema}
   * @param exists which rows get a key: those that were not deleted before
   * @param texts none unless {@link SegmentVersions} allows version 2, which a text index needs
   */
  public SealedSegment write(
      long id,
      Iterable<RowGroup> rowGroups,
      IntPredicate exists,
      VectorIndexWriter indexes,
      Texts texts) {
    String name = SegmentDescriptor.directory(id);
    parent.deleteSubdirectory(name);
    StorageDirectory directory = parent.subdirectory(name);
    try {
      return writeFiles(directory, id, rowGroups, exists, indexes, texts);
    } catch (RuntimeException | Error e) {
      // Also for want of memory: the disk may be full of attempts soon.
      deleteAfter(e, name);
      throw e;
    }
  }

  /** Frees the space at once, if the disk lets us: the next opening would do it. */
  private void deleteAfter(Throwable failure, String directory) {
    AfterFailure.cleanUp(failure, () -> parent.deleteSubdirectory(directory));
  }

  private SealedSegment writeFiles(
      StorageDirectory directory,
      long id,
      Iterable<RowGroup> rowGroups,
      IntPredicate exists,
      VectorIndexWriter indexes,
      Texts texts) {
    Outputs outputs =
        new Outputs(
            directory,
            id,
            RowsFile.write(directory, SegmentSchema.of(schema), rowGroups, allocator));
    Map<String, VectorIndex> onHeap;
    SegmentDescriptor descriptor;
    Rows rows = outputs.openRows();
    try {
      onHeap = writeIndexes(rows, indexes, outputs);
      texts.indexes().forEach(key -> writeText(rows, key, texts.parts().apply(key), outputs));
      KeyColumn ids = new KeyColumn(schema.idType(), rows, exists);
      int keys = IndexFormats.KEYS.write(ids, options, outputs.keys).size();
      descriptor = outputs.describe(rows.count(), keys, SequenceRange.of(rows));
      // Only version 2 can say that a field has a text index, or vectors without an index.
      if (segmentVersions.needsVersion2(descriptor, version)
          || !texts.indexes().isEmpty()
          || outputs.hasUnindexedVectors) {
        SegmentFiles files = new SegmentFiles(directory, descriptor, version);
        descriptor = Version2Files.write(files, rows, outputs.blockChecksums(), options);
      }
    } finally {
      outputs.close();
      rows.release();
    }
    descriptor.write(directory);
    directory.sync();
    return SealedSegment.open(
        new SegmentFiles(directory, descriptor, version),
        FileChecksum.of(directory, SegmentDescriptor.FILE),
        allocator,
        cache,
        index -> place(index, onHeap.get(index.field().name())));
  }

  /** An index that was built on mapped vectors refers to the writer's rows, and is read again. */
  private static void place(FieldIndex index, @Nullable VectorIndex onHeap) {
    if (onHeap == null) {
      index.want();
      index.moveTo(index.highest() == Residency.NONE ? Residency.NONE : Residency.INDEX);
    } else {
      index.hold(onHeap);
    }
  }

  /** Returns the indexes that have copies of their vectors, by the names of their fields. */
  private Map<String, VectorIndex> writeIndexes(
      Rows rows, VectorIndexWriter indexes, Outputs outputs) {
    Map<String, VectorIndex> onHeap = new HashMap<>();
    for (VectorField field : schema.vectorFields()) {
      DenseColumn column = new RowVectors(rows, field).column();
      VectorIndex index = indexes.write(column, options, outputs.of(field));
      if (index.size() != column.size()) {
        throw new IllegalStateException(
            "an index of " + index.size() + " vectors for a segment of " + column.size());
      }
      outputs.hasUnindexedVectors |= index.size() > 0 && outputs.of(field).files().isEmpty();
      if (!index.isMapped()) {
        onHeap.put(field.name(), index);
      }
    }
    for (SparseField field : schema.sparseFields()) {
      IndexFormats.POSTINGS.write(SparseColumn.of(rows, field), options, outputs.of(field));
    }
    return onHeap;
  }

  private void writeText(
      Rows rows, TextIndexes.Key key, List<IndexPart<TextIndex>> parts, Outputs outputs) {
    TextColumn column = StringColumn.of(rows, key.column(), key.analysis());
    IndexOutput output = outputs.of(schema.attribute(key.column()));
    if (parts.isEmpty()) {
      IndexFormats.TEXT.write(column, options, output);
    } else {
      IndexFormats.TEXT.merge(parts, column, options, output);
    }
  }

  /** Collects what the formats write for one segment. */
  private final class Outputs {
    private final StorageDirectory directory;
    private final long id;
    private final FileChecksum rowsFile;
    private final UUID owner = UUID.randomUUID();
    private final IndexOutput keys;
    private final SegmentInputs inputs;
    private final Map<String, IndexOutput> byField = new LinkedHashMap<>();
    private boolean hasUnindexedVectors;

    Outputs(StorageDirectory directory, long id, FileChecksum rowsFile) {
      this.directory = directory;
      this.id = id;
      this.rowsFile = rowsFile;
      this.keys = new IndexOutput(directory, owner, KeyFormat.STEM);
      SegmentDescriptor onlyRows = describe(0, 0, new SequenceRange(0, 0));
      this.inputs = SegmentInputs.whole(new SegmentFiles(directory, onlyRows, version), cache);
    }

    IndexOutput of(TableColumn field) {
      return byField.computeIfAbsent(
          field.name(),
          name ->
              new IndexOutput(
                  directory,
                  owner,
                  IndexFormats.stem(field),
                  segmentVersions.indexRevision().get()));
    }

    void close() {
      keys.close();
      byField.values().forEach(IndexOutput::close);
    }

    /** Verifies and maps the rows, before anything else is known of the segment. */
    Rows openRows() {
      return inputs.rows(schema, allocator);
    }

    Map<String, BlockChecksums> blockChecksums() {
      Map<String, BlockChecksums> blocks = new HashMap<>(keys.blockChecksums());
      blocks.put(RowsFile.FILE, inputs.file(RowsFile.FILE).checksums());
      byField.values().forEach(output -> blocks.putAll(output.blockChecksums()));
      return blocks;
    }

    SegmentDescriptor describe(int rows, int keyCount, SequenceRange sequences) {
      Map<String, FileChecksum> files = new LinkedHashMap<>(keys.files());
      files.put(RowsFile.FILE, rowsFile);
      Map<String, JsonNode> metadata = new LinkedHashMap<>();
      byField.forEach((field, output) -> {
        files.putAll(output.files());
        output.metadata().ifPresent(document -> metadata.put(field, document));
      });
      return new SegmentDescriptor(
          id,
          owner,
          new SegmentDescriptor.Counts(rows, keyCount),
          sequences,
          files,
          metadata,
          Optional.empty());
    }
  }
}
