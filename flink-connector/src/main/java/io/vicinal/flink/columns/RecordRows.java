package io.vicinal.flink.columns;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.columns.TableColumns.Column;
import java.util.List;
import org.apache.flink.table.data.GenericRowData;
import org.jspecify.annotations.Nullable;

/** The records of a collection as the rows of a {@link RowReader}. Immutable. */
public final class RecordRows {
  private final TableBinding binding;
  private final List<Column> columns;
  private final List<Source> sources;
  private final Projection projection;

  /** Finds the value of a column in a record. */
  private interface Source {
    @Nullable Object get(VectorRecord record);
  }

  RecordRows(RowReader reader, TableBinding binding) {
    this.binding = binding;
    this.columns = reader.columns();
    this.sources = columns.stream().map(column -> source(binding, column)).toList();
    this.projection = reader.projection(binding.key());
  }

  private static Source source(TableBinding binding, Column column) {
    TableColumn target = binding.target(column.name());
    String name = target.name();
    if (name.equals(binding.schema().idColumn())) {
      return record -> value(record.id());
    }
    if (target instanceof SparseField) {
      SparseRows rows = SparseRows.of(column);
      return record -> {
        SparseVector vector = record.sparseVectors().get(name);
        return vector == null ? null : rows.row(vector);
      };
    }
    return target instanceof VectorField
        ? record -> record.vectors().get(name)
        : record -> record.attributes().get(name);
  }

  /** An id as a {@code Long} or a {@code String}. */
  public static Object value(RecordId id) {
    return id instanceof RecordId.Int64 number ? number.value() : id.toString();
  }

  /** How the table meets the collection. */
  public TableBinding binding() {
    return binding;
  }

  /**
   * Refuses a later schema in which these rows would get values of other types, or none.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, naming the column
   */
  public void requireReadable(CollectionSchema later) {
    for (Column column : columns) {
      TableColumn target = binding.target(column.name());
      boolean readable;
      if (target.name().equals(binding.schema().idColumn())) {
        readable = true;
      } else if (target instanceof Attribute before) {
        readable =
            later
                .findAttribute(before.name())
                .filter(now ->
                    now.type().equals(before.type()) || ColumnTypes.fits(column.type(), now.type()))
                .isPresent();
      } else if (target instanceof SparseField) {
        readable = later.findSparseField(target.name()).isPresent();
      } else {
        readable = later.findVectorField(target.name()).isPresent();
      }
      if (!readable) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_FIELD,
            ("Cannot read column %s: it was dropped, renamed or widened while the job ran. Start"
                    + " the job again with the collection's current columns")
                .formatted(column));
      }
    }
  }

  /** What a node has to return for these rows. */
  public Projection projection() {
    return projection;
  }

  /**
   * A new row of the kind {@code +I}; what the record lacks is null.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if a column cannot hold its value
   */
  public GenericRowData read(VectorRecord record) {
    GenericRowData row = new GenericRowData(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      try {
        row.setField(i, InternalValues.of(sources.get(i).get(record), columns.get(i).type()));
      } catch (VicinalException e) {
        throw new VicinalException(
            e.code(),
            "record %s, column %s: %s".formatted(record.id(), columns.get(i), e.getMessage()));
      }
    }
    return row;
  }
}
