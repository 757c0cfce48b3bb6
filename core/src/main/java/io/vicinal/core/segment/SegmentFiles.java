package io.vicinal.core.segment;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.attribute.AttributeColumns;
import io.vicinal.core.attribute.StoredAttributes;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexFormat;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.RowMapping;
import io.vicinal.core.rows.RowVectors;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.RowsFile;
import io.vicinal.core.shared.BackedDirectory;
import io.vicinal.core.sparse.SealedPostings;
import io.vicinal.core.sparse.SparseRows;
import io.vicinal.core.text.TextColumn;
import io.vicinal.core.text.TextFormat;
import io.vicinal.core.text.TextIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Reads the files of a sealed segment, each by itself: to open the segment, or to learn all that is
 * wrong with it and not the first only. For one thread.
 */
public final class SegmentFiles {
  /** The name of the file with the rows. */
  public static final String ROWS = RowsFile.FILE;

  static final String ATTRIBUTES_STEM = "attributes";

  /**
   * The name of the file with the attribute indexes, which only some segments of version 2 have.
   */
  static final String ATTRIBUTES = IndexFormats.ATTRIBUTES.files(ATTRIBUTES_STEM, Set.of()).get(0);

  private final StorageDirectory directory;
  private final SegmentDescriptor descriptor;
  private final SchemaVersion version;
  private final CollectionSchema schema;

  /** The files of a segment whose descriptor is known. */
  SegmentFiles(StorageDirectory directory, SegmentDescriptor descriptor, SchemaVersion version) {
    this.directory = directory;
    this.descriptor = descriptor;
    this.version = version;
    this.schema = version.schema();
  }

  /**
   * Reads the descriptor of a segment. Evicted files are read from the parent's backing store.
   *
   * @param expected length and checksum of the descriptor
   * @throws DamagedFileException when it is not what was written
   */
  public static SegmentFiles open(
      StorageDirectory parent, long id, FileChecksum expected, SchemaHistory schemas) {
    StorageDirectory directory = parent.subdirectory(SegmentDescriptor.directory(id));
    return in(BackedDirectory.of(directory), id, expected, schemas);
  }

  /** As {@link #open}, given the segment's own directory, of any name. */
  public static SegmentFiles in(
      StorageDirectory directory, long id, FileChecksum expected, SchemaHistory schemas) {
    SegmentFiles files = in(directory, expected, schemas);
    long found = files.descriptor.id();
    if (found != id) {
      throw files.damaged(SegmentDescriptor.FILE, "segment " + id, "segment " + found);
    }
    return files;
  }

  /** The same for a segment of any number, as the uploader of a shared segment has chosen it. */
  public static SegmentFiles in(
      StorageDirectory directory, FileChecksum expected, SchemaHistory schemas) {
    expected.verify(directory, SegmentDescriptor.FILE);
    SegmentDescriptor descriptor = SegmentDescriptor.read(directory);
    SegmentFiles files =
        new SegmentFiles(directory, descriptor, schemas.version(descriptor.schemaId()));
    files.requireNames();
    return files;
  }

  private void requireNames() {
    Set<String> found = descriptor.files().keySet();
    Set<String> expected = new TreeSet<>(Set.of(RowsFile.FILE, KeyIndex.FILE));
    schema.vectorFields().forEach(field -> expected.addAll(names(field)));
    schema.sparseFields().forEach(field -> expected.addAll(names(field)));
    if (descriptor.layout().isPresent()) {
      textColumns().forEach(column -> expected.addAll(names(column)));
      schema.vectorFields().stream()
          .map(NormsFile::name)
          .filter(found::contains)
          .forEach(expected::add);
      if (found.contains(ATTRIBUTES)) {
        expected.add(ATTRIBUTES);
      }
      List.copyOf(expected).stream()
          .map(SegmentDescriptor::checksumsFile)
          .filter(found::contains)
          .forEach(expected::add);
    }
    if (!expected.equals(found)) {
      throw damaged(SegmentDescriptor.FILE, "the files " + expected, "" + names());
    }
  }

  /** The same files as the segment of another number, which must be unique in a view. */
  public SegmentFiles numbered(long id) {
    return new SegmentFiles(directory, descriptor.withId(id), version);
  }

  /** Where they are. */
  public StorageDirectory directory() {
    return directory;
  }

  /** The version of the schema that the segment was written in. */
  SchemaVersion version() {
    return version;
  }

  /** The columns of that version. */
  public CollectionSchema schema() {
    return schema;
  }

  /** What the segment consists of. */
  public SegmentDescriptor descriptor() {
    return descriptor;
  }

  /** The names of the files that the descriptor names, sorted. */
  public List<String> names() {
    return descriptor.files().keySet().stream().sorted().toList();
  }

  /**
   * Reads a file and compares it with what the descriptor says.
   *
   * @throws DamagedFileException when it is another
   */
  public void verify(String file) {
    descriptor.verify(directory, file);
  }

  /**
   * Refuses rows from outside that would take too many mappings.
   *
   * @throws DamagedFileException if there are more batches, or they overlap
   */
  public void requireBoundedRows(int mostBatches) {
    RowsFile.requireBounded(directory, mostBatches);
  }

  /**
   * Verifies and maps the rows; the caller is their first user. Remote rows are fetched and
   * verified as they are read.
   *
   * @throws DamagedFileException when they are not those that were written
   */
  public Rows rows(BufferAllocator allocator) {
    return rows(
        directory.isRemote()
            ? SegmentInputs.byRange(this, MemoryBudget.shared().blockCache())
            : SegmentInputs.whole(this),
        allocator);
  }

  /** As {@link #rows(BufferAllocator)}, with the columns of a later version of the schema. */
  public Rows rows(SchemaVersion later, BufferAllocator allocator) {
    Rows stored = rows(allocator);
    return later.ref().equals(version.ref())
        ? stored
        : stored.as(RowMapping.of(new SchemaMapping(version, later)));
  }

  /** Opens rows that take over the files, which are closed if this fails. */
  Rows rows(SegmentInputs inputs, BufferAllocator allocator) {
    Rows rows = inputs.rows(schema, allocator);
    if (rows.count() != descriptor.rows()) {
      int found = rows.count();
      rows.release();
      throw damaged(RowsFile.FILE, descriptor.rows() + " rows", found + " rows");
    }
    return rows;
  }

  /**
   * Reads the keys to the heap.
   *
   * @throws DamagedFileException when they are not as many as the descriptor says
   */
  public KeyIndex keys() {
    return counted(KeyIndex.read(directory, schema.idType(), descriptor.uuid(), descriptor.rows()));
  }

  /** Returns the keys if they are as many as the descriptor says. */
  KeyIndex counted(KeyIndex keys) {
    if (keys.size() != descriptor.keys()) {
      throw damaged(KeyIndex.FILE, descriptor.keys() + " keys", keys.size() + " keys");
    }
    return keys;
  }

  /**
   * The format of a field's index.
   *
   * @throws VicinalException {@link ErrorCode#FORMAT_TOO_NEW} if this release does not have it
   */
  VectorIndexFormat format(VectorField field) {
    return IndexFormats.stored(field, descriptor)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.FORMAT_TOO_NEW,
                "%s indexes '%s' in the unknown format '%s'; use the release that wrote it"
                    .formatted(
                        directory.location(),
                        field.name(),
                        descriptor.layout().orElseThrow().formats().get(field.name()))));
  }

  /** Whether it can be read by range: its large files have block checksums. */
  public boolean isRanged() {
    return descriptor.layout().isPresent();
  }

  /** A search of a graph makes hundreds of dependent reads, so a graph is fetched whole. */
  public boolean isSearchedByRange() {
    return isRanged() && fieldsOnDisk().equals(schema.vectorFields());
  }

  /** The fields whose index is one that stays on disk. */
  public List<VectorField> fieldsOnDisk() {
    return schema.vectorFields().stream().filter(field -> format(field).staysOnDisk()).toList();
  }

  /** The names of the files of a field's index. */
  List<String> names(TableColumn field) {
    IndexFormat<?, ?> format =
        field instanceof VectorField dense
            ? format(dense)
            : field instanceof Attribute ? IndexFormats.TEXT : IndexFormats.POSTINGS;
    return format.files(IndexFormats.stem(field), descriptor.files().keySet());
  }

  /** The length of these files. */
  long bytes(TableColumn field) {
    return names(field).stream().mapToLong(name -> descriptor.checksum(name).length()).sum();
  }

  /**
   * Every index, that of the keys first, for rows that stay alive while the indexes are used. Each
   * file is verified whole when its index is opened.
   *
   * @throws DamagedFileException if vectors have no index
   */
  public List<StoredIndex<?, ?>> indexes(Rows rows) {
    SegmentInputs inputs = SegmentInputs.whole(this);
    rows.beforeFreed(inputs::close);
    List<StoredIndex<?, ?>> indexes = new ArrayList<>(List.of(keys(rows, inputs)));
    for (VectorField field : schema.vectorFields()) {
      RowVectors vectors = new RowVectors(rows, field);
      DenseColumn column = vectors.column();
      indexes.add(
          new StoredIndex<>(format(field), column, input(column, inputs), vectors.ordinals()::row));
    }
    schema.sparseFields().forEach(field -> indexes.add(postings(field, rows, inputs)));
    indexes.addAll(texts(rows, inputs).values());
    attributes(rows, inputs).ifPresent(indexes::add);
    return indexes;
  }

  /** The attributes that it has the files of a text index for. */
  List<Attribute> textColumns() {
    Set<String> files = descriptor.files().keySet();
    return schema.attributes().stream()
        .filter(column -> descriptor.metadata().containsKey(column.name()))
        .filter(column -> files.containsAll(names(column)))
        .toList();
  }

  /** The indexes of those whose terms this release would make alike. */
  Map<TextIndexes.Key, StoredIndex<TextColumn, TextIndex>> texts(Rows rows, SegmentInputs inputs) {
    Map<TextIndexes.Key, StoredIndex<TextColumn, TextIndex>> texts = new LinkedHashMap<>();
    for (Attribute column : textColumns()) {
      metadata(column)
          .flatMap(TextFormat::analysis)
          .map(analysis -> StringColumn.of(rows, column.name(), analysis))
          .ifPresent(strings ->
              texts.put(
                  new TextIndexes.Key(column.name(), strings.analysis()),
                  new StoredIndex<>(
                      IndexFormats.TEXT, strings, input(column, inputs), row -> row)));
    }
    return texts;
  }

  /** The indexes of attributes, if the segment stores any. */
  Optional<StoredIndex<AttributeColumns, StoredAttributes>> attributes(
      Rows rows, SegmentInputs inputs) {
    if (!descriptor.files().containsKey(ATTRIBUTES)) {
      return Optional.empty();
    }
    return Optional.of(
        new StoredIndex<>(
            IndexFormats.ATTRIBUTES,
            ColumnKeys.ofAttributes(rows, AttributeChoice.possible(schema)),
            input(ATTRIBUTES_STEM, Optional.empty(), inputs),
            row -> row));
  }

  StoredIndex<KeyColumn, KeyIndex> keys(Rows rows, SegmentInputs inputs) {
    KeyColumn ids = new KeyColumn(schema.idType(), rows, row -> true);
    return new StoredIndex<>(
        IndexFormats.KEYS, ids, input(KeyFormat.STEM, Optional.empty(), inputs), row -> row);
  }

  StoredIndex<SparseRows, SealedPostings> postings(
      SparseField field, Rows rows, SegmentInputs inputs) {
    return new StoredIndex<>(
        IndexFormats.POSTINGS, SparseColumn.of(rows, field), input(field, inputs), row -> row);
  }

  /**
   * The files of a column's index.
   *
   * @throws DamagedFileException if a segment of version 1 has vectors and no graph
   */
  IndexInput input(DenseColumn column, SegmentInputs inputs) {
    VectorField field = column.field();
    if (descriptor.layout().isEmpty() && column.size() > 0 && names(field).isEmpty()) {
      List<String> missing = IndexFormats.HNSW.files(IndexFormats.stem(field), Set.of());
      throw damaged(
          SegmentDescriptor.FILE,
          "the file " + String.join(", ", missing) + " for " + column.size() + " vectors",
          "" + names());
    }
    return input(field, inputs);
  }

  /** What the format of a field's index keeps in the descriptor. */
  Optional<StoredJson> metadata(TableColumn field) {
    String location = directory.location() + "/" + SegmentDescriptor.FILE;
    return Optional.ofNullable(descriptor.metadata().get(field.name()))
        .map(json -> StoredJson.of(json, location));
  }

  private IndexInput input(TableColumn field, SegmentInputs inputs) {
    return input(IndexFormats.stem(field), metadata(field), inputs);
  }

  private IndexInput input(String stem, Optional<StoredJson> metadata, SegmentInputs inputs) {
    return new IndexInput(
        descriptor.uuid(), stem, descriptor.files().keySet(), inputs::file, metadata);
  }

  private DamagedFileException damaged(String file, String expected, String found) {
    return new DamagedFileException(directory.location() + "/" + file, 0, expected, found);
  }

  /** See {@link SealedSegment#hasEarlierIndex}. */
  boolean hasEarlierIndex() {
    return SegmentCopies.hasInvertedFile(directory, IndexRevision.INITIAL)
        || schema.vectorFields().stream()
            .flatMap(field -> metadata(field).stream())
            .anyMatch(RecallCurves::predatesForeign);
  }
}
