package io.vicinal.client;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.FederationMember;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.PresentAddress;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.model.ModelChange;
import io.vicinal.api.internal.schema.RestoredExpiry;
import io.vicinal.arrow.ArrowMemory;
import io.vicinal.client.RemoteErrors.Effect;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.CollectionCall;
import io.vicinal.protocol.collection.AlterationRequest;
import io.vicinal.protocol.collection.AttachRequest;
import io.vicinal.protocol.collection.CollectionDefinition;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.collection.CollectionList;
import io.vicinal.protocol.collection.CollectionPublication;
import io.vicinal.protocol.collection.CollectionReference;
import io.vicinal.protocol.collection.CollectionStaging;
import io.vicinal.protocol.collection.DroppedCollectionJson;
import io.vicinal.protocol.collection.EmbeddingCheckpointRequest;
import io.vicinal.protocol.collection.FederationMemberJson;
import io.vicinal.protocol.collection.FederationRequest;
import io.vicinal.protocol.collection.NewName;
import io.vicinal.protocol.collection.SchemaUpdate;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.snapshot.RestoreRequest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database on a node, reached over Arrow Flight. Thread safe; one connection carries any number
 * of requests and streams at once.
 */
public final class RemoteDatabase implements VectorDatabase {
  private static final Logger logger = LoggerFactory.getLogger(RemoteDatabase.class);

  private static final int MOST_ALTERATION_ATTEMPTS = 64;

  private final Connection connection;
  private final Runnable release;

  private RemoteDatabase(Connection connection, Runnable release) {
    this.connection = connection;
    this.release = release;
  }

  /**
   * Connects to a node.
   *
   * @param uri {@code grpc://host:port}, or {@code grpc://a:port,b:port} for several of one cluster
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if nothing answers there
   */
  public static RemoteDatabase connect(String uri) {
    return connect(ConnectionOptions.of(uri));
  }

  /** As {@link #connect(String)}, with options. */
  public static RemoteDatabase connect(ConnectionOptions options) {
    RootAllocator root = ArrowMemory.newRoot();
    try {
      return connect(options, root, root::close);
    } catch (RuntimeException | Error e) {
      AfterFailure.cleanUp(e, root);
      throw e;
    }
  }

  /**
   * As {@link #connect(String)}, with batches in a child of the caller's allocator. Batches move
   * without a copy between this database and others that live under the same root.
   */
  public static RemoteDatabase connect(ConnectionOptions options, BufferAllocator parent) {
    return connect(options, parent, () -> {});
  }

  private static RemoteDatabase connect(
      ConnectionOptions options, BufferAllocator parent, Runnable release) {
    BufferAllocator allocator =
        parent.newChildAllocator("connection to " + options.uri(), 0, Long.MAX_VALUE);
    RemoteDatabase database = new RemoteDatabase(Connection.open(options, allocator), release);
    try {
      database.connection.chooseNode();
      database.collectionNames();
      return database;
    } catch (RuntimeException | Error e) {
      AfterFailure.cleanUp(e, database.connection);
      throw e;
    }
  }

  @Override
  public RemoteCollection createCollection(CollectionSpec spec) {
    byte[] answer = action(Effect.WRITE, Actions.CREATE_COLLECTION, CollectionJson.of(spec));
    return RemoteCollection.of(connection, spec.name(), description(answer));
  }

  @Override
  public RemoteCollection createFederation(String name, List<FederationMember> members) {
    FederationRequest wanted =
        new FederationRequest(name, members.stream().map(FederationMemberJson::of).toList());
    byte[] answer = action(Effect.WRITE, Actions.CREATE_FEDERATION, wanted);
    return RemoteCollection.of(
        connection, name, Json.readResponse(answer, CollectionDefinition.class));
  }

  @Override
  public RemoteCollection attachCollection(String name, String location) {
    byte[] answer =
        action(Effect.WRITE, Actions.ATTACH_COLLECTION, new AttachRequest(name, location));
    return RemoteCollection.of(connection, name, description(answer));
  }

  @Override
  public RemoteCollection restoreCollection(String snapshot, String name, Existing existing) {
    return restoreCollection(snapshot, name, RestoreOptions.of(existing));
  }

  @Override
  public RemoteCollection restoreCollection(String snapshot, String name, RestoreOptions options) {
    RestoreRequest wanted = RestoreRequest.of(snapshot, name, options);
    byte[] answer = action(Effect.WRITE, Actions.RESTORE_COLLECTION, wanted);
    RemoteCollection restored = RemoteCollection.of(connection, name, description(answer));
    RestoredExpiry.warning(List.of(restored.spec())).ifPresent(logger::warn);
    return restored;
  }

  @Override
  public RemoteCollection collection(String wanted) {
    String name = pinned(wanted);
    byte[] answer = action(Effect.NONE, Actions.DESCRIBE_COLLECTION, new CollectionReference(name));
    return RemoteCollection.of(connection, name, description(answer));
  }

  /** As {@code collection(name).reading(options)}, but also while a shard is unavailable. */
  public RemoteCollection collection(String wanted, ReadOptions options) {
    String name = pinned(wanted);
    byte[] answer =
        action(Effect.NONE, Actions.COLLECTION_DEFINITION, new CollectionReference(name));
    return RemoteCollection.of(
            connection, name, Json.readResponse(answer, CollectionDefinition.class))
        .reading(options);
  }

  /**
   * The address of the state that a {@link SnapshotAddress} with a moment or a number means now: a
   * snapshot's name, or the present. Other names stay as they are, and so do all on an older node.
   */
  public String resolve(String name) {
    if (SnapshotAddress.parse(name).filter(PresentAddress::isBound).isEmpty()) {
      return name;
    }
    return connection
        .readIfKnown(Actions.RESOLVE_ADDRESS, Json.write(new CollectionReference(name)))
        .map(answer -> Json.readResponse(answer, CollectionReference.class).collection())
        .orElse(name);
  }

  /** All reads of a handle are of one state. */
  private String pinned(String wanted) {
    String name = resolve(wanted);
    if (!name.equals(wanted) && !PresentAddress.isOne(name)) {
      logger.warn("'{}' reads the snapshot '{}', without any write after it", wanted, name);
    }
    return name;
  }

  @Override
  public List<String> collectionNames() {
    byte[] answer =
        connection.attempt(
            Effect.NONE, () -> connection.action(Actions.LIST_COLLECTIONS, new byte[0]));
    return Json.readResponse(answer, CollectionList.class).collections();
  }

  @Override
  public RemoteCollection addAttributes(String name, List<Attribute> attributes) {
    return RemoteCollection.addAttributes(connection, name, attributes);
  }

  /** A compare-and-set, which is tried again for as long as other alterations come first. */
  @Override
  public RemoteCollection alterCollection(String name, UnaryOperator<CollectionSchema> change) {
    return compareAndSet(
        name,
        present -> {
          AlterationRequest wanted =
              AlterationRequest.of(name, present.schema(), change.apply(present.schema()));
          return () -> altered(Actions.ALTER_COLLECTION, wanted);
        });
  }

  /**
   * A compare-and-set, which is tried again for as long as other alterations come first, but never
   * after an unknown outcome.
   */
  @Override
  public RemoteCollection updateSchema(
      String name, Function<CollectionSchema, List<SchemaChange>> plan) {
    return compareAndSet(
        name,
        present -> {
          List<SchemaChange> changes = plan.apply(present.schema());
          return () -> update(present, changes);
        });
  }

  @Override
  public RemoteCollection updateSchema(String name, List<? extends SchemaChange> changes) {
    return updateSchema(name, present -> List.copyOf(changes));
  }

  private RemoteCollection update(RemoteCollection present, List<SchemaChange> changes) {
    String name = present.name();
    SchemaUpdate update =
        SchemaUpdate.of(changes).onlyFor(CollectionJson.of(name, present.schema()));
    if (present.knownUuid().isPresent()) {
      update = update.onlyFor(present.schemaId());
    }
    try {
      return RemoteCollection.of(connection, name, once(Actions.UPDATE_SCHEMA, name, update));
    } catch (VicinalException e) {
      if (!connection.learnsUnknown(Actions.UPDATE_SCHEMA, e)) {
        throw e;
      }
      if (!changes.stream().allMatch(RemoteDatabase::isKnownToOldNodes)) {
        throw tooOld("make the changes " + changes + " to", name, e);
      }
      CollectionSchema next = SchemaChange.applyAll(present.schema(), changes);
      return altered(Actions.ALTER_COLLECTION, AlterationRequest.of(name, present.schema(), next));
    }
  }

  /** Whether a whole new schema says the same as a change. */
  private static boolean isKnownToOldNodes(SchemaChange change) {
    return (change instanceof SchemaChange.Add add && add.parent().isEmpty())
        || (change instanceof SchemaChange.Move move && move.path().size() == 1)
        || (change instanceof SchemaChange.SetComment comment && comment.path().size() == 1)
        || change instanceof SchemaChange.SetProperty;
  }

  /** It is not tried again after an unknown outcome. */
  @Override
  public RemoteCollection renameCollection(String name, String newName) {
    try {
      return RemoteCollection.of(
          connection, newName, once(Actions.RENAME_COLLECTION, name, new NewName(newName)));
    } catch (VicinalException e) {
      throw connection.learnsUnknown(Actions.RENAME_COLLECTION, e) ? tooOld("rename", name, e) : e;
    }
  }

  private static VicinalException tooOld(String action, String name, VicinalException cause) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot %s collection '%s': the node is older than 0.3.0; upgrade the cluster"
            .formatted(action, name),
        cause);
  }

  /** Runs an action that must not have its effect twice. */
  private CollectionDescription once(String type, String name, Record document) {
    byte[] body = new CollectionCall<>(name, null, document).encode();
    RetryPolicy policy = connection.options().retry().on(RetryPolicy.UnknownOutcome.FAIL);
    return description(
        connection.attempt(Effect.WRITE, policy, () -> connection.longAction(type, body)));
  }

  /** Plans a request for the present schema and sends it, until no other alteration comes first. */
  private RemoteCollection compareAndSet(
      String name, Function<RemoteCollection, Supplier<RemoteCollection>> plan) {
    for (int attempt = 1; ; attempt++) {
      RemoteCollection present = collection(name);
      Supplier<RemoteCollection> request = plan.apply(present);
      try {
        RemoteCollection altered = request.get();
        // The node has logged the same, where the user of a connector does not look.
        ModelChange.warning(present.schema(), altered).ifPresent(logger::warn);
        return altered;
      } catch (VicinalException e) {
        if (e.code() != ErrorCode.CONDITION_FAILED || attempt == MOST_ALTERATION_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  @Override
  public RemoteCollection alterCollection(String name, CollectionSchema schema) {
    return altered(
        Actions.ALTER_COLLECTION, new AlterationRequest(null, CollectionJson.of(name, schema)));
  }

  @Override
  public RemoteCollection revertAlteration(
      String name, CollectionSchema altered, CollectionSchema before) {
    return altered(Actions.REVERT_ALTERATION, AlterationRequest.of(name, before, altered));
  }

  private RemoteCollection altered(String action, AlterationRequest wanted) {
    return RemoteCollection.of(
        connection, wanted.to().name(), description(longAction(action, wanted)));
  }

  @Override
  public RemoteCollection stageCollection(CollectionSpec spec, Duration keep) {
    CollectionStaging wanted = new CollectionStaging(CollectionJson.of(spec), keep.toSeconds());
    CollectionDescription staged =
        description(action(Effect.WRITE, Actions.STAGE_COLLECTION, wanted));
    return RemoteCollection.of(connection, staged.collection().name(), staged);
  }

  /**
   * Returns the name of the hidden collection in which a connector keeps the embeddings for a
   * collection until it commits them. The number of shards and the time apply if it is created. One
   * that would stay for longer than that time is replaced.
   */
  public String openEmbeddingCheckpoint(String collection, int shards, Duration keep) {
    byte[] answer =
        action(
            Effect.NONE,
            Actions.OPEN_EMBEDDING_CHECKPOINT,
            new EmbeddingCheckpointRequest(collection, shards, keep.toSeconds()));
    return Json.readResponse(answer, CollectionReference.class).collection();
  }

  /** Drops what {@link #openEmbeddingCheckpoint} has created for a collection, if anything. */
  public void dropEmbeddingCheckpoint(String collection) {
    action(Effect.NONE, Actions.DROP_EMBEDDING_CHECKPOINT, new CollectionReference(collection));
  }

  @Override
  public RemoteCollection publishCollection(String staged, String name, Existing existing) {
    CollectionPublication wanted =
        new CollectionPublication(staged, name, existing == Existing.REPLACED);
    byte[] answer = longAction(Actions.PUBLISH_COLLECTION, wanted);
    return RemoteCollection.of(connection, name, description(answer));
  }

  @Override
  public void dropCollection(String name) {
    action(Effect.WRITE, Actions.DROP_COLLECTION, new CollectionReference(name));
  }

  @Override
  public void dropCollectionPermanently(String name) {
    try {
      action(Effect.WRITE, Actions.DROP_PERMANENTLY, new CollectionReference(name));
    } catch (VicinalException e) {
      if (!connection.learnsUnknown(Actions.DROP_PERMANENTLY, e)) {
        throw e;
      }
      // A node of an earlier release retains nothing.
      dropCollection(name);
    }
  }

  @Override
  public List<DroppedCollection> droppedCollections() {
    return connection
        .readIfKnown(Actions.LIST_DROPPED, new byte[0])
        .map(answer -> Json.readResponse(answer, DroppedCollectionJson.Listing.class).dropped())
        .orElse(List.of())
        .stream()
        .map(DroppedCollectionJson::toDropped)
        .toList();
  }

  @Override
  public RemoteCollection undropCollection(String name) {
    return undropCollection(name, OptionalLong.empty(), name);
  }

  /** It is not tried again after an unknown outcome. */
  @Override
  public RemoteCollection undropCollection(String name, OptionalLong id, String newName) {
    try {
      return RemoteCollection.of(
          connection,
          newName,
          once(Actions.UNDROP_COLLECTION, name, DroppedCollectionJson.Undrop.of(id, newName)));
    } catch (VicinalException e) {
      throw connection.learnsUnknown(Actions.UNDROP_COLLECTION, e) ? tooOld("undrop", name, e) : e;
    }
  }

  @Override
  public void deleteDroppedCollection(String name, long id) {
    action(Effect.WRITE, Actions.DELETE_DROPPED, new DroppedCollectionJson.Reference(name, id));
  }

  /**
   * Opens a scan that was planned here or elsewhere, on this connection.
   *
   * @return a stream that holds its first batch's schema already: an error of the request is thrown
   *     here
   */
  public BatchStream openScan(ScanEndpoint endpoint) {
    return BatchStream.open(connection, endpoint.ticket());
  }

  /**
   * How often the calling thread has attempted a request again, on any connection. Many tasks share
   * a connection; the difference of two counts is what one of them had to repeat in between.
   */
  public static long retriesOfThisThread() {
    return Connection.retriesOfThisThread();
  }

  /** The allocator that batches of this connection live in. */
  public BufferAllocator allocator() {
    return connection.allocator();
  }

  /** Closes the connection. Streams of it must be closed before. Idempotent. */
  @Override
  public void close() {
    try {
      connection.close();
    } finally {
      release.run();
    }
  }

  private byte[] action(Effect effect, String type, Object body) {
    return connection.attempt(effect, () -> connection.action(type, Json.write(body)));
  }

  private byte[] longAction(String type, Object body) {
    return connection.attempt(Effect.WRITE, () -> connection.longAction(type, Json.write(body)));
  }

  private static CollectionDescription description(byte[] answer) {
    return Json.readResponse(answer, CollectionDescription.class);
  }
}
