package io.vicinal.spark.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.PresentAddress;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.columns.KeyColumn;
import io.vicinal.spark.columns.ScannedColumn;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.CollectionTable;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.directory.LeasedVersion;
import io.vicinal.spark.interop.ColumnTable;
import io.vicinal.spark.interop.Spark41;
import io.vicinal.spark.read.PredicateTranslation;
import io.vicinal.spark.read.VicinalScanBuilder;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.table.definition.Partitioning;
import io.vicinal.spark.table.definition.TableProperties;
import io.vicinal.spark.write.Commit;
import io.vicinal.spark.write.Evolution;
import io.vicinal.spark.write.RecordDeletion;
import io.vicinal.spark.write.WriteDestination;
import io.vicinal.spark.write.WriteSettings;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsDeleteV2;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsRowLevelOperations;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RowLevelOperationBuilder;
import org.apache.spark.sql.connector.write.RowLevelOperationInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A collection as a table. Spark plans writes on a {@link WriteTarget}. Thread safe. */
public sealed class VicinalTable
    implements ColumnTable,
        CollectionTable,
        SupportsRead,
        SupportsWrite,
        SupportsDeleteV2,
        SupportsRowLevelOperations,
        SupportsMetadataColumns
    permits WriteTarget {
  private static final Logger logger = LoggerFactory.getLogger(VicinalTable.class);

  private final String name;
  private final CollectionHandle collection;

  private final CaseInsensitiveStringMap defaults;
  private final ForeignOptions foreign;

  private final boolean showsSparseFields;

  /** Whether {@link #at} has made it, so that no option of time travel is left to apply. */
  private final boolean hasTravelled;

  /** What {@link #at} gave the first scan, so that all actions of a DataFrame read one state. */
  private final Map<String, VicinalTable> pinned = new ConcurrentHashMap<>();

  /** A stream builds a write for each epoch, and is warned only at the first. */
  private final AtomicBoolean isFirstWrite = new AtomicBoolean(true);

  /** By query: the later epochs of a stream write in the schema that its first has made. */
  private final Map<String, WriteDestination> destinations = new ConcurrentHashMap<>();

  /** The table of a collection, under the name that plans show. */
  public VicinalTable(String name, CollectionHandle collection, CaseInsensitiveStringMap defaults) {
    this(name, collection, defaults, SparseColumns.areShown(collection.schema(), defaults), false);
  }

  /** The same table, for a subclass. */
  VicinalTable(VicinalTable table) {
    this(table.name, table.collection, table.defaults, table.showsSparseFields, table.hasTravelled);
  }

  private VicinalTable(
      String name,
      CollectionHandle collection,
      CaseInsensitiveStringMap defaults,
      boolean showsSparseFields,
      boolean hasTravelled) {
    this.hasTravelled = hasTravelled;
    this.showsSparseFields = showsSparseFields;
    this.name = name;
    this.collection = collection;
    this.defaults = defaults;
    this.foreign = new ForeignOptions("table " + name);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public CollectionHandle collection() {
    return collection;
  }

  /** Options that a read or write may override. */
  public CaseInsensitiveStringMap defaults() {
    return defaults;
  }

  /** This table as the target of a write. */
  public VicinalTable forWrite() {
    return LoadedTarget.of(this);
  }

  @Override
  public Column[] columns() {
    return SparkTypes.columns(shown());
  }

  /** See {@link SparseColumns}. */
  boolean showsSparseFields() {
    return showsSparseFields;
  }

  /** The columns that this session sees. */
  StructType shown() {
    CollectionSchema schema = collection.schema();
    return DataTypes.createStructType(
        Arrays.stream(SparkTypes.table(schema).fields())
            .filter(column -> showsSparseFields || schema.findSparseField(column.name()).isEmpty())
            .toList());
  }

  @Override
  public MetadataColumn[] metadataColumns() {
    CollectionSchema schema = collection.schema();
    return Stream.<MetadataColumn>concat(
            Stream.of(DistanceColumn.of(schema), KeyColumn.of(schema)),
            ScannedColumn.allOf(schema).stream())
        .toArray(MetadataColumn[]::new);
  }

  @Override
  public Transform[] partitioning() {
    return Partitioning.of(collection.schema());
  }

  @Override
  public Map<String, String> properties() {
    Map<String, String> properties = TableProperties.of(collection.spec());
    for (String hidden : collection.sparseFieldsBeyond(shown())) {
      properties.remove(TableProperties.sparse(hidden));
    }
    return properties;
  }

  @Override
  public Set<TableCapability> capabilities() {
    Set<TableCapability> all =
        EnumSet.of(
            TableCapability.BATCH_READ,
            TableCapability.MICRO_BATCH_READ,
            TableCapability.BATCH_WRITE,
            TableCapability.STREAMING_WRITE,
            TableCapability.TRUNCATE,
            TableCapability.OVERWRITE_DYNAMIC);
    all.addAll(Spark41.SCHEMA_EVOLUTION);
    if (awaitsRules()) {
      all.addAll(Deferral.capabilities());
    }
    return all;
  }

  /** Whether {@link WriteRules} have yet to see what is written to it. */
  boolean awaitsRules() {
    return true;
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    CaseInsensitiveStringMap all = merged(options);
    CollectionHandle read = readAt(PositionOptions.in(all));
    return new VicinalScanBuilder(read, shown(), all, LeasedVersion.of(read, all));
  }

  /** A read that never comes from the collection's store, which would need a version first. */
  ScanBuilder newScanBuilderOfNodes(CaseInsensitiveStringMap options) {
    CaseInsensitiveStringMap all = merged(options);
    return new VicinalScanBuilder(readAt(PositionOptions.in(all)), shown(), all, Optional.empty());
  }

  /**
   * Applies an option of time travel that Spark has not: any on Spark 3.5, that of a catalog, and
   * that of the format, which is not told whether it is about to be read or written. The query is
   * planned by then, so the snapshot must have the present columns.
   */
  private CollectionHandle readAt(PositionOptions position) {
    Optional<String> wanted = position.asOf();
    if (wanted.isEmpty() || hasTravelled) {
      return collection;
    }
    VicinalTable earlier = pinned.computeIfAbsent(wanted.get(), this::at);
    if (!earlier.shown().sameType(shown())) {
      throw position.refusalOfAsOf(
          "table " + name + ", whose columns have changed since",
          "read it in SQL with VERSION AS OF, or give the format the option 'collection' = '%s'"
              .formatted(earlier.collection.name()));
    }
    return earlier.collection;
  }

  /** This table without the options that would make a scan read another state, or refuse. */
  VicinalTable present() {
    return new VicinalTable(
        name, collection, PositionOptions.without(defaults), showsSparseFields, hasTravelled);
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    return newWriteBuilder(info, PlannedWrite.NONE);
  }

  WriteBuilder newWriteBuilder(LogicalWriteInfo info, PlannedWrite planned) {
    WriteSettings settings = writeSettings(info);
    if (isFirstWrite.getAndSet(false)) {
      collection.warnOfOmitted(collection.sparseFieldsBeyond(info.schema()));
    }
    WriteDestination destination =
        destinations.computeIfAbsent(info.queryId(), query -> new WriteDestination(collection));
    return planned.builder(destination, info, merged(info.options()), settings);
  }

  @Override
  public RowLevelOperationBuilder newRowLevelOperationBuilder(RowLevelOperationInfo info) {
    refuseTimeTravel();
    return () -> new RowChanges(this, info.command(), destination -> Evolution.NONE);
  }

  /** Whether an append with these options makes each batch visible by itself. */
  public boolean appendsDirectly(CaseInsensitiveStringMap options) {
    return WriteSettings.of(TableOption.merge(defaults, options)).isDirect();
  }

  WriteSettings writeSettings(LogicalWriteInfo info) {
    ForeignOptions.refuseInWrite(defaults);
    ForeignOptions.refuseInWrite(info.options());
    CaseInsensitiveStringMap options = merged(info.options());
    if (hasTravelled) {
      refuseTimeTravel(options);
    }
    foreign.warnInWrite(options);
    return WriteSettings.of(options);
  }

  /** Refuses a statement that would read a snapshot to find the records that it changes. */
  void refuseTimeTravel() {
    refuseTimeTravel(defaults);
  }

  private static void refuseTimeTravel(CaseInsensitiveStringMap options) {
    PositionOptions position = PositionOptions.in(options);
    if (position.asOf().isPresent()) {
      throw position.refusalOfAsOf("a write", "a snapshot never changes, so leave the option out");
    }
  }

  @Override
  public boolean canDeleteWhere(Predicate[] predicates) {
    return new PredicateTranslation(collection.schema()).translateAll(predicates).isPresent();
  }

  @Override
  public void deleteWhere(Predicate[] predicates) {
    refuseTimeTravel();
    PredicateTranslation.Translated condition =
        new PredicateTranslation(collection.schema())
            .translateAll(predicates)
            .orElseThrow(() ->
                new VicinalException(
                    ErrorCode.INVALID_ARGUMENT,
                    "DELETE from collection '"
                        + collection.name()
                        + "' where "
                        + Arrays.toString(predicates)
                        + "; expected a condition that the store can evaluate"));
    if (condition.filter().isEmpty()) {
      new Commit(collection.open(), List.of(), CommitMode.REPLACE).ofJob();
    } else {
      RecordDeletion.run(collection, condition);
    }
    CachedReads.refresh(collection.connection(), collection.name());
  }

  /**
   * The table of a snapshot, which stays the same one however many are made; or of the present
   * records, until a write is later than what was asked for.
   *
   * @param wanted its name, a sequence number or a moment; see {@link SnapshotAddress}
   */
  public VicinalTable at(String wanted) {
    Optional<SnapshotAddress> named = SnapshotAddress.parse(collection.name());
    if (named.isPresent() && named.get().snapshot().equals(wanted)) {
      return new VicinalTable(name, collection, defaults, showsSparseFields, true);
    }
    if (named.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot read the snapshot '%s' as of '%s'; name either the snapshot, or its"
                  + " collection and a version")
              .formatted(collection.name(), Printable.of(wanted)));
    }
    RemoteDatabase database = Connections.to(collection.connection());
    SnapshotAddress asked = new SnapshotAddress(collection.name(), wanted);
    String resolved = database.resolve(asked.toString());
    Optional<Snapshot> snapshot =
        PresentAddress.isOne(resolved) ? Optional.empty() : Optional.of(choose(asked));
    String version =
        snapshot.map(Snapshot::name).orElseGet(() -> SnapshotAddress.of(resolved).snapshot());
    String address = new SnapshotAddress(collection.name(), version).toString();
    RemoteCollection found = database.collection(address);
    return new VicinalTable(
        new SnapshotAddress(name, version).toString(),
        CollectionHandle.of(collection.connection(), address, found),
        defaults,
        SparseColumns.areShown(found.schema(), defaults),
        true);
  }

  /** The name of the newest snapshot that {@link #at} may read. */
  public String snapshotAt(String wanted) {
    return choose(new SnapshotAddress(collection.name(), wanted)).name();
  }

  /** Unless the node knows the name, the one that is meant may have just been made by another. */
  private Snapshot choose(SnapshotAddress address) {
    RemoteCollection remote = collection.open();
    Optional<Snapshot> named = address.named(remote.snapshots());
    if (named.isPresent()) {
      return named.get();
    }
    remote.awaitLatest();
    Snapshot chosen = address.choose(remote.snapshots());
    if (!List.of(
                chosen.name(),
                chosen.createdAt().toString(),
                Long.toString(chosen.sequenceNumber()))
            .contains(address.snapshot())
        && chosen.sequenceNumber() != remote.statistics().sequenceNumber()) {
      logger.warn(
          "{} as of {} reads the older snapshot '{}' of {}, without the writes after it. Only"
              + " snapshots are kept: name one, or leave out AS OF for the present records",
          name,
          address.snapshot(),
          chosen.name(),
          chosen.createdAt());
    }
    return chosen;
  }

  CaseInsensitiveStringMap merged(CaseInsensitiveStringMap overriding) {
    foreign.warn(overriding);
    return TableOption.merge(defaults, overriding);
  }

  /** The table of a collection that exists. */
  public static VicinalTable load(
      String name,
      String collection,
      ConnectionSettings connection,
      CaseInsensitiveStringMap defaults) {
    return new VicinalTable(name, CollectionHandle.find(connection, collection), defaults);
  }

  /** By this Spark finds the cached reads that a write makes stale. */
  @Override
  public final boolean equals(Object other) {
    return other instanceof VicinalTable table
        && name.equals(table.name)
        && collection.equals(table.collection)
        && defaults.equals(table.defaults);
  }

  @Override
  public final int hashCode() {
    return Objects.hash(name, collection, defaults);
  }

  /** Without the options, among which is a key: Spark logs tables and what holds them. */
  @Override
  public String toString() {
    return name;
  }
}
