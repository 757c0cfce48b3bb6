package io.vicinal.protocol.collection;

import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.VectorCollection;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A collection as it is now: the answer to {@link Actions#DESCRIBE_COLLECTION}.
 *
 * @param collection what it was created from
 * @param statistics its counts
 * @param members of a federation; absent otherwise
 * @param attachment of an attached collection; absent otherwise
 * @param uuid of the collection; absent for a federation, and unless the client has asked for it
 * @param schemaId the number of the schema within that collection; absent unless asked for
 * @param columnIds those of its columns and their fields, in the catalog's order; as the uuid
 */
public record CollectionDescription(
    CollectionJson collection,
    CollectionStatistics statistics,
    @Nullable List<FederationMemberJson> members,
    @Nullable AttachmentJson attachment,
    @Nullable UUID uuid,
    @Nullable Integer schemaId,
    @Nullable List<Integer> columnIds) {
  /** Refuses a JSON object that lacks one of the two. */
  public CollectionDescription {
    collection = Required.present(collection, "collection");
    statistics = Required.present(statistics, "statistics");
  }

  /** The description of a collection, which is asked for its counts. */
  public static CollectionDescription of(VectorCollection collection) {
    return new CollectionDescription(
        CollectionJson.of(collection.spec()),
        collection.statistics(),
        FederationMemberJson.allOf(collection),
        collection.attachment().map(AttachmentJson::of).orElse(null),
        null,
        null,
        null);
  }

  /** This description with the number of its schema. */
  public CollectionDescription withSchemaId(int id) {
    return new CollectionDescription(
        collection, statistics, members, attachment, uuid, id, columnIds);
  }

  /** This description with the ids of its columns. */
  public CollectionDescription withColumnIds(List<Integer> ids) {
    return new CollectionDescription(
        collection, statistics, members, attachment, uuid, schemaId, ids);
  }

  /** This description with the identity of its schema. */
  public CollectionDescription with(SchemaKey key) {
    return new CollectionDescription(
        collection, statistics, members, attachment, key.uuid(), key.id(), columnIds);
  }

  /**
   * This description for a client of 0.2.0 or earlier, which refuses keys that it does not know.
   */
  public CollectionDescription withoutAttachment() {
    return new CollectionDescription(
        collection, statistics, members, null, uuid, schemaId, columnIds);
  }

  /** All of it but the counts. */
  public CollectionDefinition definition() {
    return new CollectionDefinition(collection, members, uuid, schemaId, columnIds, null);
  }

  /** See {@link CollectionJson#withoutNewSettings}. */
  public CollectionDescription withoutNewSettings() {
    return new CollectionDescription(
        collection.withoutNewSettings(),
        statistics,
        members,
        attachment,
        uuid,
        schemaId,
        columnIds);
  }
}
