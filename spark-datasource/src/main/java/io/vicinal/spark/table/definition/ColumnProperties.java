package io.vicinal.spark.table.definition;

import static io.vicinal.api.internal.rules.ColumnProperties.SYNC_TEXT;
import static io.vicinal.api.internal.rules.ColumnProperties.SYNC_VECTOR;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.MllibVectors;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Has the connector's table properties that name a column follow its rename or its drop. */
public final class ColumnProperties {
  /** The columns that a sync copies, separated by commas. */
  public static final String SYNC_COLUMNS = "sync.columns";

  /** What a sync of release 0.2.0 has kept of its source's columns, separated by commas. */
  public static final String SYNC_HASHES = "sync.column-ids";

  private ColumnProperties() {}

  /** A schema that a change has made, with properties that fit it. */
  static CollectionSchema following(SchemaChange change, CollectionSchema schema) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    Optional<SyncedFields> synced = SyncedFields.in(properties);
    if (change instanceof SchemaChange.Drop || change instanceof SchemaChange.Rename) {
      // A hash that fits no column has the next sync reload.
      properties.computeIfPresent(SYNC_HASHES, (key, hashes) -> hashes + ",0");
    }
    if (change instanceof SchemaChange.Drop drop) {
      synced.ifPresent(fields -> fields.dropped(drop.path()).store(properties));
      if (drop.path().size() == 1) {
        properties.remove(MllibVectors.PROPERTY + drop.path().get(0));
      }
    } else if (change instanceof SchemaChange.Rename rename) {
      synced.ifPresent(fields -> fields.renamed(rename.path(), rename.name()).store(properties));
      if (rename.path().size() == 1) {
        rename(properties, rename.path().get(0), rename.name());
      }
    }
    return schema.withLayout(schema.layout().withProperties(properties));
  }

  private static void rename(Map<String, String> properties, String former, String name) {
    List<String> pending =
        properties.keySet().stream()
            .filter(key -> TableProperties.columnOf(key).filter(name::equalsIgnoreCase).isPresent())
            .sorted()
            .toList();
    if (!pending.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot rename '%s' to '%s': the properties %s wait for a new column; UNSET them first"
              .formatted(former, name, pending));
    }
    Optional.ofNullable(properties.remove(MllibVectors.PROPERTY + former))
        .ifPresent(type -> properties.put(MllibVectors.PROPERTY + name, type));
    UnaryOperator<String> renamed = each -> each.strip().equalsIgnoreCase(former) ? name : each;
    properties.computeIfPresent(SYNC_TEXT, (key, column) -> renamed.apply(column));
    properties.computeIfPresent(SYNC_VECTOR, (key, column) -> renamed.apply(column));
    properties.computeIfPresent(
        SYNC_COLUMNS,
        (key, columns) ->
            Arrays.stream(columns.split(",", -1)).map(renamed).collect(Collectors.joining(",")));
  }
}
