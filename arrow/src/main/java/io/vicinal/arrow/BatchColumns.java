package io.vicinal.arrow;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** The columns of somebody else's write batch, under the names that a collection has for them. */
final class BatchColumns {
  private final Map<String, FieldVector> columns = new HashMap<>();
  private final Schema layout;

  /**
   * Matches the names.
   *
   * @param layouts see {@link WriteBatches#schemas}
   * @param faults gets the columns that are unknown or occur twice, and those of the key that lack
   */
  BatchColumns(
      CollectionSchema collection, List<Schema> layouts, VectorSchemaRoot batch, Faults faults) {
    List<String> known = names(layouts.get(1));
    List<String> unknown = new ArrayList<>();
    for (FieldVector column : batch.getFieldVectors()) {
      Optional<String> name = ColumnNames.match(column.getName(), known);
      if (name.isPresent() && columns.put(name.get(), column) != null) {
        faults.add(Invalid.record("column '" + name.get() + "' occurs twice in a batch"));
      } else if (name.isEmpty() && !ColumnNames.isLeftoverIndex(column.getName())) {
        unknown.add("'" + column.getName() + "'");
      }
    }
    if (!unknown.isEmpty()) {
      faults.add(
          new VicinalException(
              ErrorCode.UNKNOWN_FIELD,
              "a batch with column%s %s; expected only %s"
                  .formatted(
                      unknown.size() == 1 ? "" : "s",
                      String.join(", ", unknown),
                      collection.layout().order())));
    }
    for (String key : collection.key().names()) {
      if (!columns.containsKey(key) && !columns.containsKey(collection.idColumn())) {
        faults.add(Invalid.record("a batch without column '" + key + "'; every row needs an id"));
      }
    }
    this.layout = layouts.get(names(layouts.get(0)).containsAll(columns.keySet()) ? 0 : 1);
  }

  /** The first of the layouts that has all the columns. */
  Schema layout() {
    return layout;
  }

  @Nullable FieldVector find(String name) {
    return columns.get(name);
  }

  private static List<String> names(Schema schema) {
    return schema.getFields().stream().map(Field::getName).toList();
  }
}
