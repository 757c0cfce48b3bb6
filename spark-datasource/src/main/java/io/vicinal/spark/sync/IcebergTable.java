package io.vicinal.spark.sync;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import java.io.FileNotFoundException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;

/**
 * The main branch of an Iceberg table. Its changes are the difference between the files of two
 * snapshots, because Iceberg's changelog scan rejects delete files and cannot cross a rollback.
 */
final class IcebergTable implements LakeTable {
  /** The version of a table without a snapshot. */
  private static final long EMPTY = 0;

  /** Nessie gives every table this property, through its own catalog and through REST. */
  private static final String NESSIE_COMMIT = "nessie.commit.id";

  private final String name;
  private final Reflected table;
  private final long version;
  private final Reflected schema;
  private final IcebergScans scans;

  private IcebergTable(SparkSession session, String name, Reflected sparkTable) {
    this.name = name;
    this.table = sparkTable.call("table");
    this.version = table.find("currentSnapshot").map(IcebergTable::idOf).orElse(EMPTY);
    // After the snapshot, so that the schema has every column of its files.
    this.schema = table.call("schema");
    this.scans = new IcebergScans(session, sparkTable, columns());
  }

  static IcebergTable of(SparkSession session, String name, Table loaded, Identifier identifier) {
    // Iceberg resolves db.docs.branch_audit to the table db.docs.
    if (!loaded.name().toLowerCase(Locale.ROOT).endsWith(identifier.name().toLowerCase(Locale.ROOT))
        || !loaded.properties().containsKey("format-version")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "source " + name + " is a branch, tag, snapshot or metadata table; expected its table");
    }
    return new IcebergTable(session, name, new Reflected(loaded));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String id() {
    return table.call("uuid").toString();
  }

  @Override
  public long version() {
    return version;
  }

  @Override
  public String whyNotFound() {
    return properties().containsKey(NESSIE_COMMIT)
        ? "Nessie shows only the current snapshot of a table, whatever its retention"
        : LakeTable.super.whyNotFound();
  }

  private Map<?, ?> properties() {
    return (Map<?, ?>) table.call("properties").value();
  }

  @Override
  public StructType columns() {
    Reflected schemas = table.requireClass("org.apache.iceberg.spark.SparkSchemaUtil");
    return (StructType) schemas.call("convert", schema.value()).value();
  }

  @Override
  public Map<List<String>, String> fieldIds() {
    Map<List<String>, String> ids = new HashMap<>();
    fields().forEach((path, field) -> ids.put(path, field.call("fieldId").toString()));
    return ids;
  }

  private Map<List<String>, Reflected> fields() {
    Map<List<String>, Reflected> fields = new HashMap<>();
    collect(List.of(), schema.call("asStruct"), fields);
    return fields;
  }

  private static void collect(
      List<String> path, Reflected type, Map<List<String>, Reflected> fields) {
    String kind = type.call("typeId").toString();
    if (kind.equals("LIST") || kind.equals("MAP")) {
      collect(path, type.call(kind.equals("LIST") ? "elementType" : "valueType"), fields);
    } else if (kind.equals("STRUCT")) {
      for (Reflected field : type.call("fields").elements()) {
        List<String> child = ColumnNames.child(path, field.call("name").toString());
        fields.put(child, field);
        collect(child, field.call("type"), fields);
      }
    }
  }

  @Override
  public String columnIdentity(String column) {
    return field(column).call("fieldId") + " " + field(column).call("type");
  }

  private Reflected field(String column) {
    return schema.call("asStruct").call("field", column);
  }

  @Override
  public Optional<String> declaredKey() {
    Set<?> identifiers = (Set<?>) schema.call("identifierFieldNames").value();
    if (identifiers.isEmpty()) {
      return Optional.ofNullable((String) properties().get(PrimaryKey.PROPERTY));
    }
    return Optional.of(
        identifiers.stream()
            .map(String::valueOf)
            .sorted(Comparator.comparingInt(List.of(columns().fieldNames())::indexOf))
            .map(ColumnNames::quoted)
            .collect(Collectors.joining(",")));
  }

  @Override
  public Dataset<Row> rows() {
    return scans.read(tasks(version));
  }

  @Override
  public OptionalLong find(SyncPosition position) {
    LongStream ids = table.call("snapshots").elements().stream().mapToLong(IcebergTable::idOf);
    long[] found = LongStream.concat(ids, LongStream.of(EMPTY)).filter(position::isAt).toArray();
    return found.length == 1 ? OptionalLong.of(found[0]) : OptionalLong.empty();
  }

  @Override
  public boolean startsAsNull(List<String> path, long since) {
    Reflected field = Objects.requireNonNull(fields().get(path));
    return !field.has("initialDefault") || field.find("initialDefault").isEmpty();
  }

  @Override
  public Changes changes(long since) {
    List<Reflected> writes = new ArrayList<>();
    for (long id = version; id != since; ) {
      Reflected snapshot = table.find("snapshot", id).orElse(null);
      if (snapshot == null) {
        // After a rollback, deleted rows may be back: all files that differ are read whole.
        return difference(since, version, false);
      }
      if (!snapshot.find("operation").map(Reflected::toString).orElse("").equals("replace")) {
        writes.add(snapshot);
      }
      id = parentOf(snapshot);
    }
    // Compactions before the first write and after the last need not be read.
    return writes.isEmpty()
        ? difference(EMPTY, EMPTY, true)
        : difference(parentOf(writes.get(writes.size() - 1)), idOf(writes.get(0)), true);
  }

  private Changes difference(long from, long to, boolean isForward) {
    Map<String, List<Reflected>> before = byFile(tasks(from));
    Map<String, List<Reflected>> after = byFile(tasks(to));
    List<Reflected> survivorsBefore = new ArrayList<>();
    List<Reflected> survivorsAfter = new ArrayList<>();
    for (String file : List.copyOf(before.keySet())) {
      List<Reflected> then = before.getOrDefault(file, List.of());
      List<Reflected> now = after.getOrDefault(file, List.of());
      if (deleteFiles(then).equals(deleteFiles(now))) {
        before.remove(file);
        after.remove(file);
      } else if (isForward && then.size() == now.size()) {
        survivorsBefore.addAll(before.remove(file));
        survivorsAfter.addAll(after.remove(file));
      }
    }
    FileChanges.Groups files = new FileChanges(all(before), all(after)).grouped();
    return new Changes(
        signed(files.others()),
        files.rewrites().stream().map(this::signed).toList(),
        survivorsBefore.isEmpty()
            ? Optional.empty()
            : Optional.of(signed(new FileChanges(survivorsBefore, survivorsAfter))));
  }

  private Dataset<Row> signed(FileChanges files) {
    return scans
        .read(files.removed())
        .withColumn(SIGN, functions.lit(-1))
        .union(scans.read(files.added()).withColumn(SIGN, functions.lit(1)));
  }

  /** The data files of a snapshot, each with the delete files that apply to it. */
  private List<Reflected> tasks(long snapshot) {
    if (snapshot == EMPTY) {
      return List.of();
    }
    Reflected plan = table.call("newScan").call("useSnapshot", snapshot).call("planFiles");
    try {
      return plan.elements();
    } finally {
      plan.run("close");
    }
  }

  /** A table may list a file twice, and then has its rows twice. */
  private static Map<String, List<Reflected>> byFile(List<Reflected> tasks) {
    return new HashMap<>(
        tasks.stream().collect(Collectors.groupingBy(task -> location(task.call("file")))));
  }

  private static List<Reflected> all(Map<String, List<Reflected>> tasks) {
    return tasks.values().stream().flatMap(List::stream).toList();
  }

  private static List<List<String>> deleteFiles(List<Reflected> tasks) {
    return tasks.stream()
        .map(task -> task.call("deletes").elements())
        .map(files -> files.stream().map(IcebergTable::location).sorted().toList())
        .toList();
  }

  /** Iceberg 1.7 added location, and deprecated path. */
  private static String location(Reflected file) {
    return file.call(file.has("location") ? "location" : "path").toString();
  }

  private static long idOf(Reflected snapshot) {
    return snapshot.call("snapshotId").number();
  }

  private static long parentOf(Reflected snapshot) {
    return snapshot.find("parentId").map(Reflected::number).orElse(EMPTY);
  }

  @Override
  public boolean isLostHistory(Throwable failure) {
    return failure instanceof FileNotFoundException
        || failure.getClass().getName().equals("org.apache.iceberg.exceptions.NotFoundException");
  }

  @Override
  public void close() {
    scans.close();
  }
}
