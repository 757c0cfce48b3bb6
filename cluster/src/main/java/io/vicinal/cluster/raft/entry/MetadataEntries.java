package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.ApiKeyJson;
import io.vicinal.core.catalog.ReplicasJson;
import io.vicinal.core.catalog.Retention;
import io.vicinal.core.catalog.SchemaJson;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.catalog.SpecJson;
import io.vicinal.core.io.DamagedFileException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The entries of the log of the metadata: which collections and API keys there are. Their part is a
 * JSON object, and they name what was resolved before: a collection to drop by its number, so that
 * another of the same name is never dropped in its place.
 */
public final class MetadataEntries {
  private static final String REPLACED = "replaces";
  private static final String ORIGIN = "origin";
  private static final String NAME = "name";
  private static final String MANAGED = "managed";

  private MetadataEntries() {}

  /**
   * A collection to create.
   *
   * @param uuid chosen by whoever submits the entry
   * @param spec what it is created from
   * @param replaced the number of the collection of that name whose place it takes
   * @param origin the node that has its first records, if there are any and others need them
   * @param nodes that are to have each shard; none if every node has every shard
   * @param schemas in which its first records and snapshots name their columns
   * @param retention for how long the replaced collection is kept
   */
  public record Creation(
      UUID uuid,
      CollectionSpec spec,
      OptionalLong replaced,
      Optional<String> origin,
      List<ShardNodes> nodes,
      SchemaHistory schemas,
      Optional<Retention> retention) {
    /** An empty collection that takes no other's place. */
    public Creation(UUID uuid, CollectionSpec spec, List<ShardNodes> nodes) {
      this(
          uuid,
          spec,
          OptionalLong.empty(),
          Optional.empty(),
          nodes,
          SchemaHistory.of(spec.schema()),
          Optional.empty());
    }

    private int version() {
      if (!EmbeddingSource.allIn(spec.schema()).isEmpty()) {
        return Feature.EMBEDDING_SOURCES.version();
      }
      if (TextProperties.normalizes(spec.schema())) {
        return Feature.TEXT_NORMALIZATION.version();
      }
      if (retention.isPresent()) {
        return Feature.RETENTION.version();
      }
      if (schemas.hasEvolved()) {
        return Feature.SCHEMA_IDS.version();
      }
      if (SpecJson.needsIndexTypes(spec.schema())) {
        return Feature.INDEX_TYPES.version();
      }
      if (SpecJson.version(spec) >= SpecJson.WITH_TABLES) {
        return Feature.TABLES.version();
      }
      if (!nodes.isEmpty()) {
        return Feature.REPLICAS.version();
      }
      if (origin.isPresent()) {
        return Feature.CLUSTERS.version();
      }
      return replaced.isPresent() ? Feature.CONDITIONS.version() : SpecJson.version(spec);
    }
  }

  /** An entry that creates a collection. */
  public static LogEntry create(Creation creation) {
    ObjectNode json = JsonPart.create();
    json.put("uuid", creation.uuid().toString());
    ObjectNode collection = json.putObject("collection");
    SpecJson.write(creation.spec(), collection);
    SchemaJson.write(creation.schemas(), collection);
    creation.replaced().ifPresent(id -> json.put(REPLACED, id));
    creation.retention().ifPresent(retention -> retention.write(json));
    creation.origin().ifPresent(node -> json.put(ORIGIN, node));
    ReplicasJson.write(creation.nodes(), json);
    return new LogEntry(
        creation.version(), EntryType.CREATE_COLLECTION, List.of(JsonPart.encode(json)));
  }

  /** An entry that drops the collection of a number, unless that has another name by then. */
  public static LogEntry drop(long collectionId, String name) {
    ObjectNode json = JsonPart.create();
    json.put("id", collectionId).put("name", name);
    return LogEntry.of(EntryType.DROP_COLLECTION, JsonPart.encode(json));
  }

  /** An entry that drops a collection, but retains its data. */
  public static LogEntry drop(long collectionId, String name, Retention retention) {
    ObjectNode json = JsonPart.create().put("id", collectionId).put(NAME, name);
    retention.write(json);
    return JsonPart.entry(Feature.RETENTION, EntryType.DROP_COLLECTION, json);
  }

  /** An entry that adds an API key. */
  public static LogEntry createKey(ApiKey key) {
    ObjectNode json = JsonPart.create();
    ApiKeyJson.write(key, json);
    Feature feature = key.isPlain() ? Feature.API_KEYS : Feature.KEY_LIMITS;
    return JsonPart.entry(feature, EntryType.CREATE_KEY, json);
  }

  /** An entry that takes the API key of a name away. */
  public static LogEntry revokeKey(String name) {
    ObjectNode json = JsonPart.create();
    json.put(NAME, name);
    return JsonPart.entry(Feature.API_KEYS, EntryType.REVOKE_KEY, json);
  }

  /**
   * An entry that revokes an API key, unless none of the remaining keys could manage keys. A single
   * node makes this check itself.
   */
  public static LogEntry revokeManagedKey(String name) {
    ObjectNode json = JsonPart.create();
    json.put(NAME, name);
    json.put(MANAGED, true);
    return JsonPart.entry(Feature.CLUSTERS, EntryType.REVOKE_KEY, json);
  }

  /** The API key that an entry of type {@link EntryType#CREATE_KEY} adds. */
  public static ApiKey createdKey(LogEntry entry, String location) {
    return ApiKeyJson.read(JsonPart.decode(entry, location));
  }

  /** The name of the API key that an entry of type {@link EntryType#REVOKE_KEY} takes away. */
  public static String revokedKey(LogEntry entry, String location) {
    return JsonPart.decode(entry, location).text(NAME);
  }

  /** Whether an entry of that type has an effect only where others can manage the keys. */
  public static boolean isManaged(LogEntry entry, String location) {
    return JsonPart.decode(entry, location).node().path(MANAGED).asBoolean();
  }

  /** What an entry of type {@link EntryType#CREATE_COLLECTION} creates. */
  public static Creation creation(LogEntry entry, String location) {
    JsonNode json = JsonPart.decode(entry, location).node();
    try {
      CollectionSpec spec = SpecJson.read(json.path("collection"));
      return new Creation(
          UUID.fromString(json.path("uuid").asText()),
          spec,
          json.has(REPLACED) ? OptionalLong.of(id(json, REPLACED, location)) : OptionalLong.empty(),
          json.has(ORIGIN) ? Optional.of(json.path(ORIGIN).asText()) : Optional.empty(),
          ReplicasJson.read(json, spec.shards()),
          SchemaJson.read(json.path("collection"), spec.schema()),
          retention(entry, location));
    } catch (IllegalArgumentException | VicinalException e) {
      throw new DamagedFileException(location, 0, "a collection to create", "" + e.getMessage());
    }
  }

  /** The number of the collection that an entry of type {@link EntryType#DROP_COLLECTION} drops. */
  public static long droppedId(LogEntry entry, String location) {
    return id(JsonPart.decode(entry, location).node(), "id", location);
  }

  /** The name that the collection must have to be dropped; entries of 0.2.0 have none. */
  public static Optional<String> droppedName(LogEntry entry, String location) {
    return Optional.ofNullable(JsonPart.decode(entry, location).node().path("name").textValue());
  }

  /** For how long the collection is kept that an entry drops or replaces. */
  public static Optional<Retention> retention(LogEntry entry, String location) {
    return Retention.read(JsonPart.decode(entry, location));
  }

  private static long id(JsonNode json, String key, String location) {
    JsonNode id = json.path(key);
    if (!id.isIntegralNumber()) {
      throw new DamagedFileException(location, 0, "the number of a collection", id.toString());
    }
    return id.asLong();
  }

  /** The entry that adds one to the generation of the store of shared segments. */
  public static LogEntry raiseStoreGeneration() {
    return JsonPart.entry(
        Feature.SHARED_SEGMENTS, EntryType.RAISE_STORE_GENERATION, JsonPart.create());
  }
}
