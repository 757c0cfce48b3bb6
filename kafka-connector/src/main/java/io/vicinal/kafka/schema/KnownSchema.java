package io.vicinal.kafka.schema;

import io.vicinal.api.CollectionSchema;
import io.vicinal.client.RemoteCollection;
import java.util.Optional;
import java.util.UUID;

/**
 * Holds one of the schemas of a collection, with the id under which it is written.
 *
 * @param uuid of the collection; none from an older node
 */
public record KnownSchema(Optional<UUID> uuid, int id, CollectionSchema columns) {
  /** Returns the schema that a collection's handle uses. */
  public static KnownSchema of(RemoteCollection collection) {
    return new KnownSchema(collection.knownUuid(), collection.schemaId(), collection.schema());
  }

  /** The handle that writes in this schema. A collection that has taken the name goes by names. */
  public RemoteCollection in(RemoteCollection current) {
    return current.schemaId() != id && current.knownUuid().equals(uuid)
        ? current.atSchema(id)
        : current;
  }

  /** Whether changes for the two can share a batch. */
  public boolean hasIdOf(KnownSchema other) {
    return id == other.id && uuid.equals(other.uuid);
  }
}
