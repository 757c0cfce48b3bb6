package io.vicinal.api;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A set of named collections. Thread safe. Closing it closes its collections. */
public interface VectorDatabase extends AutoCloseable {
  /**
   * Creates an empty collection. One with a {@link Chunking} gets the column {@value
   * Chunking#DIGEST} as its last, unless it declares one of that name.
   *
   * @throws VicinalException {@link ErrorCode#COLLECTION_EXISTS}
   */
  VectorCollection createCollection(CollectionSpec spec);

  /**
   * Creates a federation: a read-only collection whose records are those of collections in other
   * clusters. It is listed, read and dropped like any collection; its members are its shards.
   *
   * @param members 1 to 64, which have the same fields and are no federations themselves
   * @throws VicinalException {@link ErrorCode#COLLECTION_EXISTS}; {@link ErrorCode#UNAVAILABLE} if
   *     a member does not answer; {@link ErrorCode#INVALID_ARGUMENT} if one does not fit, or this
   *     database is not served by a node
   */
  default VectorCollection createFederation(String name, List<FederationMember> members) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "federation '" + name + "' in a database that knows no other clusters; expected a node");
  }

  /**
   * Serves an index directory that Spark has written as a read-only collection, which follows its
   * new versions. It is listed and read like any collection. Dropping it leaves the directory.
   *
   * @param location as in {@code s3://bucket/path}, below one of the nodes' {@code lake.locations}
   * @throws VicinalException {@link ErrorCode#COLLECTION_EXISTS}; {@link
   *     ErrorCode#INVALID_ARGUMENT} if the location is not allowed or has no manifest, or this
   *     database is not served by a node; another code if the latest version cannot be opened
   */
  default VectorCollection attachCollection(String name, String location) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot attach '" + name + "' in this database; expected a node, or use IndexDirectory");
  }

  /**
   * The collection of that name, or the snapshot of that {@link SnapshotAddress}, which can be read
   * like a collection and takes no writes.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} or {@link
   *     ErrorCode#UNKNOWN_SNAPSHOT}, naming those that exist; another code, as {@link
   *     ErrorCode#DAMAGED_FILE}, when it exists and could not be opened
   */
  VectorCollection collection(String name);

  /** The names of all collections, sorted, be it that one could not be opened. */
  List<String> collectionNames();

  /**
   * Gives a collection more attributes, all or none, durably. Its records and those of its
   * snapshots have no value in them. One that it has already stays as it is, so the call can be
   * repeated.
   *
   * <p>It is done as {@link #updateSchema(String, Function)} is.
   *
   * @return the collection with all its attributes
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION}; {@link
   *     ErrorCode#INVALID_ARGUMENT} if another field has one's name; {@link ErrorCode#UNAVAILABLE}
   *     while shards are split in a cluster with nodes of 0.2.0
   */
  VectorCollection addAttributes(String name, List<Attribute> attributes);

  /**
   * Gives a collection what a function makes of its present schema, atomically: no alteration that
   * others make meanwhile is lost. The result {@linkplain CollectionSchema#continues continues} the
   * schema: more nullable attributes or vector fields, another order of columns, other comments,
   * properties, {@link IndexType}, {@link Storage} or {@linkplain VectorField#withSearchDefaults
   * defaults of searches}. It is done as {@link #addAttributes} is.
   *
   * @param change is called again if another alteration comes first, and alters nothing itself
   * @return the collection with the new schema
   * @throws VicinalException as {@link #addAttributes}, {@link CollectionSchema#checkContinues} or
   *     the function does
   */
  default VectorCollection alterCollection(String name, UnaryOperator<CollectionSchema> change) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "a new schema for '" + name + "' in a database that only adds attributes");
  }

  /**
   * Gives a collection a whole schema, and can be repeated. That may stem from an outdated one, so
   * it must keep every column, comment and property: only a function drops or replaces the latter.
   *
   * @throws VicinalException as {@link #alterCollection(String, UnaryOperator)} does; {@link
   *     ErrorCode#INVALID_ARGUMENT} also for what it would lose
   */
  default VectorCollection alterCollection(String name, CollectionSchema schema) {
    return alterCollection(name, present -> SchemaEvolution.losingNothing(schema, present));
  }

  /**
   * Adds, drops, renames or widens columns and the fields of structs, all or none, durably. It
   * changes the catalog only, so its time does not depend on the number of records.
   *
   * <p>Handles from before keep their {@linkplain VectorCollection#schemaId schema}, and go on
   * writing. A snapshot keeps the names, types and values of its columns, and has no values in
   * those that are added later.
   *
   * @param plan finds the changes for the present schema. It is called again if another alteration
   *     comes first, and alters nothing itself
   * @return the collection with the new schema
   * @throws VicinalException as {@link SchemaChange#applyAll}, {@link #addAttributes} or the plan
   *     does; {@link ErrorCode#UNKNOWN_OUTCOME} if the changes may have been made
   */
  default VectorCollection updateSchema(
      String name, Function<CollectionSchema, List<SchemaChange>> plan) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot change the columns of '" + name + "': this database only adds attributes");
  }

  /** Makes these changes to whichever schema the collection has by then. */
  default VectorCollection updateSchema(String name, List<? extends SchemaChange> changes) {
    return updateSchema(name, present -> List.copyOf(changes));
  }

  /**
   * Gives a collection another name, durably. It keeps its records, snapshots, writers and aliases.
   *
   * @return the collection under its new name
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} or {@link
   *     ErrorCode#COLLECTION_EXISTS}; {@link ErrorCode#UNAVAILABLE} while shards are split
   */
  default VectorCollection renameCollection(String name, String newName) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot rename '" + name + "' in this database; restore a snapshot under the new name");
  }

  /**
   * Takes an alteration back, for a job that has added columns and then failed. It can be repeated.
   *
   * @param altered the schema that the alteration made
   * @param before the one that it was made of
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if the collection has been altered
   *     again, or if records have been stored with the added columns, be it without values; as
   *     {@link #addAttributes} does; {@link ErrorCode#INVALID_ARGUMENT} unless this database is
   *     served by a node
   */
  default VectorCollection revertAlteration(
      String name, CollectionSchema altered, CollectionSchema before) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "an alteration of '" + name + "' cannot be taken back; expected the database of a node");
  }

  /**
   * Creates a collection that is to appear later, whole, by {@link #publishCollection}. Until then
   * it has a {@link StagedName}, by which it is written and dropped, and is not listed.
   *
   * @param keep after which it is dropped unless it was published; at most 7 days
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} unless this database is served by a
   *     node
   */
  default VectorCollection stageCollection(CollectionSpec spec, Duration keep) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "a staged collection '"
            + spec.name()
            + "' in a database inside the process; expected a node");
  }

  /**
   * Gives a staged collection the name that it was made for, in one step.
   *
   * @param staged the name of what {@link #stageCollection} returned
   * @param name that of the specification that it was staged with
   * @param existing what becomes of a collection of that name; its snapshots go with it
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} or {@link
   *     ErrorCode#COLLECTION_EXISTS}
   */
  default VectorCollection publishCollection(String staged, String name, Existing existing) {
    throw new VicinalException(
        ErrorCode.UNKNOWN_COLLECTION, "no staged collection '" + staged + "'; only nodes have any");
  }

  /**
   * Removes a collection and its records, also one that could not be opened. A node with a
   * retention keeps it among the {@link #droppedCollections}; otherwise it is gone for ever.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION}
   */
  void dropCollection(String name);

  /** As {@link #dropCollection}, whatever the retention: SQL's {@code DROP TABLE … PURGE}. */
  default void dropCollectionPermanently(String name) {
    dropCollection(name);
  }

  /** The dropped and replaced collections that are retained, in the order of their drops. */
  default List<DroppedCollection> droppedCollections() {
    return List.of();
  }

  /** Brings back the collection of that name that was dropped or replaced last. */
  default VectorCollection undropCollection(String name) {
    return undropCollection(name, OptionalLong.empty(), name);
  }

  /**
   * Brings back a dropped collection with its snapshots and writers, but without its aliases.
   *
   * @param id which of those that had the name; the last one if empty
   * @param newName the name that it gets
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} if none is retained, or {@link
   *     ErrorCode#COLLECTION_EXISTS}
   */
  default VectorCollection undropCollection(String name, OptionalLong id, String newName) {
    throw notRetained(name);
  }

  /**
   * Deletes a dropped collection before its retention ends.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION}
   */
  default void deleteDroppedCollection(String name, long id) {
    throw notRetained(name);
  }

  private static VicinalException notRetained(String name) {
    return new VicinalException(
        ErrorCode.UNKNOWN_COLLECTION,
        "no dropped collection '" + name + "'; only nodes retain any");
  }

  /**
   * Creates a collection with the records and the properties of a snapshot. If those have an {@link
   * Expiry}, the records that have expired since are deleted at once, and a warning is logged.
   *
   * @param snapshot as in {@code books@monday}; see {@link SnapshotAddress}
   * @param name of the new collection
   * @param existing what becomes of a collection of that name, if there is one. Where it is
   *     replaced by a snapshot of its own, the new collection has its snapshots; otherwise they are
   *     gone
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION}, {@link
   *     ErrorCode#UNKNOWN_SNAPSHOT} or {@link ErrorCode#COLLECTION_EXISTS}
   */
  VectorCollection restoreCollection(String snapshot, String name, Existing existing);

  /**
   * Creates a collection with the records of a snapshot, and perhaps without its expiry. Errors are
   * those of {@link #restoreCollection(String, String, Existing)}.
   */
  default VectorCollection restoreCollection(String snapshot, String name, RestoreOptions options) {
    if (!options.keepsExpiry()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot restore '%s' without its expiry in this database; read the snapshot instead"
              .formatted(snapshot));
    }
    return restoreCollection(snapshot, name, options.existing());
  }

  /** Finishes what is running and releases files and connections; idempotent. */
  @Override
  void close();
}
