package io.vicinal.server.flight.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.backup.EmbeddingCheckpoint;
import io.vicinal.protocol.collection.ReadColumns;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.server.flight.call.CallPermit;

/** Opens collections that read and write Arrow batches. Thread safe. */
public interface BatchDatabase {
  /** The same database, record by record. */
  VectorDatabase database();

  /**
   * The collection of that name.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION}
   */
  BatchCollection collection(String name);

  /** As {@link #collection}, record by record. */
  default VectorCollection records(String name) {
    return collection(name).collection();
  }

  /** This database, where {@link #collection} and {@link #records} are in a caller's schema. */
  default BatchDatabase inSchema(SchemaKey key) {
    return new NamedSchemaDatabase(this, key, BatchCollection::atSchema);
  }

  /**
   * This database, where a caller's collection must pass {@link BatchCollection#requireNamesOf}.
   */
  default BatchDatabase byNamesOf(ReadColumns columns) {
    return new NamedSchemaDatabase(
        this,
        columns.key(),
        (found, id) -> {
          found.requireNamesOf(id, columns.mask()::testBit);
          return found;
        });
  }

  /** A name, or the address of a snapshot, with the collection in the place of an alias. */
  default String resolve(String name) {
    return name;
  }

  /** As {@link #resolve}, after asking the other nodes for the latest aliases. */
  default String resolveLatest(String name) {
    return resolve(name);
  }

  /**
   * This database, which runs a check before it drops a federation or an attached directory. Only
   * the drop itself knows what has the name at that moment.
   */
  default BatchDatabase checkingExternalDrops(Runnable check) {
    return this;
  }

  /** The embedding checkpoint of a collection, which need not exist yet. */
  default EmbeddingCheckpoint embeddingCheckpoint(String collection) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot keep embeddings for '" + collection + "'; expected the database of a node");
  }

  /** The aliases of its collections. */
  default AliasTable aliases() {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "Cannot use aliases; expected the database of a node");
  }

  /** What holds the call that this database was opened for to its key. */
  default CallPermit permit() {
    return CallPermit.UNLIMITED;
  }

  /** Any database, its batches taken apart into records and put together again. */
  static BatchDatabase ofRecords(VectorDatabase database) {
    return new BatchDatabase() {
      @Override
      public VectorDatabase database() {
        return database;
      }

      @Override
      public BatchCollection collection(String name) {
        return new RecordBatchCollection(database.collection(name));
      }
    };
  }
}
