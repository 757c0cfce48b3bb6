package io.vicinal.tools.bench;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.ValueConversion;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** Gathers rows of attributes in row groups of the engine's size. For one thread. */
final class AttributeRowGroups implements AutoCloseable {
  /** As many rows as a row group of a segment has. */
  private static final int GROUP_ROWS = 8192;

  private final CollectionSchema table;
  private final Schema schema;
  private final BufferAllocator allocator;
  private final List<RowGroup> rowGroups = new ArrayList<>();
  private @Nullable VectorSchemaRoot open;
  private int openRows;

  AttributeRowGroups(CollectionSchema table, Schema schema, BufferAllocator allocator) {
    this.table = table;
    this.schema = schema;
    this.allocator = allocator;
  }

  /** Appends a row; {@code number} is its key unless a column holds keys. */
  void append(Map<String, @Nullable Object> row, int number) {
    VectorSchemaRoot rowGroup = open == null ? begin() : open;
    for (FieldVector target : rowGroup.getFieldVectors()) {
      String name = target.getName();
      Object value = row.get(name);
      if (name.equals(CollectionSchema.ID)) {
        RecordId id = row.containsKey(name) ? id(value, number) : RecordId.of(number);
        ColumnValues.writeId(target, openRows, id);
      } else if (value != null) {
        AttributeType type = table.attribute(name).type();
        Object stored = ValueConversion.convert(type, value, ScalarConverter.IMPORT);
        ColumnValues.write(type, target, openRows, Objects.requireNonNull(stored));
      }
    }
    if (++openRows == GROUP_ROWS) {
      seal();
    }
  }

  /** All rows, whose first user is the caller. */
  Rows finish() {
    seal();
    return Rows.of(rowGroups);
  }

  @Override
  public void close() {
    if (open != null) {
      open.close();
      open = null;
    }
    rowGroups.forEach(RowGroup::release);
    rowGroups.clear();
  }

  private VectorSchemaRoot begin() {
    VectorSchemaRoot root = VectorSchemaRoot.create(schema, allocator);
    root.getFieldVectors().forEach(FieldVector::allocateNew);
    open = root;
    openRows = 0;
    return root;
  }

  private void seal() {
    if (open != null) {
      open.setRowCount(openRows);
      rowGroups.add(RowGroup.of(open));
      open = null;
    }
  }

  private static RecordId id(@Nullable Object value, int number) {
    if (value instanceof String text) {
      return RecordId.of(text);
    }
    if (value instanceof Number integer) {
      return RecordId.of(integer.longValue());
    }
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "row " + number + " has no id; expected one in every row");
  }
}
