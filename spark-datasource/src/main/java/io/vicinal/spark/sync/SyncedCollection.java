package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.table.Dimensions;
import io.vicinal.spark.table.SchemaPlan;
import io.vicinal.spark.write.NumberedJob;
import io.vicinal.spark.write.WriteSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.types.StructType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A collection, as a sync has found it at its start. */
record SyncTarget(
    CollectionHandle collection, SyncState state, ColumnMapping mapping, SyncPosition position) {
  private static final Logger logger = LoggerFactory.getLogger(SyncTarget.class);

  /** Resolves an alias, so that one sync stays on one collection. */
  static Optional<SyncTarget> find(ConnectionSettings connection, String name) {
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
    return Optional.of(new SyncTarget(collection, state, ColumnMapping.in(properties), position));
  }

  /** Refuses a collection that cannot follow a source, or whose records would be lost by a slip. */
  void check(LakeTable source, SyncOptions options) {
    if (collection.schema().versionField().isPresent()) {
      throw refusal("has a version field, which would drop some updates; expected one without");
    }
    if (!follows(source) && !options.reloads() && !isEmpty()) {
      throw refusal(
          (state.source().isEmpty() ? "has records of its own" : "follows " + state.source())
              + ("; to replace its records with those of " + source.name())
              + ", set the option 'reload' to true once");
    }
  }

  boolean follows(LakeTable source) {
    return state.sourceId().equals(source.id()) || state.source().equalsIgnoreCase(source.name());
  }

  /** See {@link SyncedColumns#sourceNames}. */
  Map<String, String> sourceNames(LakeTable source) {
    return SyncedColumns.of(this, source).map(known -> known.sourceNames(source)).orElse(Map.of());
  }

  /** Its mapping in the present names of the source. */
  ColumnMapping mappingIn(LakeTable source) {
    Map<String, String> names = sourceNames(source);
    return names.isEmpty() ? mapping : mapping.following(names, source.columns());
  }

  boolean isEmpty() {
    return collection.open().statistics().records() == 0;
  }

  /** Settings go by the names of columns, so a new table would silently get the defaults. */
  void requireSettingsIn(CollectionSchema present, CollectionSchema next) {
    List<String> lost = new ArrayList<>();
    for (VectorField field : present.vectorFields()) {
      if (next.vectorFields().stream()
          .noneMatch(each -> each.name().equalsIgnoreCase(field.name()))) {
        lost.add("vector." + field.name() + ".*");
      }
    }
    if (!present.key().toProperty().equalsIgnoreCase(next.key().toProperty())) {
      lost.add(PrimaryKey.PROPERTY);
    }
    if (present.partitionKey().isPresent() && next.partitionKey().isEmpty()) {
      lost.add("partition-key");
    }
    if (!lost.isEmpty()) {
      throw refusal(
          ("would lose its properties "
                  + lost
                  + "; sync once with the option 'reload' set to true,")
              + " and with these properties for the source's present columns");
    }
  }

  /** Refuses an update that would skip, and so delete, most records for a new embedding model. */
  void requireDimensionsOf(SourceRows source, CollectionSchema schema, long skipped) {
    if (skipped > 0 && skipped > halfOfRecords()) {
      requireDimensionsOf(source, schema.vectorFields());
    }
  }

  /** Refuses fields that few vectors of the source fit, while more have another dimension. */
  void requireDimensionsOf(SourceRows source, List<VectorField> fields) {
    long half = halfOfRecords();
    for (VectorField field : fields) {
      if (!source.names().contains(field.name())) {
        continue;
      }
      Map<Integer, Long> counts = Dimensions.histogram(source.all(), field.name());
      long fitting = counts.getOrDefault(field.dimension(), 0L);
      Optional<Map.Entry<Integer, Long>> commonest =
          counts.entrySet().stream().max(Map.Entry.comparingByValue());
      if (fitting <= half && commonest.isPresent() && commonest.get().getValue() > fitting) {
        throw otherDimension(field, commonest.get().getKey(), commonest.get().getValue());
      }
    }
  }

  private long halfOfRecords() {
    return collection.open().statistics().records() / 2;
  }

  private VicinalException otherDimension(VectorField field, int dimension, long rows) {
    String column = Printable.of(field.name());
    return new VicinalException(
        ErrorCode.INVALID_VECTOR,
        ("Cannot update collection '%s': %d vectors in '%s' have dimension %d, not %d. Its records"
                + " are unchanged. To rebuild it, sync once with the options 'reload' = true and"
                + " 'vector.%s.dimension' = %d")
            .formatted(
                collection.name(), rows, column, dimension, field.dimension(), column, dimension));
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
  SyncTarget after(CollectionSchema schema, SyncPosition committed) {
    CollectionSpec spec = collection.spec().withSchema(schema);
    return new SyncTarget(
        new CollectionHandle(collection.pinned(), spec), state, mapping, committed);
  }

  VicinalException refusal(String fault) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "collection '" + collection.name() + "' " + fault);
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
