package io.vicinal.spark.write.row;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.spark.columns.MllibVectors;
import io.vicinal.spark.columns.SparkArrays;
import io.vicinal.spark.columns.SparkValues;
import io.vicinal.spark.columns.SparseVectors;
import java.io.CharConversionException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Reads rows and holds them to the rules of the api, so that a node refuses no batch for a single
 * row. Immutable.
 *
 * <p>Scalars and lists of scalars, which are most values, stay where they are unless they are null
 * or hold a broken string: Spark's type says all else about them.
 */
public final class RowCheck {
  private final PrimaryKey key;
  private final List<VectorField> fields;
  private final List<SparseField> sparseFields;
  private final List<Attribute> attributes;
  private final RowColumns columns;
  private final int[] keyOrdinals;
  private final int[] vectorOrdinals;
  private final int[] sparseOrdinals;
  private final int[] attributeOrdinals;
  private final @Nullable String placeholder;

  /** A row that fits, with what had to be read of it to find that out. */
  public static final class Admitted {
    public final RecordId id;

    /** In the order of the vector fields; null where the row has none. */
    final float[][] vectors;

    /** In the order of the sparse fields; null where the row has none. */
    final @Nullable SparseVector[] sparse;

    /** In the order of {@link #attributes}; null where the value is null or was left in the row. */
    final @Nullable Object[] values;

    private Admitted(RecordId id, int vectors, int sparse, int values) {
      this.id = id;
      this.vectors = new float[vectors][];
      this.sparse = new SparseVector[sparse];
      this.values = new Object[values];
    }
  }

  /** For rows of these columns; see {@link RowColumns#of}. */
  public RowCheck(CollectionSchema schema, StructType given) {
    RowColumns found = RowColumns.of(schema, given);
    this.columns = found;
    this.placeholder = PlaceholderProperty.in(schema).orElse(null);
    this.key = schema.key();
    this.fields = schema.vectorFields();
    this.sparseFields = schema.sparseFields();
    this.attributes =
        schema.attributes().stream()
            .filter(each -> found.ordinal(each) != RowColumns.ABSENT)
            .toList();
    this.keyOrdinals = key.columns().stream().mapToInt(found::ordinal).toArray();
    this.vectorOrdinals = fields.stream().mapToInt(found::ordinal).toArray();
    this.sparseOrdinals = sparseFields.stream().mapToInt(found::ordinal).toArray();
    this.attributeOrdinals = attributes.stream().mapToInt(found::ordinal).toArray();
  }

  /** Those that the rows have: the collection may have got more since the query was planned. */
  List<Attribute> attributes() {
    return attributes;
  }

  /** The place in a row of one of {@link #attributes}. */
  int ordinal(Attribute attribute) {
    return columns.ordinal(attribute);
  }

  /**
   * Checks a row.
   *
   * @throws RefusedRowException naming the record and the column
   */
  public Admitted admit(InternalRow row) {
    Admitted admitted =
        new Admitted(id(row), fields.size(), sparseFields.size(), attributes.size());
    int ordinal = 0;
    try {
      for (int i = 0; i < vectorOrdinals.length; i++) {
        ordinal = vectorOrdinals[i];
        if (ordinal == RowColumns.ABSENT || row.isNullAt(ordinal)) {
          fields.get(i).checkAbsent(admitted.id);
        } else {
          admitted.vectors[i] = vector(admitted.id, fields.get(i), row, ordinal);
        }
      }
      for (int i = 0; i < sparseOrdinals.length; i++) {
        ordinal = sparseOrdinals[i];
        if (ordinal != RowColumns.ABSENT && !row.isNullAt(ordinal)) {
          admitted.sparse[i] = sparse(admitted.id, row, ordinal);
        }
      }
      for (int i = 0; i < attributeOrdinals.length; i++) {
        ordinal = attributeOrdinals[i];
        Attribute attribute = attributes.get(i);
        if (row.isNullAt(ordinal) || !ColumnWriter.canCopy(attribute.type(), row, ordinal)) {
          admitted.values[i] = SparkValues.read(attribute.type(), row, ordinal);
          attribute.check(admitted.values[i], admitted.id);
        }
        if (placeholder != null) {
          Object value = SparkValues.read(attribute.type(), row, ordinal);
          PlaceholderProperty.check(placeholder, admitted.id, attribute, value);
        }
      }
      return admitted;
    } catch (VicinalException e) {
      int failed = ordinal;
      boolean lacksVector =
          Arrays.stream(vectorOrdinals).anyMatch(each -> each == failed && row.isNullAt(each));
      throw new RefusedRowException(
          admitted.id.toString(), columns.at(ordinal).name(), e, lacksVector);
    } catch (CharConversionException e) {
      throw unreadable(admitted.id.toString(), ordinal, e);
    }
  }

  /**
   * Checks a row, and reads all its values.
   *
   * @throws RefusedRowException as {@link #admit} does
   */
  public VectorRecord record(InternalRow row) throws CharConversionException {
    Admitted admitted = admit(row);
    Map<String, DenseVector> vectors = new HashMap<>();
    for (int i = 0; i < fields.size(); i++) {
      if (admitted.vectors[i] != null) {
        vectors.put(fields.get(i).name(), DenseVector.of(admitted.vectors[i]));
      }
    }
    Map<String, SparseVector> sparse = new HashMap<>();
    for (int i = 0; i < sparseFields.size(); i++) {
      SparseVector vector = admitted.sparse[i];
      if (vector != null) {
        sparse.put(sparseFields.get(i).name(), vector);
      }
    }
    Map<String, Object> values = new HashMap<>();
    for (int i = 0; i < attributes.size(); i++) {
      Object value = SparkValues.read(attributes.get(i).type(), row, attributeOrdinals[i]);
      if (value != null) {
        values.put(attributes.get(i).name(), value);
      }
    }
    return new VectorRecord(admitted.id, vectors, sparse, values);
  }

  /** The id of a row, unless its key is invalid. */
  public Optional<RecordId> findId(InternalRow row) {
    try {
      return Optional.of(id(row));
    } catch (RefusedRowException e) {
      return Optional.empty();
    }
  }

  /**
   * The id that the key of a row makes.
   *
   * @throws RefusedRowException if it makes none
   */
  public RecordId id(InternalRow row) {
    int ordinal = keyOrdinals[0];
    if (keyOrdinals.length == 1
        && key.columns().get(0).type() == ScalarType.INT64
        && !row.isNullAt(ordinal)) {
      return RecordId.of(row.getLong(ordinal));
    }
    List<@Nullable Object> values = new ArrayList<>(keyOrdinals.length);
    try {
      for (Attribute column : key.columns()) {
        ordinal = keyOrdinals[values.size()];
        values.add(SparkValues.read(column.type(), row, ordinal));
      }
      return key.id(values);
    } catch (VicinalException e) {
      int firstNull = values.indexOf(null);
      String text = values.size() == 1 ? Objects.toString(values.get(0), null) : values.toString();
      throw new RefusedRowException(
          text, columns.at(keyOrdinals[Math.max(0, firstNull)]).name(), e);
    } catch (CharConversionException e) {
      throw unreadable(row.get(ordinal, columns.at(ordinal).dataType()).toString(), ordinal, e);
    }
  }

  /** Whether an admitted row has exactly these components in a vector field. */
  public boolean hasVector(InternalRow row, VectorField field, float[] components) {
    int ordinal = columns.ordinal(field);
    return !row.isNullAt(ordinal)
        && Arrays.equals(vector(id(row), field, row, ordinal), components);
  }

  private float[] vector(RecordId id, VectorField field, InternalRow row, int ordinal) {
    float[] components;
    if (columns.at(ordinal).dataType() instanceof ArrayType type) {
      ArrayData array = row.getArray(ordinal);
      if (SparkArrays.hasNull(array)) {
        IntStream nulls = IntStream.range(0, array.numElements()).filter(array::isNullAt);
        throw field.nullComponent(nulls.findFirst().orElseThrow(), id);
      }
      components =
          type.elementType().equals(DataTypes.FloatType)
              ? array.toFloatArray()
              : SparkArrays.rounded(array);
    } else {
      // First, since a sparse vector of any dimension is short.
      int dimension = MllibVectors.dimension(row, ordinal);
      if (dimension != field.dimension()) {
        field.checkDimension(dimension, "record " + id);
      }
      components = MllibVectors.components(row, ordinal);
    }
    field.check(components, id);
    return components;
  }

  private SparseVector sparse(RecordId id, InternalRow row, int ordinal) {
    StructField column = columns.at(ordinal);
    try {
      return SparseVectors.read(column.dataType(), row, ordinal);
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(), "record %s, column '%s': %s".formatted(id, column.name(), e.getMessage()), e);
    }
  }

  private RefusedRowException unreadable(String id, int ordinal, CharConversionException cause) {
    String column = columns.at(ordinal).name();
    String message = "record %s, column '%s': %s".formatted(id, column, cause.getMessage());
    return new RefusedRowException(
        id, column, new VicinalException(ErrorCode.INVALID_RECORD, message, cause));
  }
}
