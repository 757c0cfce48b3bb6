package io.vicinal.spark;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsDeleteV2;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsRowLevelOperations;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RowLevelOperationBuilder;
import org.apache.spark.sql.connector.write.RowLevelOperationInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A collection as a table.
 *
 * @param name how Spark shows it
 * @param connection where it is
 * @param collection the name of the collection or of the snapshot
 * @param spec what it was when it was looked up; schemas do not change
 * @param defaults options that a read or write may override
 */
record VicinalTable(
    String name,
    ConnectionSettings connection,
    String collection,
    CollectionSpec spec,
    CaseInsensitiveStringMap defaults)
    implements SupportsRead,
        SupportsWrite,
        SupportsDeleteV2,
        SupportsRowLevelOperations,
        SupportsMetadataColumns {

  @Override
  public Column[] columns() {
    return SparkTypes.columns(SparkTypes.table(spec.schema()));
  }

  @Override
  public MetadataColumn[] metadataColumns() {
    DataType key = SparkTypes.table(spec.schema()).apply(CollectionSchema.ID).dataType();
    return new MetadataColumn[] {new DistanceColumn(), new KeyColumn(key)};
  }

  @Override
  public Map<String, String> properties() {
    return TableProperties.of(spec);
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(
        TableCapability.BATCH_READ,
        TableCapability.BATCH_WRITE,
        TableCapability.STREAMING_WRITE,
        TableCapability.TRUNCATE);
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    return new VicinalScanBuilder(this, merged(options));
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    return new VicinalWriteBuilder(this, info, writeSettings(info));
  }

  @Override
  public RowLevelOperationBuilder newRowLevelOperationBuilder(RowLevelOperationInfo info) {
    return () -> new RowChanges(this, info.command());
  }

  WriteSettings writeSettings(LogicalWriteInfo info) {
    return WriteSettings.of(merged(info.options()));
  }

  @Override
  public boolean canDeleteWhere(Predicate[] predicates) {
    return new PredicateTranslation(spec.schema()).translateAll(predicates).isPresent();
  }

  @Override
  public void deleteWhere(Predicate[] predicates) {
    PredicateTranslation.Translated condition =
        new PredicateTranslation(spec.schema())
            .translateAll(predicates)
            .orElseThrow(
                () ->
                    new VicinalException(
                        ErrorCode.INVALID_ARGUMENT,
                        "DELETE from collection '"
                            + collection
                            + "' where "
                            + Arrays.toString(predicates)
                            + "; expected a condition that the store can evaluate"));
    if (condition.filter().isEmpty()) {
      new Commit(open(), List.of(), CommitMode.REPLACE).ofJob();
    } else {
      RecordDeletion.run(open(), condition);
    }
  }

  /**
   * The table of a snapshot, which stays the same one however many are made.
   *
   * @param wanted its name, a sequence number or a moment; see {@link SnapshotAddress}
   */
  VicinalTable at(String wanted) {
    String snapshot = new SnapshotAddress(collection, wanted).choose(open().snapshots()).name();
    return load(
        new SnapshotAddress(name, snapshot).toString(),
        new SnapshotAddress(collection, snapshot).toString(),
        connection,
        defaults);
  }

  /** How plans name it. */
  String description() {
    return "Vicinal collection " + collection + " at " + connection.uri();
  }

  /** The collection, over this JVM's connection. */
  RemoteCollection open() {
    return Connections.to(connection).collection(collection);
  }

  private CaseInsensitiveStringMap merged(CaseInsensitiveStringMap overriding) {
    Map<String, String> all = new HashMap<>(defaults);
    all.putAll(overriding);
    return new CaseInsensitiveStringMap(all);
  }

  /** The table of a collection that exists. */
  static VicinalTable load(
      String name,
      String collection,
      ConnectionSettings connection,
      CaseInsensitiveStringMap defaults) {
    RemoteDatabase database = Connections.to(connection);
    return new VicinalTable(
        name, connection, collection, database.collection(collection).spec(), defaults);
  }

  /** Without the options, among which is a key: Spark logs tables and what holds them. */
  @Override
  public String toString() {
    return name;
  }
}
