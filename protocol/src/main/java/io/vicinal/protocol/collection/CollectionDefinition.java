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
 * @param filledFields the vector fields whose lenient source this node fills; absent if it has none
 */
public record CollectionDefinition(
    CollectionJson collection,
    @Nullable List<FederationMemberJson> members,
    @Nullable UUID uuid,
    @Nullable Integer schemaId,
    @Nullable List<Integer> columnIds,
    @Nullable List<String> filledFields) {
  /** Refuses a JSON object without a collection. */
  public CollectionDefinition {
    collection = Required.present(collection, "collection");
  }

  /** The definition of a collection. */
  public static CollectionDefinition of(VectorCollection collection) {
    return new CollectionDefinition(
        CollectionJson.of(collection.spec()),
        FederationMemberJson.allOf(collection),
        null,
        null,
        null,
        null);
  }

  /** See {@link CollectionJson#withoutNewSettings}. */
  public CollectionDefinition withoutNewSettings() {
    return new CollectionDefinition(
        collection.withoutNewSettings(), members, uuid, schemaId, columnIds, filledFields);
  }

  /** This definition with the number of its schema. */
  public CollectionDefinition withSchemaId(int id) {
    return new CollectionDefinition(collection, members, uuid, id, columnIds, filledFields);
  }

  /** This definition with the ids of its columns. */
  public CollectionDefinition withColumnIds(List<Integer> ids) {
    return new CollectionDefinition(collection, members, uuid, schemaId, ids, filledFields);
  }

  /** This definition with the fields whose lenient source the node fills. */
  public CollectionDefinition withFilledFields(List<String> fields) {
    return new CollectionDefinition(
        collection, members, uuid, schemaId, columnIds, fields.isEmpty() ? null : fields);
  }

  /** This definition with the identity of its schema. */
  public CollectionDefinition with(SchemaKey key) {
    return new CollectionDefinition(
        collection, members, key.uuid(), key.id(), columnIds, filledFields);
  }

  /** The identity of its schema, if the node has told it. */
  public Optional<SchemaKey> schemaKey() {
    return uuid == null || schemaId == null
        ? Optional.empty()
        : Optional.of(new SchemaKey(uuid, schemaId));
  }
}
