package io.vicinal.core.engine.growing;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.rows.VectorColumn;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.core.segment.ProjectedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.segment.SparseColumn;
import io.vicinal.core.sparse.GrowingPostings;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Takes the writes of a collection, in memory.
 *
 * <p>Its row groups never change. Small ones are merged as they come, eight of a size into one,
 * like the carries of an octal counter: the rows of a batch of a thousand are copied once, a single
 * row five times, and the number of row groups stays small. Readers go on with the row groups of
 * their view.
 *
 * <p>Vectors are appended to the indexes, whose graphs a {@link TailIndexer} builds.
 *
 * <p>One thread writes; any thread searches the indexes and calls {@link #find}.
 */
public final class GrowingSegment implements Segment {
  /** So many row groups of about one size are merged. */
  private static final int MERGED = 8;

  private final long id;
  private final SchemaVersion version;
  private final Schema columns;
  private final CollectionSchema schema;
  private final RowGroupLimits limits;
  private final BufferAllocator allocator;
  private final Map<String, GrowingIndex> indexes = new LinkedHashMap<>();
  private final Map<String, VectorOrdinals> ordinals = new ConcurrentHashMap<>();
  private final Map<String, GrowingPostings> sparseIndexes = new LinkedHashMap<>();
  private final AttributeIndexes attributeIndexes = new AttributeIndexes();
  private final TextIndexes textIndexes = TextIndexes.growing();
  private final ProjectedSegment.Cache projections = new ProjectedSegment.Cache();
  private final KeyMap keys = new KeyMap();
  private final List<RowGroup> rowGroups = new ArrayList<>();
  private Rows rows = Rows.of(List.of());
  private long bytes;

  private GrowingSegment(
      long id, SchemaVersion version, RowGroupLimits limits, BufferAllocator allocator) {
    this.id = id;
    this.version = version;
    this.columns = SegmentSchema.of(version.schema());
    this.schema = version.schema();
    this.limits = limits;
    this.allocator = allocator;
  }

  /** One that merges its row groups up to these limits, and indexes its fields in these formats. */
  public static GrowingSegment create(
      long id,
      SchemaVersion version,
      RowGroupLimits limits,
      Function<VectorField, VectorIndexFormat> formats,
      BufferAllocator allocator) {
    GrowingSegment segment = new GrowingSegment(id, version, limits, allocator);
    CollectionSchema schema = version.schema();
    for (VectorField field : schema.vectorFields()) {
      segment.indexes.put(field.name(), new GrowingIndex(field, formats.apply(field), id));
      segment.ordinals.put(field.name(), VectorOrdinals.EMPTY);
    }
    for (SparseField field : schema.sparseFields()) {
      segment.sparseIndexes.put(field.name(), new GrowingPostings());
    }
    return segment;
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public SchemaVersion schema() {
    return version;
  }

  /** The columns of its row groups. */
  public Schema columns() {
    return columns;
  }

  @Override
  public ProjectedSegment as(SchemaVersion other) {
    return projections.of(this, other);
  }

  @Override
  public VectorIndex index(String vectorField) {
    return growingIndex(vectorField).index();
  }

  /** Writes the index of a column of these rows, once they are all indexed. */
  public VectorIndex writeIndex(DenseColumn column, BuildOptions options, IndexOutput output) {
    return growingIndex(column.field().name()).builder().write(column, options, output);
  }

  /**
   * As {@link #writeIndex}, but writes no inverted file, whose work would begin only now. Searches
   * scan such a column.
   */
  public VectorIndex writeGraph(DenseColumn column, BuildOptions options, IndexOutput output) {
    return growingIndex(column.field().name()).scanned() > 0
        ? IndexFormats.scanning(column)
        : writeIndex(column, options, output);
  }

  private GrowingIndex growingIndex(String vectorField) {
    GrowingIndex index = indexes.get(vectorField);
    if (index == null) {
      throw new IllegalStateException("no index of '" + vectorField + "'");
    }
    return index;
  }

  /** The indexes of all vector fields. */
  public List<GrowingIndex> indexes() {
    return List.copyOf(indexes.values());
  }

  @Override
  public VectorOrdinals ordinals(String vectorField) {
    return Objects.requireNonNull(ordinals.get(vectorField), vectorField);
  }

  @Override
  public SparseIndex sparseIndex(String sparseField) {
    return postings(sparseField);
  }

  @Override
  public TextIndexes textIndexes() {
    return textIndexes;
  }

  @Override
  public AttributeIndexes attributeIndexes() {
    return attributeIndexes;
  }

  @Override
  public int find(RecordId recordId, Rows visible) {
    for (int row = keys.newest(Keys.of(recordId)); row >= 0; row = keys.previous(row)) {
      if (row < visible.count()
          && (schema.idType() == IdType.INT64 || visible.holds(row, recordId))) {
        return row;
      }
    }
    return KeyMap.NONE;
  }

  /** All rows appended until now; valid until the next call of {@link #append}. */
  public Rows rows() {
    return rows;
  }

  /** The memory of the rows, keys and indexes, with the graphs that are yet to be built. */
  public long bytes() {
    return bytes
        + keys.memoryBytes()
        + indexes.values().stream().mapToLong(GrowingIndex::bytes).sum();
  }

  /** The components of the vectors that get no index before they are sealed. */
  public long scannedComponents() {
    return indexes.values().stream().mapToLong(GrowingIndex::scanned).sum();
  }

  /** Appends rows, which are searched from now on. They are found by key after {@link #put}. */
  public void append(List<RowGroup> added) {
    int firstRow = rows.count();
    for (RowGroup rowGroup : added) {
      rowGroups.add(rowGroup);
      bytes += rowGroup.memoryBytes();
      for (VectorField field : schema.vectorFields()) {
        addVectors(field, rowGroup.column(field.name()), firstRow);
      }
      for (SparseField field : schema.sparseFields()) {
        GrowingPostings postings = postings(field.name());
        bytes -= postings.memoryBytes();
        postings.append(SparseColumn.of(rowGroup.column(field.name()), firstRow));
        bytes += postings.memoryBytes();
      }
      firstRow += rowGroup.rowCount();
      mergeLastRowGroups();
    }
    Rows before = rows;
    rows = Rows.of(rowGroups);
    before.release();
  }

  private void addVectors(VectorField field, FieldVector column, int firstRow) {
    int first = ordinals(field.name()).size();
    VectorOrdinals all = ordinals(field.name()).append(List.of(column));
    ordinals.put(field.name(), all);
    VectorColumn vectors = VectorColumn.of(column, field);
    growingIndex(field.name())
        .append(
            (added, into, offset) -> vectors.read(all.row(first + added) - firstRow, into, offset),
            all.size() - first);
  }

  /** Makes a row the one that its id addresses. */
  public void put(RecordId recordId, int row) {
    keys.put(Keys.of(recordId), row);
  }

  @Override
  public void release() {
    attributeIndexes.close();
    textIndexes.close();
    projections.close();
    rows.release();
    rowGroups.forEach(RowGroup::release);
    rowGroups.clear();
  }

  private GrowingPostings postings(String sparseField) {
    GrowingPostings postings = sparseIndexes.get(sparseField);
    if (postings == null) {
      throw new IllegalStateException("no sparse index of '" + sparseField + "'");
    }
    return postings;
  }

  private void mergeLastRowGroups() {
    int last = rowGroups.size() - 1;
    int total = rowGroups.get(last).rowCount();
    long totalBytes = rowGroups.get(last).bytes();
    int first = last;
    while (first > 0
        && tier(rowGroups.get(first - 1)) <= tier(rowGroups.get(last))
        && total + rowGroups.get(first - 1).rowCount() <= limits.rows()
        && totalBytes + rowGroups.get(first - 1).bytes() <= limits.bytes()) {
      first--;
      total += rowGroups.get(first).rowCount();
      totalBytes += rowGroups.get(first).bytes();
    }
    boolean hasRoom =
        total + rowGroups.get(last).rowCount() <= limits.rows()
            && totalBytes + rowGroups.get(last).bytes() <= limits.bytes();
    if (first == last || (last - first + 1 < MERGED && hasRoom)) {
      return;
    }
    List<RowGroup> parts = rowGroups.subList(first, last + 1);
    try (RowGroupBuilder merged =
        RowGroupBuilder.create(parts.get(0).columns().getSchema(), total, allocator)) {
      for (RowGroup part : parts) {
        merged.append(part.columns(), 0, part.rowCount());
      }
      RowGroup rowGroup = merged.finish();
      bytes += rowGroup.memoryBytes() - parts.stream().mapToLong(RowGroup::memoryBytes).sum();
      parts.forEach(RowGroup::release);
      parts.clear();
      rowGroups.add(rowGroup);
    }
    mergeLastRowGroups();
  }

  /** The logarithm of a row group's rows to the base {@value #MERGED}, rounded down. */
  private static int tier(RowGroup rowGroup) {
    int tier = 0;
    for (int rows = rowGroup.rowCount(); rows >= MERGED; rows /= MERGED) {
      tier++;
    }
    return tier;
  }
}
