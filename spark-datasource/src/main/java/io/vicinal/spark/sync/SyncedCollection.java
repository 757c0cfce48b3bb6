package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.table.VicinalTable;
import io.vicinal.spark.table.definition.SchemaPlan;
import io.vicinal.spark.write.WriteSettings;
import io.vicinal.spark.write.job.NumberedJob;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/** A collection, as a sync has found it at its start. */
record SyncedCollection(
    CollectionHandle collection, SyncState state, ColumnMapping mapping, SyncPosition position)
    implements SyncTarget {
  private static final Logger logger = LoggerFactory.getLogger(SyncedCollection.class);

  /** Resolves an alias, so that one sync stays on one collection. */
  static Optional<SyncedCollection> find(ConnectionSettings connection, String name) {
    SnapshotAddress.requireCollection(name);
    Optional<CollectionHandle> named = CollectionHandle.lookUp(connection, name);
    if (named.isEmpty()) {
      return Optional.empty();
    }
    // A node of a cluster may not have the latest properties yet.
    named.get().open().awaitLatest();
    CollectionHandle collection = CollectionHandle.find(connection, named.get().spec().name());
    Map<String, String> properties = collection.schema().layout().properties();
    SyncState state = SyncState.in(properties);
    SyncPosition position = SyncPosition.of(collection.open().lastCommit(state.writer()));
    return Optional.of(
        new SyncedCollection(collection, state, ColumnMapping.in(properties), position));
  }

  @Override
  public String kind() {
    return "collection";
  }

  @Override
  public String name() {
    return collection.name();
  }

  @Override
  public CollectionSchema schema() {
    return collection.schema();
  }

  @Override
  public long records() {
    return collection.open().statistics().records();
  }

  /** Its records, in the columns that it had when it was found. */
  Dataset<Row> rows() {
    VicinalTable table = new VicinalTable(name(), collection, CaseInsensitiveStringMap.empty());
    return Spark40.rows(
        SparkSession.active(), DataSourceV2Relation.create(table, Option.empty(), Option.empty()));
  }

  /** Warns that the collection is about to be replaced, and returns the snapshots that will go. */
  List<String> warnOfSnapshots() {
    List<String> names = collection.open().snapshots().stream().map(Snapshot::name).toList();
    if (!names.isEmpty()) {
      logger.warn(
          "This sync replaces collection '{}', which deletes its snapshots {}. To keep them,"
              + " cancel it before the load ends, and sync into a new collection",
          collection.name(),
          names);
    }
    return names;
  }

  /** The same after this sync has altered it and committed. */
  SyncedCollection after(CollectionSchema schema, SyncPosition committed) {
    CollectionSpec spec = collection.spec().withSchema(schema);
    return new SyncedCollection(
        new CollectionHandle(collection.pinned(), spec), state, mapping, committed);
  }

  /** Fences other syncs, and then alters the collection. */
  NumberedJob claim(SchemaPlan plan, StructType columns, WriteSettings settings) {
    NumberedJob job = NumberedJob.claim(collection, settings, columns, state.writer());
    requireUnchanged(collection.open().schema());
    return job.in(
        plan.send(
            collection,
            present -> {
              requireUnchanged(present);
              return plan;
            }));
  }

  private void requireUnchanged(CollectionSchema present) {
    if (!present.isIdenticalTo(collection.schema())
        || collection.open().lastCommitted(state.writer()) != position.number()) {
      throw new VicinalException(
          ErrorCode.WRITER_REPLACED,
          "collection '%s' was synced or altered by somebody else meanwhile; sync again"
              .formatted(collection.name()));
    }
  }
}
