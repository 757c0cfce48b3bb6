package io.vicinal.spark.write;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ListType;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.KeyColumn;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/** Refuses, row by row, all that a node would refuse a whole batch for. Immutable. */
final class RowCheck {
  private final CollectionSchema schema;
  private final StructType columns;
  private final int idOrdinal;
  private final int[] vectorOrdinals;
  private final List<Attribute> attributes;
  private final int[] attributeOrdinals;

  /** For rows of these columns, among which are the id and every vector of the schema. */
  RowCheck(CollectionSchema schema, StructType columns) {
    this.schema = schema;
    this.columns = columns;
    this.idOrdinal = columns.fieldIndex(CollectionSchema.ID);
    this.vectorOrdinals =
        schema.vectorFields().stream()
            .map(VectorField::name)
            .mapToInt(columns::fieldIndex)
            .toArray();
    List<String> names = List.of(columns.fieldNames());
    this.attributes =
        schema.attributes().stream().filter(each -> names.contains(each.name())).toList();
    this.attributeOrdinals =
        attributes.stream().map(Attribute::name).mapToInt(columns::fieldIndex).toArray();
  }

  /** Those that the rows have: the collection may have got more since the query was planned. */
  List<Attribute> attributes() {
    return attributes;
  }

  /**
   * Checks a row.
   *
   * @return its vectors in the order of their fields, since they had to be read anyway
   * @throws RefusedRowException naming the record and the column
   */
  float[][] admit(InternalRow row) {
    List<VectorField> fields = schema.vectorFields();
    float[][] vectors = new float[fields.size()][];
    int ordinal = idOrdinal;
    try {
      RecordId id = id(row);
      for (int i = 0; i < vectors.length; i++) {
        ordinal = vectorOrdinals[i];
        vectors[i] = vector(id, fields.get(i), row, ordinal);
      }
      for (int i = 0; i < attributeOrdinals.length; i++) {
        ordinal = attributeOrdinals[i];
        checkAttribute(id, attributes.get(i), row, ordinal);
      }
    } catch (VicinalException e) {
      String key = row.isNullAt(idOrdinal) ? null : row.get(idOrdinal, idType()).toString();
      throw new RefusedRowException(key, columns.apply(ordinal).name(), e);
    }
    return vectors;
  }

  private DataType idType() {
    return columns.apply(idOrdinal).dataType();
  }

  private RecordId id(InternalRow row) {
    if (row.isNullAt(idOrdinal)) {
      throw invalid("a row has no id: column 'id' is null; expected a key");
    }
    RecordId id = KeyColumn.read(schema.idType(), row, idOrdinal);
    if (idType().equals(DataTypes.StringType) && !row.getUTF8String(idOrdinal).isValid()) {
      throw invalid("record " + id + ": column 'id' is not UTF-8; expected text");
    }
    return id;
  }

  private static float[] vector(RecordId id, VectorField field, InternalRow row, int ordinal) {
    if (row.isNullAt(ordinal)) {
      throw invalid(place(id, field) + "the vector is null; every record needs one");
    }
    ArrayData array = row.getArray(ordinal);
    if (array.numElements() != field.dimension()) {
      field.checkDimension(array.numElements(), owner(id));
    }
    for (int i = 0; i < field.dimension(); i++) {
      if (array.isNullAt(i)) {
        throw new VicinalException(
            ErrorCode.INVALID_VECTOR,
            place(id, field) + "component " + i + " is null; expected a finite number");
      }
    }
    float[] components = array.toFloatArray();
    if (!isPlain(components)) {
      field.check(components, 0, owner(id));
    }
    return components;
  }

  /** Whether all is well at first sight: no message needs to be prepared then. */
  private static boolean isPlain(float[] components) {
    boolean zero = true;
    for (float component : components) {
      if (!Float.isFinite(component)) {
        return false;
      }
      zero &= component == 0;
    }
    return !zero;
  }

  private static void checkAttribute(
      RecordId id, Attribute attribute, InternalRow row, int ordinal) {
    if (row.isNullAt(ordinal)) {
      return;
    }
    if (attribute.type() instanceof ListType list) {
      ArrayData elements = row.getArray(ordinal);
      for (int i = 0; i < elements.numElements(); i++) {
        if (elements.isNullAt(i)) {
          throw invalid(
              place(id, attribute)
                  + ("element " + i + " of the list is null; expected lists without nulls"));
        }
        if (isBrokenText(list.element(), elements, i)) {
          throw invalid(
              place(id, attribute) + "element " + i + " of the list is not UTF-8; expected text");
        }
      }
    } else if (isBrokenText(attribute.type(), row, ordinal)) {
      throw invalid(place(id, attribute) + "the value is not UTF-8; expected text");
    }
  }

  /** Spark's strings hold any bytes, as after a cast from BINARY. */
  private static boolean isBrokenText(AttributeType type, SpecializedGetters source, int ordinal) {
    return (type == ScalarType.STRING || type == ScalarType.JSON)
        && !source.getUTF8String(ordinal).isValid();
  }

  private static String owner(RecordId id) {
    return "record " + id;
  }

  private static String place(RecordId id, VectorField field) {
    return owner(id) + ", vector field '" + field.name() + "': ";
  }

  private static String place(RecordId id, Attribute attribute) {
    return owner(id) + ", attribute '" + attribute.name() + "': ";
  }

  private static VicinalException invalid(String message) {
    return new VicinalException(ErrorCode.INVALID_RECORD, message);
  }
}
