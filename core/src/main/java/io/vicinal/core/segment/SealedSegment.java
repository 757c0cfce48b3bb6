package io.vicinal.core.segment;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.attribute.StoredAttributes;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.key.Keys;
import io.vicinal.core.memory.BlockCache;
import io.vicinal.core.memory.Demand;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Resident;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.RowsFile;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.sparse.SealedPostings;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.text.TextIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Serves a segment from files that never change. Rows are mapped; keys, postings and attribute
 * indexes are read through the block cache, and vectors, graphs and codes are where their field's
 * storage and the memory budget say. Safe for use by several threads.
 *
 * <p>An index whose vectors are mapped reads them from {@link #rows}, which are unmapped after
 * their last user has released them. So whoever searches an index is a user of the rows from before
 * until after. A reader is one by its view, which is closed when the search is; who checks or
 * compacts the segment retains them for as long.
 */
public final class SealedSegment implements Segment {
  private final SegmentFiles files;
  private final SegmentDescriptor descriptor;
  private final FileChecksum descriptorChecksum;
  private final SegmentInputs inputs;
  private final Rows rows;
  private final Map<String, FieldIndex> indexes = new LinkedHashMap<>();
  private final Map<String, SealedPostings> sparseIndexes = new LinkedHashMap<>();
  private final AttributeIndexes attributeIndexes;
  private final TextIndexes textIndexes;
  private final ProjectedSegment.Cache projections = new ProjectedSegment.Cache();
  private final KeyIndex keys;
  private volatile @Nullable SchemaVersion followed;
  private volatile boolean isRewritten;

  private SealedSegment(
      SegmentFiles files, FileChecksum descriptorChecksum, SegmentInputs inputs, Rows rows) {
    this.files = files;
    this.descriptor = files.descriptor();
    this.descriptorChecksum = descriptorChecksum;
    this.inputs = inputs;
    this.rows = rows;
    // All now: a merge may delete them before their first use.
    files.names().forEach(inputs::file);
    this.keys = files.counted(files.keys(rows, inputs).open());
    for (VectorField field : files.schema().vectorFields()) {
      indexes.put(field.name(), new FieldIndex(files, inputs, field, rows));
    }
    for (SparseField field : files.schema().sparseFields()) {
      sparseIndexes.put(field.name(), files.postings(field, rows, inputs).open());
    }
    this.attributeIndexes =
        new AttributeIndexes(() ->
            files.attributes(rows, inputs).map(StoredIndex::open).orElse(StoredAttributes.NONE));
    Map<TextIndexes.Key, Supplier<TextIndex>> texts = new HashMap<>();
    files.texts(rows, inputs).forEach((key, index) -> texts.put(key, index::open));
    this.textIndexes = TextIndexes.sealed(texts);
    rows.beforeFreed(textIndexes::close);
    rows.beforeFreed(attributeIndexes::close);
    rows.beforeFreed(projections::close);
  }

  /**
   * Opens a segment with its indexes on the heap.
   *
   * @param parent the directory that holds the segment's
   * @param expected length and checksum of the segment's descriptor
   * @throws DamagedFileException naming a file that is missing, has another length, or was read and
   *     is not what was written
   */
  public static SealedSegment open(
      StorageDirectory parent,
      long id,
      FileChecksum expected,
      SchemaHistory schemas,
      BufferAllocator allocator) {
    return open(SegmentFiles.open(parent, id, expected, schemas), expected, allocator);
  }

  /** Opens a segment whose descriptor has been read, with its indexes on the heap. */
  public static SealedSegment open(
      SegmentFiles files, FileChecksum expected, BufferAllocator allocator) {
    return open(
        files,
        expected,
        allocator,
        MemoryBudget.shared().blockCache(),
        index -> {
          index.want();
          index.moveTo(index.highest());
        });
  }

  /**
   * Opens a segment with as much on the heap as a budget has room for. The budget counts that
   * memory until the segment is freed.
   */
  public static SealedSegment open(
      StorageDirectory parent,
      long id,
      FileChecksum expected,
      SchemaHistory schemas,
      BufferAllocator allocator,
      MemoryBudget budget) {
    SegmentFiles files = SegmentFiles.open(parent, id, expected, schemas);
    SchemaMapping now = new SchemaMapping(schemas.current(), files.version());
    return openWithin(budget, files, expected, allocator, index -> follow(index, now));
  }

  /**
   * Opens a segment and its indexes, so that no search has to. As much goes to the heap as a budget
   * has room for, which counts it until it is freed.
   */
  public static SealedSegment openLoaded(
      SegmentFiles files, FileChecksum checksum, BufferAllocator allocator, MemoryBudget budget) {
    return openWithin(budget, files, checksum, allocator, FieldIndex::want);
  }

  private static SealedSegment openWithin(
      MemoryBudget budget,
      SegmentFiles files,
      FileChecksum checksum,
      BufferAllocator allocator,
      Consumer<FieldIndex> preparation) {
    SealedSegment segment =
        open(
            files,
            checksum,
            allocator,
            budget.blockCache(),
            index -> {
              preparation.accept(index);
              index.leaveWithRows(budget.residents());
              budget.residents().open(index);
            });
    segment.chargeFiles(budget);
    return segment;
  }

  /** Opens a segment with as little on the heap as can be, to look at one of any size once. */
  public static SealedSegment openMapped(
      SegmentFiles files, FileChecksum checksum, BufferAllocator allocator) {
    return open(
        files,
        checksum,
        allocator,
        MemoryBudget.shared().blockCache(),
        index -> index.moveTo(index.lowest()));
  }

  /** Opens a segment, and has each index of a vector field put in its place. */
  static SealedSegment open(
      SegmentFiles files,
      FileChecksum checksum,
      BufferAllocator allocator,
      BlockCache cache,
      Consumer<FieldIndex> placement) {
    SegmentInputs inputs = SegmentInputs.byRange(files, cache);
    inputs.prefetch(files.names());
    Rows rows = files.rows(inputs, allocator);
    try {
      SealedSegment segment = new SealedSegment(files, checksum, inputs, rows);
      segment.indexes.values().forEach(placement);
      return segment;
    } catch (RuntimeException | Error e) {
      rows.release();
      throw e;
    }
  }

  /** Has its indexes ask for the storage that their fields have in the current schema. */
  @SuppressWarnings("ReferenceEquality") // Equal versions may differ in their storage.
  public void follow(SchemaVersion current) {
    if (followed != current) {
      followed = current;
      SchemaMapping now = new SchemaMapping(current, files.version());
      indexes.values().forEach(index -> follow(index, now));
    }
  }

  private static void follow(FieldIndex index, SchemaMapping now) {
    index.follow(now.sourceColumn(index.field().name()).map(VectorField.class::cast));
  }

  /** Reads its indexes to the heap now, as far as the budget that counts them has room. */
  public void load(MemoryBudget budget) {
    for (FieldIndex index : indexes.values()) {
      index.want();
      budget.residents().restore(index);
    }
  }

  /**
   * Has a budget count a segment that was just written, and move its indexes, until it is freed.
   */
  public void chargeTo(MemoryBudget budget) {
    chargeFiles(budget);
    for (FieldIndex index : indexes.values()) {
      index.leaveWithRows(budget.residents());
      budget.residents().add(index);
    }
  }

  /**
   * Notes that a copy has taken its place, before the copy is charged. The two may share indexes,
   * so this one lets go of its own unless the budget has room to count both.
   */
  public void giveWayTo(SealedSegment copy, MemoryBudget budget) {
    isRewritten = true;
    long bytes = copy.residents().stream().mapToLong(Resident::bytes).sum();
    budget.residents().giveWay(residents(), bytes + copy.inputs.fixedBytes());
  }

  /** Whether it has {@linkplain #giveWayTo given way} to a copy. */
  public boolean isRewritten() {
    return isRewritten;
  }

  private void chargeFiles(MemoryBudget budget) {
    rows.beforeFreed(budget.charge(MemoryPart.SEALED, inputs.fixedBytes())::close);
  }

  /** The length of the files of its sparse indexes. */
  public long postingBytes() {
    return files.schema().sparseFields().stream().mapToLong(files::bytes).sum();
  }

  /** Its indexes of vector fields, which a budget moves. */
  public List<Resident> residents() {
    return List.copyOf(indexes.values());
  }

  /**
   * The memory that it cannot do without. Vectors of deleted rows are not requested: until a merge
   * drops them, a segment can be mapped.
   */
  public Demand demand(int liveRows) {
    long floor = inputs.fixedBytes();
    long requested = 0;
    long wanted = 0;
    for (FieldIndex index : indexes.values()) {
      long least = index.bytes(index.lowest());
      floor += least;
      wanted += index.wantedBytes();
      requested += index.isRequired() ? index.bytes(index.highest()) - least : 0;
    }
    double live = liveRows / (double) Math.max(1, rows.count());
    return new Demand(floor, (long) (live * requested), (long) (live * wanted));
  }

  /** Tells a listener of the damage that reads find from now on, and throws what it returns. */
  public void reportDamageTo(Function<DamagedFileException, VicinalException> listener) {
    inputs.reportTo(listener);
  }

  /**
   * Verifies the files of a field's index, if they are mapped. Damage is {@linkplain
   * #reportDamageTo reported}.
   */
  public void verifyIfMapped(String vectorField) {
    fieldIndex(vectorField).verifyIfMapped();
  }

  /**
   * The format of its index of a field of some version of the schema; none if it has no such files.
   */
  public Optional<VectorIndexFormat> format(SchemaVersion version, String vectorField) {
    return new SchemaMapping(schema(), version)
        .sourceName(List.of(vectorField))
        .map(name -> fieldIndex(name).format())
        .filter(format -> !format.requiredExtensions().isEmpty());
  }

  /**
   * Copies the files of a field's index to a segment with the same vectors, and returns the index.
   * Unless that is mapped, it outlives this segment.
   */
  public VectorIndex copyIndex(String vectorField, IndexOutput output) {
    VectorField field = fieldIndex(vectorField).field();
    for (String name : files.names(field)) {
      output.write(
          name.substring(name.lastIndexOf('.') + 1),
          (directory, copy, owner) ->
              ChecksummedOutput.copyFramed(inputs.file(name), directory, copy, owner));
    }
    files.metadata(field).map(StoredJson::node).ifPresent(output::metadata);
    return index(vectorField);
  }

  /** What the segment consists of. */
  public SegmentDescriptor descriptor() {
    return descriptor;
  }

  /** Whether a dense index lacks the cells or the calibration that a rewrite would give it. */
  public boolean hasEarlierIndex() {
    return files.hasEarlierIndex();
  }

  /** The components of the vectors that it stores without an index, and that searches scan. */
  public long unindexedComponents() {
    return indexes.values().stream()
        .filter(index -> index.format().requiredExtensions().isEmpty())
        .mapToLong(index -> (long) index.ordinals().size() * index.field().dimension())
        .sum();
  }

  /** The directory of its files. */
  public StorageDirectory directory() {
    return files.directory();
  }

  /** Length and checksum of the descriptor's file. */
  public FileChecksum descriptorChecksum() {
    return descriptorChecksum;
  }

  /** The rows. */
  public Rows rows() {
    return rows;
  }

  /** Bytes of the file with the rows. */
  public long rowBytes() {
    return descriptor.checksum(RowsFile.FILE).length();
  }

  /** What it takes beside {@link #rowBytes}. */
  public SegmentMemory memory() {
    long postings =
        Stream.concat(files.schema().sparseFields().stream(), files.textColumns().stream())
            .flatMap(field -> files.names(field).stream())
            .mapToLong(name -> inputs.file(name).cachedBytes())
            .sum();
    long attributes =
        descriptor.files().containsKey(SegmentFiles.ATTRIBUTES)
            ? inputs.file(SegmentFiles.ATTRIBUTES).cachedBytes()
            : 0;
    return new SegmentMemory(
        indexes.values().stream().mapToLong(FieldIndex::bytes).sum(),
        postings,
        inputs.file(KeyIndex.FILE).cachedBytes() + attributes + inputs.fixedBytes());
  }

  @Override
  public long id() {
    return descriptor.id();
  }

  @Override
  public SchemaVersion schema() {
    return files.version();
  }

  @Override
  public ProjectedSegment as(SchemaVersion version) {
    return projections.of(this, version);
  }

  @Override
  public VectorIndex index(String vectorField) {
    return fieldIndex(vectorField).index();
  }

  @Override
  public VectorOrdinals ordinals(String vectorField) {
    return fieldIndex(vectorField).ordinals();
  }

  private FieldIndex fieldIndex(String vectorField) {
    FieldIndex index = indexes.get(vectorField);
    if (index == null) {
      throw new IllegalStateException("no index of '" + vectorField + "'");
    }
    return index;
  }

  @Override
  public SparseIndex sparseIndex(String sparseField) {
    SealedPostings index = sparseIndexes.get(sparseField);
    if (index == null) {
      throw new IllegalStateException("no sparse index of '" + sparseField + "'");
    }
    return index;
  }

  @Override
  public TextIndexes textIndexes() {
    return textIndexes;
  }

  @Override
  public AttributeIndexes attributeIndexes() {
    return attributeIndexes;
  }

  /** The rows that were live when it was written, in the order of their {@link Keys}. */
  public KeyIndex keys() {
    return keys;
  }

  @Override
  public FieldStatistics statistics(VectorField field) {
    return fieldIndex(field.name()).statistics(field);
  }

  @Override
  public int find(RecordId recordId, Rows visible) {
    int entry = keys.first(Keys.of(recordId));
    while (entry >= 0) {
      int row = keys.row(entry);
      if (files.schema().idType() == IdType.INT64 || rows.holds(row, recordId)) {
        return row;
      }
      // Two ids have one hash, or this one is damaged: a write would then miss its record.
      verifyId(row);
      entry = keys.next(entry);
    }
    return -1;
  }

  private void verifyId(int row) {
    int rowGroup = rows.rowGroupOf(row);
    int inGroup = row - rows.start(rowGroup);
    try (RowGroup open = rows.rowGroups().get(rowGroup).open()) {
      new RowVerifier().verify(open, List.of(), inGroup, inGroup + 1);
    }
  }

  @Override
  public void release() {
    rows.release();
  }
}
