package io.vicinal.flink.columns;

import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.flink.columns.TableColumns.Column;
import java.util.Optional;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;

/**
 * Converts between sparse vectors and the rows of two arrays that a column holds them in, as {@link
 * ArrowSchemas} does. The two fields are matched by name.
 *
 * @param indices the position of that field in the row
 * @param values the position of the other
 * @param components the type of the values
 */
public record SparseRows(int indices, int values, ElementType components) {
  private static final int FIELDS = 2;

  /** The type that the catalog shows. */
  public static final DataType TYPE =
      DataTypes.ROW(
          DataTypes.FIELD(ArrowSchemas.INDICES, DataTypes.ARRAY(DataTypes.INT())),
          DataTypes.FIELD(ArrowSchemas.VALUES, DataTypes.ARRAY(DataTypes.FLOAT())));

  /** Those of a column, if it can hold sparse vectors. */
  public static Optional<SparseRows> find(Column column) {
    if (!(column.type() instanceof RowType row) || row.getFieldCount() != FIELDS) {
      return Optional.empty();
    }
    int indices = row.getFieldIndex(ArrowSchemas.INDICES);
    int values = row.getFieldIndex(ArrowSchemas.VALUES);
    boolean fits =
        indices >= 0
            && values >= 0
            && row.getTypeAt(indices) instanceof ArrayType array
            && array.getElementType().is(LogicalTypeRoot.INTEGER);
    return fits
        ? ColumnTypes.components(row.getTypeAt(values))
            .map(type -> new SparseRows(indices, values, type))
        : Optional.empty();
  }

  /**
   * Those of a sparse field's column.
   *
   * @throws ValidationException if it has another type
   */
  static SparseRows of(Column column) {
    return find(column)
        .orElseThrow(() ->
            new ValidationException(
                "column %s is a sparse vector field; expected %s".formatted(column, TYPE)));
  }

  /**
   * The vector at a position, which is not null. Doubles are rounded.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR}
   */
  SparseVector read(RowData row, int position) {
    RowData pair = row.getRow(position, FIELDS);
    if (pair.isNullAt(indices) || pair.isNullAt(values)) {
      throw refused("null in place of an array; expected both arrays, or a null column");
    }
    ArrayData given = pair.getArray(indices);
    for (int i = 0; i < given.size(); i++) {
      if (given.isNullAt(i)) {
        throw nullElement(ArrowSchemas.INDICES, i);
      }
    }
    float[] weights =
        ApiValues.vector(
                pair.getArray(values), components, i -> nullElement(ArrowSchemas.VALUES, i))
            .toArray();
    return SparseVector.of(given.toIntArray(), weights);
  }

  /** The row of a vector, in ascending order of its indices. */
  GenericRowData row(SparseVector vector) {
    GenericRowData pair = new GenericRowData(FIELDS);
    pair.setField(indices, new GenericArrayData(vector.indices()));
    pair.setField(values, InternalValues.components(vector.values(), components));
    return pair;
  }

  private static VicinalException nullElement(String field, int index) {
    return refused("null at position %d of '%s'; expected a number".formatted(index, field));
  }

  private static VicinalException refused(String what) {
    return new VicinalException(ErrorCode.INVALID_VECTOR, "a sparse vector with " + what);
  }
}
