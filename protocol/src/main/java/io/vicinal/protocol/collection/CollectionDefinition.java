package io.vicinal.protocol.collection;

import io.vicinal.api.VectorCollection;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a collection is, without its counts: the answer to {@link Actions#COLLECTION_DEFINITION},
 * which needs none of its shards.
 *
 * @param collection what it was created from
 * @param members of a federation; absent otherwise
 * @param uuid of the collection; absent for a federation, and unless the client has asked for it
 * @param schemaId the number of the schema within that collection; absent unless asked for
 */
public record CollectionDefinition(
    CollectionDocument collection,
    @Nullable List<FederationMemberDocument> members,
    @Nullable UUID uuid,
    @Nullable Integer schemaId) {
  /** Refuses a document without a collection. */
  public CollectionDefinition {
    collection = Required.present(collection, "collection");
  }

  /** The definition of a collection. */
  public static CollectionDefinition of(VectorCollection collection) {
    return new CollectionDefinition(
        CollectionDocument.of(collection.spec()),
        FederationMemberDocument.allOf(collection),
        null,
        null);
  }

  /** This definition with the number of its schema. */
  public CollectionDefinition withSchemaId(int id) {
    return new CollectionDefinition(collection, members, uuid, id);
  }

  /** This definition with the identity of its schema. */
  public CollectionDefinition with(SchemaKey key) {
    return new CollectionDefinition(collection, members, key.uuid(), key.id());
  }

  /** The identity of its schema, if the node has told it. */
  public Optional<SchemaKey> schemaKey() {
    return uuid == null || schemaId == null
        ? Optional.empty()
        : Optional.of(new SchemaKey(uuid, schemaId));
  }
}
