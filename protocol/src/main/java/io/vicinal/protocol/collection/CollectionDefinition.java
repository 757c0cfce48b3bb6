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
 * @param columnIds those of its columns and their fields, in the catalog's order; as the uuid
 */
public record CollectionDefinition(
    CollectionDocument collection,
    @Nullable List<FederationMemberDocument> members,
    @Nullable UUID uuid,
    @Nullable Integer schemaId,
    @Nullable List<Integer> columnIds) {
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
        null,
        null);
  }

  /** See {@link CollectionDocument#withoutNewSettings}. */
  public CollectionDefinition withoutNewSettings() {
    return new CollectionDefinition(
        collection.withoutNewSettings(), members, uuid, schemaId, columnIds);
  }

  /** This definition with the number of its schema. */
  public CollectionDefinition withSchemaId(int id) {
    return new CollectionDefinition(collection, members, uuid, id, columnIds);
  }

  /** This definition with the ids of its columns. */
  public CollectionDefinition withColumnIds(List<Integer> ids) {
    return new CollectionDefinition(collection, members, uuid, schemaId, ids);
  }

  /** This definition with the identity of its schema. */
  public CollectionDefinition with(SchemaKey key) {
    return new CollectionDefinition(collection, members, key.uuid(), key.id(), columnIds);
  }

  /** The identity of its schema, if the node has told it. */
  public Optional<SchemaKey> schemaKey() {
    return uuid == null || schemaId == null
        ? Optional.empty()
        : Optional.of(new SchemaKey(uuid, schemaId));
  }
}
