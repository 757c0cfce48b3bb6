package io.vicinal.flink.cdc;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.columns.ColumnTypes;
import io.vicinal.protocol.json.Json;
import org.apache.flink.cdc.common.data.ArrayData;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.cdc.common.types.ArrayType;
import org.apache.flink.cdc.common.types.DataTypeFamily;
import org.apache.flink.cdc.common.types.DataTypeRoot;
import org.apache.flink.table.api.ValidationException;

/** Vectors from arrays of floats or doubles, and from text as pgvector has it: {@code [1,2.5]}. */
final class Vectors {
  private Vectors() {}

  /** The type of the components in a column; refuses one that cannot hold vectors. */
  static ElementType components(Column column) {
    if (column.getType().is(DataTypeFamily.CHARACTER_STRING)) {
      return ElementType.FLOAT32;
    }
    return ColumnTypes.components(PipelineTypes.sql(column.getType()).getLogicalType())
        .orElseThrow(() ->
            new ValidationException(
                "column %s is for a vector field; expected ARRAY<FLOAT>, ARRAY<DOUBLE> or text"
                    .formatted(column.asSummaryString())));
  }

  /**
   * The vector in a value of a column.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR} if a component is no number
   */
  static DenseVector of(RecordId id, Column column, Object value, VectorField field) {
    if (!(column.getType() instanceof ArrayType type)) {
      return parse(id, column, value.toString());
    }
    ArrayData array = (ArrayData) value;
    boolean doubles = type.getElementType().is(DataTypeRoot.DOUBLE);
    float[] components = new float[array.size()];
    for (int i = 0; i < components.length; i++) {
      if (array.isNullAt(i)) {
        throw field.nullComponent(i, id);
      }
      components[i] = doubles ? (float) array.getDouble(i) : array.getFloat(i);
    }
    return DenseVector.of(components);
  }

  private static DenseVector parse(RecordId id, Column column, String text) {
    try {
      return DenseVector.of(Json.read(text, float[].class, "text"));
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.INVALID_VECTOR,
          "record %s, vector field '%s': expected a vector such as [1,2.5]; %s"
              .formatted(id, column.getName(), e.getMessage()));
    }
  }
}
