package io.vicinal.server.flight.collection;

import io.vicinal.api.VectorDatabase;
import io.vicinal.cluster.backup.EmbeddingCheckpoint;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.server.flight.call.CallPermit;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Opens collections in the schema that a call names. A collection with another UUID has taken the
 * name since the caller learned that schema, and is opened in its present one.
 *
 * @param view makes of a collection and the id of that schema what the caller gets
 */
record NamedSchemaDatabase(
    BatchDatabase inner, SchemaKey key, BiFunction<BatchCollection, Integer, BatchCollection> view)
    implements BatchDatabase {
  @Override
  public VectorDatabase database() {
    return inner.database();
  }

  @Override
  public BatchCollection collection(String name) {
    BatchCollection found = inner.collection(name);
    return found.uuid().equals(Optional.of(key.uuid())) ? view.apply(found, key.id()) : found;
  }

  @Override
  public BatchDatabase inSchema(SchemaKey other) {
    return inner.inSchema(other);
  }

  @Override
  public EmbeddingCheckpoint embeddingCheckpoint(String collection) {
    return inner.embeddingCheckpoint(collection);
  }

  @Override
  public String resolveLatest(String name) {
    return inner.resolveLatest(name);
  }

  @Override
  public String resolve(String name) {
    return inner.resolve(name);
  }

  @Override
  public CallPermit permit() {
    return inner.permit();
  }
}
