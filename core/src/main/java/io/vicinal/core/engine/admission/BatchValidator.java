package io.vicinal.core.engine.admission;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.arrow.ColumnConversion;
import io.vicinal.arrow.Faults;
import io.vicinal.arrow.KeyColumns;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.VectorColumn;
import java.util.List;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Refuses write batches that a collection cannot hold, before they are logged: what is in the log
 * can be applied. Thread safe.
 */
public final class BatchValidator {
  private final CollectionSchema schema;

  /** Those of plain batches, and of those with patches or conditions. */
  private final List<Schema> layouts;

  private final UnembeddedTexts unembedded;
  private final List<EmbeddingSource> sources;
  private final PlaceholderValidator placeholders;

  /** The validator of a collection, which its warnings name. */
  public BatchValidator(CollectionSpec spec) {
    this(spec.schema(), "collection '" + spec.name() + "'");
  }

  /** The same for an engine or a bulk load, which know no name. */
  public BatchValidator(CollectionSchema schema) {
    this(schema, "a collection");
  }

  private BatchValidator(CollectionSchema schema, String owner) {
    this.schema = schema;
    this.unembedded = new UnembeddedTexts(owner);
    this.sources = EmbeddingSource.allIn(schema);
    this.placeholders = new PlaceholderValidator(schema, owner);
    this.layouts = WriteBatches.of(schema).schemas();
  }

  CollectionSchema schema() {
    return schema;
  }

  /**
   * Checks columns, offsets, operations, ids, vectors and attributes.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, {@link ErrorCode#INVALID_RECORD} or
   *     {@link ErrorCode#INVALID_VECTOR}, with the first fault of each column
   */
  public void validate(VectorSchemaRoot batch) {
    checkColumns(batch.getSchema());
    OffsetValidator.check(batch);
    checkOperations(batch);
    checkIds(batch);
    if (WriteBatches.isConditional(batch)) {
      ConditionValidator.check(batch, schema);
    }
    Faults faults = new Faults();
    for (VectorField field : schema.vectorFields()) {
      faults.attempt(() -> checkVectors(batch, field));
    }
    for (SparseField field : schema.sparseFields()) {
      faults.attempt(() -> SparseValidator.check(batch, field));
    }
    for (Attribute attribute : schema.attributes()) {
      faults.attempt(() -> AttributeValidator.check(batch, attribute));
    }
    faults.check();
    if (schema.key().isDerived()) {
      checkKeys(batch);
      DigestValidator.check(batch, schema);
    }
    schema.attributes().forEach(attribute -> placeholders.check(batch, attribute));
    sources.forEach(source -> SourceValidator.check(batch, schema, source));
    unembedded.check(batch, schema);
  }

  /** Validates the rows of a batch, and checks that the filter of its guard fits the schema. */
  public void validate(EntryBatch batch) {
    validate(batch.changes());
    batch.guard().ifPresent(guard -> guard.bind(schema));
  }

  /** The order counts as well: a log keeps columns without their names. */
  private void checkColumns(Schema found) {
    String patchedFields = names(layouts.get(1)).get(layouts.get(0).getFields().size());
    Schema columns = layouts.get(names(found).contains(patchedFields) ? 1 : 0);
    List<String> expected = names(columns);
    for (String name : names(found)) {
      if (!expected.contains(name)) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_FIELD,
            "a batch with column '" + name + "'; expected only " + expected);
      }
    }
    if (!names(found).equals(expected)) {
      throw Invalid.record(
          "a batch with the columns "
              + names(found)
              + "; expected "
              + expected
              + ", each once and in this order");
    }
    for (int i = 0; i < expected.size(); i++) {
      ColumnConversion.checkType(found.getFields().get(i), columns.getFields().get(i));
    }
  }

  private static void checkOperations(VectorSchemaRoot batch) {
    for (int row = 0; row < batch.getRowCount(); row++) {
      WriteBatches.checkedOperation(batch, row);
    }
  }

  private static void checkIds(VectorSchemaRoot batch) {
    FieldVector ids = WriteBatches.ids(batch);
    Utf8Validator text = ids instanceof VarCharVector texts ? new Utf8Validator(texts) : null;
    for (int row = 0; row < batch.getRowCount(); row++) {
      if (ids.isNull(row)) {
        throw Invalid.record("row " + row + " of a batch has no id; every record needs one");
      }
      // Ids that differ in bytes must differ as text, or one of them could not be addressed.
      if (text != null && !text.isWellFormed(row)) {
        throw Invalid.record("the id in row " + row + " of a batch is not UTF-8; expected text");
      }
      // The id refuses what is too long or empty.
      Keys.id(ids, row);
    }
  }

  private void checkVectors(VectorSchemaRoot batch, VectorField field) {
    ChangeColumn changes = ChangeColumn.of(batch);
    FieldVector ids = WriteBatches.ids(batch);
    FixedSizeListVector lists = (FixedSizeListVector) batch.getVector(field.name());
    boolean nullComponents = lists.getDataVector().getNullCount() > 0;
    VectorColumn vectors = VectorColumn.of(lists, field);
    float[] components = new float[field.dimension()];
    for (int row = 0; row < batch.getRowCount(); row++) {
      if (!changes.writes(row, field.name())) {
        continue;
      }
      RecordId id = Keys.id(ids, row);
      if (lists.isNull(row)) {
        field.checkAbsent(id);
        continue;
      }
      for (int i = 0; nullComponents && i < field.dimension(); i++) {
        if (lists.getDataVector().isNull(row * field.dimension() + i)) {
          throw field.nullComponent(i, id);
        }
      }
      vectors.read(row, components, 0);
      field.check(components, id);
    }
  }

  /** A derived id is what its columns make; a patch need not have those that it leaves alone. */
  private void checkKeys(VectorSchemaRoot batch) {
    ChangeColumn changes = ChangeColumn.of(batch);
    List<String> names = schema.key().names();
    for (int row = 0; row < batch.getRowCount(); row++) {
      RecordId id = Keys.id(WriteBatches.ids(batch), row);
      List<@Nullable Object> values = KeyColumns.values(schema.key(), batch, row);
      for (int i = 0; i < names.size(); i++) {
        if (!changes.writes(row, names.get(i)) && !changes.isMerge(row)) {
          values.set(i, schema.key().values(id).get(i));
        }
      }
      schema.checkKey(id, values);
    }
  }

  private static List<String> names(Schema schema) {
    return schema.getFields().stream().map(Field::getName).toList();
  }
}
