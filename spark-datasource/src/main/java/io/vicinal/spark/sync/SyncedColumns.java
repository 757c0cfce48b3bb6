package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.core.key.Keys;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.table.definition.ColumnProperties;
import io.vicinal.spark.table.definition.SyncedFields;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Remembers, in a collection's properties, which fields of its source it has.
 *
 * <p>Release 0.2.0 kept a hash of the name, id and type of each column. These stay until a column
 * changes, since a sync whose key may not alter the collection has to go on.
 *
 * @param fields the source's ids of the collection's columns and fields
 * @param isComplete false if the hashes have one that fits no column of the source any more
 */
record SyncedColumns(SyncedFields fields, boolean isComplete, boolean keepsPartitioning) {
  private static final String HASHES = ColumnProperties.SYNC_HASHES;
  private static final String PARTITIONING = "sync.partitioning";

  /** What a collection has of a source, unless it follows another or none. */
  static Optional<SyncedColumns> of(SyncTarget target, LakeTable source) {
    if (!target.state().sourceId().equals(source.id())) {
      return Optional.empty();
    }
    CollectionSchema schema = target.schema();
    Map<String, String> properties = schema.layout().properties();
    boolean keepsPartitioning =
        properties.getOrDefault(PARTITIONING, "").equals(source.partitioning());
    return SyncedFields.in(properties)
        .map(fields -> new SyncedColumns(fields, true, keepsPartitioning))
        .or(() -> Optional.of(ofHashes(schema, source)));
  }

  private static SyncedColumns ofHashes(CollectionSchema schema, LakeTable source) {
    Set<String> hashes = hashesIn(schema.layout().properties());
    Map<String, String> storedNames = new HashMap<>();
    for (String column : source.columns().fieldNames()) {
      String identity = source.columnIdentity(column);
      schema.layout().order().stream()
          .filter(stored -> hashes.contains(hash(stored, identity)))
          .findFirst()
          .ifPresent(stored -> storedNames.put(column, stored));
    }
    Map<String, List<String>> paths = new HashMap<>();
    source
        .fieldIds()
        .forEach((path, id) -> {
          List<String> stored = new ArrayList<>(path);
          if (storedNames.containsKey(path.get(0))) {
            stored.set(0, storedNames.get(path.get(0)));
            paths.put(id, stored);
          }
        });
    return new SyncedColumns(new SyncedFields(paths), storedNames.size() == hashes.size(), true);
  }

  /** Has the properties of a collection say that it has some columns of a source. */
  static void store(LakeTable source, List<String> columns, Map<String, String> properties) {
    Set<String> hashes =
        columns.stream()
            .map(column -> hash(column, source.columnIdentity(column)))
            .collect(Collectors.toSet());
    if (SyncedFields.in(properties).isEmpty() && hashes.equals(hashesIn(properties))) {
      return;
    }
    Map<String, List<String>> paths = new HashMap<>();
    source.fieldIds().forEach((path, id) -> paths.put(id, path));
    paths.values().removeIf(path -> !columns.contains(path.get(0)));
    new SyncedFields(paths).store(properties);
    properties.put(PARTITIONING, source.partitioning());
    properties.remove(HASHES);
  }

  private static Set<String> hashesIn(Map<String, String> properties) {
    return Set.copyOf(List.of(properties.getOrDefault(HASHES, "").split(",", -1)));
  }

  private static String hash(String column, String identity) {
    byte[] text = (ColumnNames.quoted(column) + identity).getBytes(StandardCharsets.UTF_8);
    return Long.toHexString(Keys.hash(text));
  }

  /** What the source now calls the columns that it has kept, by their names in the collection. */
  Map<String, String> sourceNames(LakeTable source) {
    Map<String, String> names = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    source
        .fieldIds()
        .forEach((path, id) -> {
          List<String> stored = fields.paths().getOrDefault(id, List.of());
          if (path.size() == 1 && stored.size() == 1) {
            names.put(stored.get(0), path.get(0));
          }
        });
    return names;
  }
}
