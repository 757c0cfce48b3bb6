package io.vicinal.spark.sync;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import java.io.FileNotFoundException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Delta table, whose changes come from its change data feed. That covers deletion vectors,
 * RESTORE and REPLACE TABLE, and leaves OPTIMIZE out.
 *
 * @param snapshot Delta's; reading it takes no Spark job, unlike DESCRIBE DETAIL
 */
record DeltaTable(
    SparkSession session,
    String name,
    Table table,
    Reflected snapshot,
    DeltaCommits commits,
    long commitId)
    implements LakeTable {
  private static final Logger logger = LoggerFactory.getLogger(DeltaTable.class);
  private static final String FEED = "delta.enableChangeDataFeed";
  private static final String PHYSICAL_NAME = "delta.columnMapping.physicalName";

  static DeltaTable of(SparkSession session, String name, Table table) {
    Reflected snapshot = new Reflected(table).call("initialSnapshot");
    if (snapshot.call("version").number() < 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "source " + name + " has no Delta log; expected a table");
    }
    if (!Boolean.parseBoolean(table.properties().get(FEED))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "source %s has no change feed; run ALTER TABLE %s SET TBLPROPERTIES ('%s' = 'true')"
              .formatted(name, name, FEED));
    }
    for (String lenient : List.of("ignoreMissingFiles", "ignoreCorruptFiles")) {
      String setting = "spark.sql.files." + lenient;
      if (Boolean.parseBoolean(session.conf().get(setting).strip())) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            "with %s, a sync would skip changes for good; run SET %s = false"
                .formatted(setting, setting));
      }
    }
    DeltaCommits commits =
        new DeltaCommits(
            new Path(table.properties().get(TableCatalog.PROP_LOCATION)),
            session.sessionState().newHadoopConf());
    return new DeltaTable(
        session, name, table, snapshot, commits, commits.idOf(snapshot.call("version").number()));
  }

  @Override
  public String id() {
    return snapshot.call("metadata").call("id").toString();
  }

  @Override
  public long version() {
    return snapshot.call("version").number();
  }

  @Override
  public StructType columns() {
    return (StructType) snapshot.call("schema").value();
  }

  /** The paths of physical names, which are the names themselves without column mapping. */
  @Override
  public Map<List<String>, String> fieldIds() {
    Map<List<String>, String> ids = new HashMap<>();
    collect(List.of(), "", columns(), ids);
    return ids;
  }

  private static void collect(
      List<String> path, String prefix, DataType type, Map<List<String>, String> ids) {
    if (type instanceof ArrayType array) {
      collect(path, prefix, array.elementType(), ids);
    } else if (type instanceof MapType map) {
      collect(path, prefix, map.valueType(), ids);
    } else if (type instanceof StructType struct) {
      for (StructField field : struct.fields()) {
        List<String> child = ColumnNames.child(path, field.name());
        String id = prefix + ColumnNames.quoted(physicalName(field));
        ids.put(child, id);
        collect(child, id + ".", field.dataType(), ids);
      }
    }
  }

  private static String physicalName(StructField field) {
    Metadata mapping = field.metadata();
    return mapping.contains(PHYSICAL_NAME) ? mapping.getString(PHYSICAL_NAME) : field.name();
  }

  /** The feed reads old files by the present partitioning. */
  @Override
  public String partitioning() {
    return Arrays.stream(columns().fields())
        .filter(column -> isPartition(column.name()))
        .map(DeltaTable::physicalName)
        .sorted()
        .collect(Collectors.joining(","));
  }

  private boolean isPartition(String column) {
    return (Boolean)
        snapshot.call("metadata").call("partitionColumns").call("contains", column).value();
  }

  @Override
  public String columnIdentity(String column) {
    StructField field = columns().apply(column);
    return physicalName(field) + " " + field.dataType().json() + " " + isPartition(column);
  }

  @Override
  public Optional<String> declaredKey() {
    return Optional.ofNullable(table.properties().get(PrimaryKey.PROPERTY));
  }

  @Override
  public Dataset<Row> rows() {
    return session.read().option("versionAsOf", version()).table(name);
  }

  @Override
  public OptionalLong find(SyncPosition position) {
    return commits.find(position.commitId(), version());
  }

  /** A plain version does not identify its commit, but the original can tell while it exists. */
  @Override
  public boolean divergesFrom(String original, SyncPosition position) {
    long since = position.commitId();
    if (!DeltaCommits.isPlainVersion(since) || original.equals(name)) {
      return false;
    }
    try (LakeTable other = LakeTables.open(session, original)) {
      return other instanceof DeltaTable delta && delta.commits.idOf(since) != commits.idOf(since);
    } catch (Exception e) {
      // Also those of Spark and Hadoop, which are checked and not declared.
      logger.warn(
          "Cannot open the earlier source {} ({}), so the sync assumes that it was moved to {}."
              + " If that is a copy with other commits, sync once with the option 'reload'",
          Printable.of(original),
          Printable.of(e.toString()),
          Printable.of(name));
      return false;
    }
  }

  /** RESTORE brings a dropped column back with its values, and the feed shows no change. */
  @Override
  public boolean startsAsNull(List<String> path, long since) {
    return !columns().apply(path.get(0)).metadata().contains(PHYSICAL_NAME)
        || session
            .sql("DESCRIBE HISTORY " + name)
            .where("version > " + since + " AND operation IN ('RESTORE', 'CLONE')")
            .isEmpty();
  }

  @Override
  public Changes changes(long since) {
    Column isRemoved = functions.col("_change_type").isin("delete", "update_preimage");
    Dataset<Row> feed =
        session
            .read()
            .option("readChangeFeed", true)
            .option("startingVersion", since + 1)
            .option("endingVersion", version())
            .table(name);
    return new Changes(
        feed.withColumn(SIGN, functions.when(isRemoved, -1).otherwise(1)),
        List.of(),
        Optional.empty());
  }

  /** Delta has many errors for a feed that was off, is truncated, or spans a schema change. */
  @Override
  public boolean isLostHistory(Throwable failure) {
    return failure instanceof FileNotFoundException
        || String.valueOf(failure.getMessage()).startsWith("[DELTA_");
  }

  @Override
  public void close() {}
}
