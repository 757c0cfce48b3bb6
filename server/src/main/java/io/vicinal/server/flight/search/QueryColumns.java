package io.vicinal.server.flight.search;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.size.HeapSize;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ColumnConversion;
import io.vicinal.arrow.ColumnNames;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.server.flight.call.ClientBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/** Finds and reads the queries of a batch. */
final class QueryColumns {
  private QueryColumns() {}

  /**
   * The queries of a batch, in the order of its rows.
   *
   * @param field of their vectors; they have none if null
   * @param first the number of the batch's first query, for messages
   */
  static List<NearestQuery> read(
      ClientBatches sent,
      @Nullable VectorField field,
      NearestRequest command,
      long first,
      BufferAllocator allocator) {
    VectorSchemaRoot batch = sent.root();
    RequestMeter meter = RequestMeter.current();
    List<NearestQuery> queries = new ArrayList<>(batch.getRowCount());
    ColumnConversion conversion = new ColumnConversion(batch, sent.dictionaries(), allocator);
    IntFunction<String> owner = row -> "query " + (first + row);
    BiFunction<String, String, FieldVector> strings =
        (name, content) ->
            conversion.convert(
                find(batch, List.of(name), content),
                ArrowSchemas.column(name, ScalarType.STRING),
                owner);
    String filterColumn = command.filterColumn();
    // Without the column, the reranking itself says that it lacks a query.
    boolean hasTexts =
        command.keywords() != null
            || (command.search().reranksByQueries()
                && batch.getVector(NearestColumns.MATCH) != null);
    try (FieldVector vectors =
            field == null
                ? null
                : conversion.convert(
                    find(batch, List.of(NearestColumns.VECTOR, field.name()), "the query vectors"),
                    ArrowSchemas.vector(field),
                    owner);
        FieldVector texts = hasTexts ? strings.apply(NearestColumns.MATCH, "their texts") : null;
        FieldVector filters =
            filterColumn == null ? null : strings.apply(filterColumn, "their filters")) {
      for (int row = 0; row < batch.getRowCount(); row++) {
        DenseVector query = DenseVector.of();
        if (field != null && vectors != null && !vectors.isNull(row)) {
          query = ColumnValues.readVector(vectors, row);
          field.check(query, owner.apply(row));
        } else if (command.keywords() == null) {
          throw new VicinalException(
              ErrorCode.INVALID_VECTOR, owner.apply(row) + " is null; expected a vector");
        }
        String sql = string(filters, row);
        String text = string(texts, row);
        if (hasTexts && command.keywords() == null && (text == null || text.isBlank())) {
          throw new VicinalException(
              ErrorCode.INVALID_ARGUMENT,
              owner.apply(row) + " has no text; expected one that its neighbors are reranked by");
        }
        meter.take(HeapSize.ofValue(query) + HeapSize.ofValue(sql) + HeapSize.ofValue(text));
        queries.add(new NearestQuery(query, sql, text));
      }
    }
    return queries;
  }

  private static @Nullable String string(@Nullable FieldVector column, int row) {
    return column == null ? null : Objects.toString(column.getObject(row), null);
  }

  /** The first of some columns that the batch has. */
  private static FieldVector find(VectorSchemaRoot batch, List<String> names, String content) {
    List<String> present = batch.getSchema().getFields().stream().map(Field::getName).toList();
    return names.stream()
        .flatMap(name -> ColumnNames.match(name, present).stream())
        .findFirst()
        .map(batch::getVector)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                "a batch of queries with the columns %s; expected %s in '%s'"
                    .formatted(present, content, String.join("' or '", names))));
  }
}
