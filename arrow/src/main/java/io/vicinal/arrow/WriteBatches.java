package io.vicinal.arrow;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.Condition.Kind;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ListType;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.ReplaceRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Changes to a collection as Arrow batches: a column {@value #OPERATION} says what each row does,
 * the others are those of records. A row that deletes uses the id, and at most the version. Batches
 * with patches or conditions have more columns; see {@link ArrowSchemas#conditionalWrites}.
 * Immutable.
 *
 * <p>If the table has a column that is called as one of these four, all four get further
 * underscores in front. The first column of a batch is always the operation, and the second the id.
 */
public final class WriteBatches {
  /** The column (int8) that says what a row does. */
  public static final String OPERATION = "_op";

  /** Inserts or replaces a record. */
  public static final byte UPSERT = 0;

  /** Removes a record. */
  public static final byte DELETE = 1;

  /** Changes some fields of a record. */
  public static final byte PATCH = 2;

  /** Removes a record that the same commit writes anew, and does not count. Only nodes write it. */
  public static final byte EVICT = 3;

  /** Changes some fields of a record, or inserts it. */
  public static final byte MERGE = 4;

  /** Removes a record unless it is newer than the row's version, and leaves a tombstone. */
  public static final byte VERSIONED_DELETE = 5;

  /**
   * Replaces the document of the row's id by the {@linkplain #endOfChunks chunks} that follow the
   * row; see {@link Mutation.Replace}.
   */
  public static final byte REPLACE = 6;

  /** Replaces the document of the row's id by no chunks, whatever follows the row. */
  public static final byte REMOVE = 7;

  /** The column (list of utf8) that says which fields a patch or a merge changes. */
  public static final String FIELDS = "_fields";

  /** The column (bool) of changes that are made only if there is no record. */
  public static final String IF_ABSENT = "_if_absent";

  /** The column (int64) of changes that are made only if the record has a version. */
  public static final String IF_VERSION = "_if_version";

  private static final ListType NAMES = new ListType(ScalarType.STRING);

  private final CollectionSchema collection;
  private final RecordBatches records;
  private final Schema schema;
  private final Schema conditional;

  private WriteBatches(CollectionSchema collection) {
    this.collection = collection;
    this.records = RecordBatches.of(collection, Projection.ALL);
    this.schema = ArrowSchemas.writes(collection);
    this.conditional = ArrowSchemas.conditionalWrites(collection);
  }

  /** The write batches of a collection. */
  public static WriteBatches of(CollectionSchema collection) {
    return new WriteBatches(collection);
  }

  /** What stands before the names of the columns that say what a row does; mostly nothing. */
  static String prefix(CollectionSchema collection) {
    String prefix = "";
    while (Stream.of(OPERATION, FIELDS, IF_ABSENT, IF_VERSION)
        .map(prefix::concat)
        .anyMatch(collection.layout().order()::contains)) {
      prefix += "_";
    }
    return prefix;
  }

  /** The column {@value #OPERATION} of a batch that has the columns of one of {@link #schemas}. */
  public static TinyIntVector operations(VectorSchemaRoot batch) {
    return (TinyIntVector) batch.getVector(0);
  }

  /** The ids of such a batch. */
  public static FieldVector ids(VectorSchemaRoot batch) {
    return batch.getVector(1);
  }

  /** {@link #FIELDS}, {@link #IF_ABSENT} or {@link #IF_VERSION} of such a batch, if it has it. */
  private static FieldVector control(VectorSchemaRoot batch, String name) {
    String operation = batch.getVector(0).getName();
    return batch.getVector(
        operation.equals(OPERATION)
            ? name
            : operation.substring(0, operation.length() - OPERATION.length()) + name);
  }

  /** The columns, which are those of {@link ArrowSchemas#writes}. */
  public Schema schema() {
    return schema;
  }

  /** The columns of a batch, which depend on whether it has patches or conditions. */
  public List<Schema> schemas() {
    return List.of(schema, conditional);
  }

  /** The columns of a batch of these changes. */
  public Schema schema(List<Mutation> mutations) {
    return mutations.stream().allMatch(WriteBatches::isPlain) ? schema : conditional;
  }

  /** Whether a change fits the columns of {@link #schema()}. */
  public static boolean isPlain(Mutation mutation) {
    return !(mutation instanceof Mutation.Partial || mutation instanceof Mutation.Replace)
        && !(mutation instanceof Mutation.Delete delete && delete.version().isPresent())
        && mutation.condition().kind() == Kind.NONE;
  }

  /** A new batch, which the caller closes, of changes that fit the collection's schema. */
  public VectorSchemaRoot encode(List<Mutation> mutations, BufferAllocator allocator) {
    return encode(mutations, column -> false, allocator);
  }

  /** As {@link #encode}, but a batch that only deletes has {@link AbsentVectors}. */
  public VectorSchemaRoot encodeCompact(List<Mutation> mutations, BufferAllocator allocator) {
    return encode(mutations, unused(mutations), allocator);
  }

  /**
   * A new batch without vectors, which the caller closes.
   *
   * @param operations {@link #DELETE} or {@link #EVICT} for each id
   */
  public VectorSchemaRoot encodeRemovals(
      Map<RecordId, Byte> operations, BufferAllocator allocator) {
    VectorSchemaRoot batch =
        encodeCompact(
            operations.keySet().stream().<Mutation>map(Mutation.Delete::new).toList(), allocator);
    int row = 0;
    for (byte operation : operations.values()) {
      operations(batch).set(row++, operation);
    }
    return batch;
  }

  /** The columns that a client has to send: without vectors, if the changes only delete. */
  public Schema compactSchema(List<Mutation> mutations) {
    Schema all = schema(mutations);
    return new Schema(
        all.getFields().stream().filter(unused(mutations).negate()).toList(),
        all.getCustomMetadata());
  }

  private static Predicate<Field> unused(List<Mutation> mutations) {
    boolean onlyDeletes =
        !mutations.isEmpty() && mutations.stream().allMatch(WriteBatches::hasNoRecord);
    return column -> onlyDeletes && AbsentVectors.fits(column);
  }

  private static boolean hasNoRecord(Mutation mutation) {
    return mutation instanceof Mutation.Delete
        || (mutation instanceof Mutation.Replace replace && replace.chunks().isEmpty());
  }

  /** Whether the row of an operation has no record: it deletes one, or the chunks of a document. */
  public static boolean isDelete(byte operation) {
    return operation == DELETE
        || operation == EVICT
        || operation == VERSIONED_DELETE
        || operation == REPLACE
        || operation == REMOVE;
  }

  private VectorSchemaRoot encode(
      List<Mutation> mutations, Predicate<Field> isAbsent, BufferAllocator allocator) {
    Schema columns = schema(mutations);
    List<Field> present = columns.getFields().stream().filter(isAbsent.negate()).toList();
    int rows = mutations.stream().mapToInt(WriteBatches::rows).sum();
    RequestMeter.current().take(rows * ColumnWidth.of(present));
    VectorSchemaRoot batch = AbsentVectors.batch(columns, isAbsent, allocator);
    try {
      batch.getFieldVectors().forEach(column -> column.setInitialCapacity(rows));
      batch.allocateNew();
      int row = 0;
      for (Mutation mutation : mutations) {
        write(batch, row, mutation);
        row += rows(mutation);
      }
      batch.setRowCount(rows);
      PostingsCost.charge(collection, batch);
      return batch;
    } catch (RuntimeException | Error e) {
      batch.close();
      throw e;
    }
  }

  /** The number of rows that a change takes in a batch. */
  public static int rows(Mutation mutation) {
    return mutation instanceof Mutation.Replace replace ? 1 + replace.chunks().size() : 1;
  }

  /**
   * Writes a change that fits the collection's schema to its {@link #rows} in a batch of {@link
   * #schema(List)}. The rows of a batch are written in ascending order, and the caller sets the row
   * count after the last.
   */
  public void write(VectorSchemaRoot batch, int row, Mutation mutation) {
    TinyIntVector operations = operations(batch);
    if (mutation instanceof Mutation.Upsert upsert) {
      operations.setSafe(row, UPSERT);
      records.write(batch, row, upsert.record());
    } else if (mutation instanceof Mutation.Partial patch) {
      operations.setSafe(row, patch instanceof Mutation.Merge ? MERGE : PATCH);
      records.write(batch, row, patch.changes());
      writeFields(batch, row, patch.fields());
    } else if (mutation instanceof Mutation.Replace replace) {
      operations.setSafe(row, replace.chunks().isEmpty() ? REMOVE : REPLACE);
      ColumnValues.writeId(ids(batch), row, replace.id());
      ReplaceRules.version(collection, replace).ifPresent(at -> writeVersion(batch, row, at));
      if (!replace.inherited().isEmpty()) {
        writeFields(batch, row, replace.inherited());
      }
      for (int i = 0; i < replace.chunks().size(); i++) {
        write(batch, row + 1 + i, new Mutation.Upsert(replace.chunks().get(i)));
      }
    } else {
      OptionalLong version = ((Mutation.Delete) mutation).version();
      operations.setSafe(row, version.isPresent() ? VERSIONED_DELETE : DELETE);
      ColumnValues.writeId(ids(batch), row, mutation.id());
      version.ifPresent(number -> writeVersion(batch, row, number));
    }
    Condition condition = mutation.condition();
    switch (condition.kind()) {
      case NONE -> {}
      case ABSENT -> ((BitVector) control(batch, IF_ABSENT)).setSafe(row, 1);
      case VERSION -> ((BigIntVector) control(batch, IF_VERSION)).setSafe(row, condition.version());
    }
  }

  /** In one order, whatever the set's: equal writes are equal bytes. */
  private static void writeFields(VectorSchemaRoot batch, int row, Set<String> names) {
    List<Object> fields = List.copyOf(new TreeSet<>(names));
    ColumnValues.write(NAMES, control(batch, FIELDS), row, fields);
  }

  private void writeVersion(VectorSchemaRoot batch, int row, long version) {
    FieldVector versions = batch.getVector(collection.versionField().orElseThrow());
    if (versions instanceof BaseIntVector integers) {
      integers.setWithPossibleTruncate(row, version);
    } else {
      ((TimeStampVector) versions).setSafe(row, version);
    }
  }

  /** The value in a column of versions, of timestamps in microseconds; empty for null. */
  public static OptionalLong version(FieldVector versions, int row) {
    if (versions.isNull(row)) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(
        versions instanceof BaseIntVector integers
            ? integers.getValueAsLong(row)
            : ((TimeStampVector) versions).get(row));
  }

  private static OptionalLong version(
      CollectionSchema collection, VectorSchemaRoot batch, int row) {
    return collection
        .versionField()
        .map(name -> version(batch.getVector(name), row))
        .orElseGet(OptionalLong::empty);
  }

  /**
   * The row after the chunks of a {@link #REPLACE}. These are the upserts right after it that have
   * its document and its version, and no condition.
   */
  public static int endOfChunks(CollectionSchema collection, VectorSchemaRoot batch, int row) {
    RecordId document = document(batch, row);
    OptionalLong version = version(collection, batch, row);
    int end = row + 1;
    while (operations(batch).get(row) == REPLACE
        && end < batch.getRowCount()
        && checkedOperation(batch, end) == UPSERT
        && !ids(batch).isNull(end)
        && document(batch, end).equals(document)
        && version(collection, batch, end).equals(version)
        && condition(batch, end).kind() == Kind.NONE) {
      end++;
    }
    return end;
  }

  private static RecordId document(VectorSchemaRoot batch, int row) {
    return DocumentKey.first(RecordId.of(ids(batch).getObject(row).toString()));
  }

  /**
   * The version of a {@link #VERSIONED_DELETE}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if the row has none
   */
  public static long deleteVersion(CollectionSchema collection, VectorSchemaRoot batch, int row) {
    return version(collection, batch, row)
        .orElseThrow(() ->
            Invalid.record(
                ("row %d of a batch is a delete with a version, and has none;"
                        + " expected a value in %s, or operation %d")
                    .formatted(
                        row,
                        collection
                            .versionField()
                            .map(name -> "'" + name + "'")
                            .orElse("a version field"),
                        DELETE)));
  }

  /** Conforms a batch that has no dictionaries. The request is not charged for sparse indexes. */
  public VectorSchemaRoot conform(VectorSchemaRoot source, BufferAllocator allocator) {
    DictionaryProvider none = new DictionaryProvider.MapDictionaryProvider();
    return new BatchConversion(collection, schemas(), source, none, allocator).run();
  }

  /**
   * A batch that has exactly the columns of one of {@link #schemas}, in their order, with the rows
   * of one that somebody else wrote. Its columns may come in any order, in any letter case that
   * tells them apart, and in any type that {@link ColumnConversion} takes. Absent ones are null, an
   * id that is derived may be left to the columns of the key, without {@value #OPERATION} every row
   * is an upsert, and the index that pandas leaves is ignored. The source is empty afterwards where
   * its memory could be moved. Deletes that come without vectors get {@link AbsentVectors}. The
   * caller closes the result.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, {@link ErrorCode#INVALID_RECORD} or
   *     {@link ErrorCode#INVALID_VECTOR}, naming all columns that do not fit
   */
  public VectorSchemaRoot conform(
      VectorSchemaRoot source, DictionaryProvider dictionaries, BufferAllocator allocator) {
    VectorSchemaRoot batch =
        new BatchConversion(collection, schemas(), source, dictionaries, allocator).run();
    try {
      PostingsCost.charge(collection, batch);
      return batch;
    } catch (RuntimeException | Error e) {
      batch.close();
      throw e;
    }
  }

  /**
   * Lends a batch that was made before the collection got more columns to a call, with nulls for
   * these. Nothing is copied, and the batch stays as it is.
   *
   * @throws VicinalException as {@link #conform} does for the names of columns, but each must be
   *     there in its letter case: the alteration that added it may have been taken back
   */
  public <T> T completed(VectorSchemaRoot earlier, Function<VectorSchemaRoot, T> call) {
    Faults faults = new Faults();
    Schema target = new BatchColumns(collection, schemas(), earlier, faults).layout();
    faults.check();
    requireAllColumns(earlier, target);
    BufferAllocator allocator = earlier.getVector(0).getAllocator();
    int rows = earlier.getRowCount();
    List<Field> fields = new ArrayList<>();
    List<FieldVector> columns = new ArrayList<>();
    try {
      for (Field expected : target.getFields()) {
        FieldVector column = earlier.getVector(expected.getName());
        fields.add(column == null ? expected : earlier.getSchema().findField(expected.getName()));
        columns.add(
            column == null ? BatchConversion.absent(target, expected, rows, allocator) : column);
      }
      return call.apply(new VectorSchemaRoot(fields, columns, rows));
    } finally {
      columns.stream()
          .filter(column -> earlier.getVector(column.getName()) == null)
          .forEach(FieldVector::close);
    }
  }

  private void requireAllColumns(VectorSchemaRoot earlier, Schema target) {
    Set<String> lost = new TreeSet<>();
    earlier.getSchema().getFields().forEach(column -> lost.add(column.getName()));
    target.getFields().forEach(column -> lost.remove(column.getName()));
    if (!lost.isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_FIELD,
          "a batch with the columns %s, which were taken back; expected only %s"
              .formatted(lost, collection.layout().order()));
    }
  }

  /**
   * The changes in a batch that has exactly the columns of one of {@link #schemas}, in their order.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if a row has another operation, or an
   *     id that is null or illegal
   */
  public List<Mutation> decode(VectorSchemaRoot batch) {
    List<Mutation> mutations = new ArrayList<>(batch.getRowCount());
    for (int row = 0; row < batch.getRowCount(); row += rows(mutations.get(mutations.size() - 1))) {
      if (ids(batch).isNull(row)) {
        throw Invalid.record("row " + row + " of a batch has no id; every row needs one");
      }
      mutations.add(
          switch (checkedOperation(batch, row)) {
            case UPSERT -> new Mutation.Upsert(records.read(batch, row), condition(batch, row));
            case DELETE -> new Mutation.Delete(records.readId(batch, row), condition(batch, row));
            case VERSIONED_DELETE ->
                new Mutation.Delete(
                    records.readId(batch, row),
                    condition(batch, row),
                    OptionalLong.of(deleteVersion(collection, batch, row)));
            case REPLACE, REMOVE -> replace(batch, row);
            default -> partial(batch, row);
          });
    }
    return mutations;
  }

  /**
   * The operation of a row that a client wrote.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if it is none that the batch can have
   */
  public static byte checkedOperation(VectorSchemaRoot batch, int row) {
    TinyIntVector operations = operations(batch);
    byte code = operations.isNull(row) ? -1 : operations.get(row);
    if (code == UPSERT
        || code == DELETE
        || ((code == PATCH || (code >= MERGE && code <= REMOVE)) && isConditional(batch))) {
      return code;
    }
    throw Invalid.record(
        ("row %s of a batch has operation %s; expected %s (upsert), %s (delete) or, with a column"
                + " %s, %s (patch), %s (merge), %s (delete with a version), %s (replace) or"
                + " %s (remove)")
            .formatted(
                row,
                operations.getObject(row),
                UPSERT,
                DELETE,
                FIELDS,
                PATCH,
                MERGE,
                VERSIONED_DELETE,
                REPLACE,
                REMOVE));
  }

  /** Whether any row of a batch is a merge. */
  public static boolean hasMerge(VectorSchemaRoot batch) {
    return has(MERGE, batch);
  }

  /** Whether any row of a batch is a {@link #VERSIONED_DELETE}. */
  public static boolean hasVersionedDelete(VectorSchemaRoot batch) {
    return has(VERSIONED_DELETE, batch);
  }

  /** Whether any row of a batch is a {@link #REPLACE} or a {@link #REMOVE}. */
  public static boolean hasReplace(VectorSchemaRoot batch) {
    return has(REPLACE, batch) || has(REMOVE, batch);
  }

  private static boolean has(byte operation, VectorSchemaRoot batch) {
    if (!isConditional(batch)) {
      return false;
    }
    TinyIntVector operations = operations(batch);
    return IntStream.range(0, batch.getRowCount())
        .anyMatch(row -> !operations.isNull(row) && operations.get(row) == operation);
  }

  /** Whether a batch has the columns of patches and conditions. */
  public static boolean isConditional(VectorSchemaRoot batch) {
    return control(batch, FIELDS) != null;
  }

  private Mutation replace(VectorSchemaRoot batch, int row) {
    checkReplace(collection, batch, row);
    List<VectorRecord> chunks =
        IntStream.range(row + 1, endOfChunks(collection, batch, row))
            .mapToObj(each -> records.read(batch, each))
            .toList();
    return new Mutation.Replace(
        records.readId(batch, row),
        chunks,
        chunks.isEmpty() ? version(collection, batch, row) : OptionalLong.empty(),
        inherited(batch, row));
  }

  /** The {@linkplain Mutation.Replace#inherited inherited} columns of a {@link #REPLACE}. */
  public static Set<String> inherited(VectorSchemaRoot batch, int row) {
    return control(batch, FIELDS).isNull(row) ? Set.of() : fields(batch, row);
  }

  /** Refuses a {@link #REPLACE} with a condition, or in a collection that has no documents. */
  public static void checkReplace(CollectionSchema collection, VectorSchemaRoot batch, int row) {
    DocumentKey.of(collection);
    if (condition(batch, row).kind() != Kind.NONE) {
      throw Invalid.record(
          "row " + row + " of a batch replaces a document under a condition; expected none");
    }
    ReplaceRules.checkInherited(collection, document(batch, row), inherited(batch, row));
  }

  private Mutation partial(VectorSchemaRoot batch, int row) {
    VectorRecord whole = records.read(batch, row);
    Set<String> fields = fields(batch, row);
    Set<String> removed = new HashSet<>(fields);
    removed.removeAll(whole.vectors().keySet());
    removed.removeAll(whole.sparseVectors().keySet());
    removed.removeAll(whole.attributes().keySet());
    return operations(batch).get(row) == MERGE
        ? new Mutation.Merge(whole.only(fields), removed, condition(batch, row))
        : new Mutation.Patch(whole.only(fields), removed, condition(batch, row));
  }

  /**
   * The fields that a patch or a merge in a row changes.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if the row does not say
   */
  public static Set<String> fields(VectorSchemaRoot batch, int row) {
    FieldVector names = control(batch, FIELDS);
    if (names.isNull(row)) {
      throw Invalid.record(
          "row "
              + row
              + " of a batch is a "
              + (operations(batch).get(row) == MERGE ? "merge" : "patch")
              + " without "
              + FIELDS
              + "; expected the names of the fields that change");
    }
    Set<String> fields = new HashSet<>();
    ((List<?>) ColumnValues.read(NAMES, names, row)).forEach(name -> fields.add((String) name));
    return fields;
  }

  /** The condition of the change in a row. */
  public static Condition condition(VectorSchemaRoot batch, int row) {
    if (!isConditional(batch)) {
      return Condition.NONE;
    }
    BitVector absent = (BitVector) control(batch, IF_ABSENT);
    BigIntVector versions = (BigIntVector) control(batch, IF_VERSION);
    boolean ifAbsent = !absent.isNull(row) && absent.get(row) == 1;
    if (versions.isNull(row)) {
      return ifAbsent ? Condition.ABSENT : Condition.NONE;
    }
    if (ifAbsent) {
      throw Invalid.record(
          "row " + row + " of a batch has " + IF_ABSENT + " and " + IF_VERSION + "; expected one");
    }
    return Condition.version(versions.get(row));
  }

  /** Whether any row of a batch has a condition. */
  public static boolean hasCondition(VectorSchemaRoot batch) {
    return isConditional(batch)
        && IntStream.range(0, batch.getRowCount())
            .anyMatch(row -> condition(batch, row).kind() != Condition.Kind.NONE);
  }
}
