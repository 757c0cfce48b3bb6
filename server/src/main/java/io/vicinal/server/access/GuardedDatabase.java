package io.vicinal.server.access;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.FederationMember;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.core.access.Role;
import io.vicinal.server.flight.call.CallPermit;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A database as one caller may use it: everything else is refused with {@link
 * io.vicinal.api.ErrorCode#FORBIDDEN}, and collections that the caller may not read have no name.
 * Aliases are resolved here, and access is checked on their collections.
 */
public final class GuardedDatabase implements BatchDatabase {
  private final BatchDatabase inner;
  private final Caller caller;
  private final VectorDatabase records = new Records();

  /** The database as that caller may use it. */
  public GuardedDatabase(BatchDatabase inner, Caller caller) {
    this.inner = inner;
    this.caller = caller;
  }

  @Override
  public VectorDatabase database() {
    return records;
  }

  @Override
  public BatchCollection collection(String given) {
    String name = inner.resolve(given);
    caller.require(Role.READ, name, given);
    return new GuardedBatches(find(name, () -> inner.collection(name)), caller);
  }

  @Override
  public CallPermit permit() {
    return caller;
  }

  /** What is not found is told without the names of collections that the caller may not read. */
  private <T> T find(String name, Supplier<T> search) {
    try {
      return search.get();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION) {
        throw e;
      }
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION,
          "no collection '" + name + "'; the collections are " + records.collectionNames(),
          e);
    }
  }

  private final class Records implements VectorDatabase {
    @Override
    public VectorCollection createCollection(CollectionSpec spec) {
      caller.require(Role.ADMIN, spec.name());
      return guarded(inner.database().createCollection(spec));
    }

    @Override
    public VectorCollection createFederation(String name, List<FederationMember> members) {
      // It reads other clusters with the node's credentials, not with the caller's.
      caller.requireEverything();
      return guarded(inner.database().createFederation(name, members));
    }

    @Override
    public VectorCollection attachCollection(String name, String location) {
      // It reads the lake with the node's credentials, not with the caller's.
      caller.requireEverything();
      return guarded(inner.database().attachCollection(name, location));
    }

    @Override
    public VectorCollection collection(String given) {
      String name = inner.resolve(given);
      caller.require(Role.READ, name, given);
      return guarded(find(name, () -> inner.database().collection(name)));
    }

    @Override
    public List<String> collectionNames() {
      return inner.database().collectionNames().stream()
          .filter(name -> caller.may(Role.READ, name))
          .toList();
    }

    @Override
    public VectorCollection addAttributes(String given, List<Attribute> attributes) {
      String name = inner.resolve(given);
      caller.require(Role.ADMIN, name, given);
      return guarded(find(name, () -> inner.database().addAttributes(name, attributes)));
    }

    @Override
    public VectorCollection alterCollection(String given, UnaryOperator<CollectionSchema> change) {
      String name = inner.resolve(given);
      caller.require(Role.ADMIN, name, given);
      return guarded(find(name, () -> inner.database().alterCollection(name, change)));
    }

    @Override
    public VectorCollection updateSchema(
        String given, Function<CollectionSchema, List<SchemaChange>> plan) {
      String name = inner.resolve(given);
      caller.require(Role.ADMIN, name, given);
      return guarded(find(name, () -> inner.database().updateSchema(name, plan)));
    }

    @Override
    public VectorCollection renameCollection(String name, String newName) {
      requireAdminOfBoth(name, newName);
      if (!inner.resolve(name).equals(name)) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "Cannot rename '" + name + "': it is an alias; give its collection's own name");
      }
      return guarded(find(name, () -> inner.database().renameCollection(name, newName)));
    }

    @Override
    public VectorCollection revertAlteration(
        String given, CollectionSchema altered, CollectionSchema before) {
      String name = inner.resolve(given);
      caller.require(Role.ADMIN, name, given);
      return guarded(find(name, () -> inner.database().revertAlteration(name, altered, before)));
    }

    @Override
    public VectorCollection stageCollection(CollectionSpec spec, Duration keep) {
      caller.require(Role.ADMIN, spec.name());
      return guarded(inner.database().stageCollection(spec, keep));
    }

    @Override
    public VectorCollection publishCollection(String staged, String name, Existing existing) {
      caller.require(Role.ADMIN, name);
      return guarded(
          find(staged, () -> inner.database().publishCollection(staged, name, existing)));
    }

    @Override
    public void dropCollection(String name) {
      drop(name, VectorDatabase::dropCollection);
    }

    @Override
    public void dropCollectionPermanently(String name) {
      drop(name, VectorDatabase::dropCollectionPermanently);
    }

    /** Only who may create a federation or an attachment may drop one. */
    private void drop(String name, BiConsumer<VectorDatabase, String> drop) {
      caller.require(Role.ADMIN, name);
      find(
          name,
          () -> {
            drop.accept(inner.checkingExternalDrops(caller::requireEverything).database(), name);
            return true;
          });
    }

    @Override
    public List<DroppedCollection> droppedCollections() {
      return inner.database().droppedCollections().stream()
          .filter(dropped -> caller.may(Role.ADMIN, dropped.name()))
          .toList();
    }

    @Override
    public VectorCollection undropCollection(String name, OptionalLong id, String newName) {
      requireAdminOfBoth(name, newName);
      return guarded(inner.database().undropCollection(name, id, newName));
    }

    @Override
    public void deleteDroppedCollection(String name, long id) {
      caller.require(Role.ADMIN, name);
      inner.database().deleteDroppedCollection(name, id);
    }

    /** The check that fails comes first: a refused request is no administration. */
    private void requireAdminOfBoth(String name, String newName) {
      if (caller.may(Role.ADMIN, name)) {
        caller.require(Role.ADMIN, newName);
      }
      caller.require(Role.ADMIN, name);
    }

    @Override
    public VectorCollection restoreCollection(String snapshot, String name, Existing existing) {
      return restoreCollection(snapshot, name, RestoreOptions.of(existing));
    }

    @Override
    public VectorCollection restoreCollection(String given, String name, RestoreOptions options) {
      String snapshot = inner.resolve(given);
      // The check that fails comes first: a refused request is no administration.
      if (caller.may(Role.ADMIN, snapshot)) {
        caller.require(Role.ADMIN, name);
      }
      caller.require(Role.ADMIN, snapshot, given);
      caller.require(Role.ADMIN, name);
      return guarded(
          find(snapshot, () -> inner.database().restoreCollection(snapshot, name, options)));
    }

    @Override
    public void close() {
      inner.database().close();
    }

    private VectorCollection guarded(VectorCollection collection) {
      return new GuardedCollection(collection, caller);
    }
  }
}
