package io.vicinal.server.flight;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ColumnConversion;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.NearestQuery;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.util.Text;
import org.jspecify.annotations.Nullable;

/** Finds and reads the queries of a batch. */
final class QueryColumns {
  private QueryColumns() {}

  /**
   * The queries of a batch, in the order of its rows.
   *
   * @param filterColumn the column of their filters; they have none if null
   * @param first the number of the batch's first query, for messages
   */
  static List<NearestQuery> read(
      VectorSchemaRoot batch,
      VectorField field,
      @Nullable String filterColumn,
      long first,
      BufferAllocator allocator) {
    List<NearestQuery> queries = new ArrayList<>(batch.getRowCount());
    FieldVector column = find(batch, field);
    VarCharVector filters = filterColumn == null ? null : filters(batch, filterColumn);
    try (FieldVector vectors =
        ColumnConversion.convert(column, ArrowSchemas.vector(field), allocator)) {
      for (int row = 0; row < batch.getRowCount(); row++) {
        if (vectors.isNull(row)) {
          throw new VicinalException(
              ErrorCode.INVALID_VECTOR, "query " + (first + row) + " is null; expected a vector");
        }
        DenseVector query = ColumnValues.readVector(vectors, row);
        field.check(query, "query " + (first + row));
        Text filter = filters == null ? null : filters.getObject(row);
        queries.add(new NearestQuery(query, filter == null ? null : filter.toString()));
      }
    }
    return queries;
  }

  private static VarCharVector filters(VectorSchemaRoot batch, String name) {
    if (batch.getVector(name) instanceof VarCharVector filters) {
      return filters;
    }
    throw new VicinalException(
        ErrorCode.UNKNOWN_FIELD,
        "a batch of queries with the columns "
            + batch.getSchema().getFields()
            + "; expected their filters in '"
            + name
            + "', of type utf8");
  }

  private static FieldVector find(VectorSchemaRoot batch, VectorField field) {
    for (String name : List.of(NearestColumns.VECTOR, field.name())) {
      FieldVector column = batch.getVector(name);
      if (column != null) {
        return column;
      }
    }
    throw new VicinalException(
        ErrorCode.UNKNOWN_FIELD,
        "a batch of queries with the columns "
            + batch.getSchema().getFields().stream().map(Field::getName).toList()
            + "; expected the query vectors in '"
            + NearestColumns.VECTOR
            + "' or '"
            + field.name()
            + "'");
  }
}
