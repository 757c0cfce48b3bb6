package io.vicinal.testkit;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.TextDefaults;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A database in memory that finds exactly what a request asks for, by looking at every record. It
 * has no index, no columns and no log, so that it errs in other ways than what is compared with it.
 *
 * <p>Thread safe: one thing at a time.
 */
public final class ExactDatabase implements VectorDatabase {
  private final Map<String, ExactCollection> collections = new TreeMap<>();
  private final AtomicInteger openScans = new AtomicInteger();
  private boolean closed;

  /** The number of scans that were opened and not closed yet. */
  public int openScans() {
    return openScans.get();
  }

  @Override
  public synchronized ExactCollection createCollection(CollectionSpec declared) {
    requireOpen();
    CollectionSpec spec = TextDefaults.addedTo(ChunkDigest.addedTo(declared));
    spec.checkNew();
    if (collections.containsKey(spec.name())) {
      throw new VicinalException(
          ErrorCode.COLLECTION_EXISTS, "collection '" + spec.name() + "' exists already");
    }
    ExactCollection created = new ExactCollection(spec, SchemaHistory.of(spec.schema()), openScans);
    collections.put(spec.name(), created);
    return created;
  }

  @Override
  public synchronized ExactCollection collection(String name) {
    requireOpen();
    Optional<SnapshotAddress> address = SnapshotAddress.parse(name);
    if (address.isPresent()) {
      return collection(address.get().collection()).at(address.get());
    }
    ExactCollection found = collections.get(name);
    if (found == null) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION,
          "no collection '" + name + "'; the collections are " + collections.keySet());
    }
    return found;
  }

  @Override
  public synchronized List<String> collectionNames() {
    requireOpen();
    return List.copyOf(collections.keySet());
  }

  @Override
  public synchronized ExactCollection addAttributes(String name, List<Attribute> attributes) {
    return alterCollection(name, present -> present.withAttributes(attributes));
  }

  @Override
  public synchronized ExactCollection alterCollection(
      String name, UnaryOperator<CollectionSchema> change) {
    SnapshotAddress.requireCollection(name);
    ExactCollection present = collection(name);
    return alter(present, present.version().continuedAs(change.apply(present.schema())), List.of());
  }

  @Override
  public synchronized ExactCollection updateSchema(
      String name, Function<CollectionSchema, List<SchemaChange>> plan) {
    SnapshotAddress.requireCollection(name);
    ExactCollection present = collection(name);
    List<SchemaChange> changes = plan.apply(present.schema());
    return alter(present, present.version().after(changes), changes);
  }

  private ExactCollection alter(
      ExactCollection present, SchemaVersion wanted, List<SchemaChange> changes) {
    SchemaVersion next = wanted.withTextDefaults(present.version());
    if (!next.isIdenticalTo(present.version())) {
      collections.put(present.name(), present.successor(present.name(), next, changes));
    }
    return collection(present.name());
  }

  @Override
  public synchronized ExactCollection renameCollection(String name, String newName) {
    SnapshotAddress.requireCollection(name);
    ExactCollection present = collection(name);
    if (collections.containsKey(present.spec().named(newName).name())) {
      throw new VicinalException(
          ErrorCode.COLLECTION_EXISTS, "collection '" + newName + "' exists already");
    }
    collections.remove(name);
    collections.put(newName, present.successor(newName, present.version(), List.of()));
    return collection(newName);
  }

  @Override
  public synchronized void dropCollection(String name) {
    SnapshotAddress.requireCollection(name);
    collection(name).drop();
    collections.remove(name);
  }

  @Override
  public ExactCollection restoreCollection(String snapshot, String name, Existing existing) {
    return restoreCollection(snapshot, name, RestoreOptions.of(existing));
  }

  @Override
  public synchronized ExactCollection restoreCollection(
      String snapshot, String name, RestoreOptions options) {
    requireOpen();
    SnapshotAddress address = SnapshotAddress.of(snapshot);
    ExactCollection source = collection(address.collection());
    ExactCollection restored = source.restored(address, name, options);
    ExactCollection former = collections.get(name);
    if (former != null && options.existing() == Existing.KEPT) {
      throw new VicinalException(
          ErrorCode.COLLECTION_EXISTS, "collection '" + name + "' exists already");
    }
    collections.put(name, restored);
    if (former != null) {
      former.drop();
    }
    return restored;
  }

  @Override
  public synchronized void close() {
    closed = true;
    collections.values().forEach(ExactCollection::close);
  }

  private void requireOpen() {
    if (closed) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the database in memory is closed");
    }
  }
}
