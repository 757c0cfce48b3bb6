package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VicinalException;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.ApiKeyJson;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What is in a {@link Catalog}; {@code docs/format/catalog.md} says how.
 *
 * @param entries the collections, the oldest first
 * @param keys of those who may use them
 * @param nodes of the cluster, if they are others than at first
 * @param externals federations and attached directories
 * @param counters the numbers that only rise
 * @param position of the last log entry whose effect is in here
 * @param aliases other names of collections, each with the name of its collection
 */
record CatalogContent(
    List<CatalogEntry> entries,
    List<ApiKey> keys,
    List<ClusterNode> nodes,
    List<ExternalEntry> externals,
    Counters counters,
    LogPosition position,
    Map<String, String> aliases) {
  static final CatalogContent EMPTY =
      new CatalogContent(
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          new Counters(1, 0),
          LogPosition.START,
          Map.of());

  /** The first version with API keys; those before are of {@link SpecJson}. */
  private static final int WITH_KEYS = 4;

  /** The first version with the nodes that had the first records of collections. */
  private static final int WITH_ORIGINS = 5;

  /** The first version with the nodes that have each shard. */
  private static final int WITH_REPLICAS = 6;

  /** The first version with nodes that come and go, and shards that move. */
  private static final int WITH_NODES = 7;

  /** The first version with zones and splits. */
  private static final int WITH_SPLITS = 8;

  /** The first version with federations. */
  private static final int WITH_FEDERATIONS = 9;

  /** The first version with aliases. */
  private static final int WITH_ALIASES = 10;

  /** The first version with splits that add attributes. */
  private static final int WITH_ADDED_ATTRIBUTES = 11;

  /** The first version with specifications of {@link SpecJson#WITH_TABLES}. */
  private static final int WITH_TABLES = 12;

  /** The first version with API keys that have limits or former secrets. */
  private static final int WITH_KEY_LIMITS = 13;

  /**
   * The first version with collections that have had several schemas or are dropped, attachments,
   * and nodes under maintenance.
   */
  private static final int WITH_HISTORY = 14;

  /** The first version with the generation of a store. */
  private static final int WITH_STORE_GENERATION = 15;

  static final FormatVersions VERSIONS = new FormatVersions(1, WITH_STORE_GENERATION);
  private static final String ORIGIN = "origin";
  private static final String KEYS = "apiKeys";
  private static final String NODES = "nodes";
  private static final String ALIASES = "aliases";
  private static final String STORE_GENERATION = "storeGeneration";

  record Counters(long nextId, long storeGeneration) {}

  /** Copies the lists. Aliases go with their collections. */
  CatalogContent {
    entries = List.copyOf(entries);
    keys = List.copyOf(keys);
    externals = List.copyOf(externals);
    nodes = List.copyOf(nodes);
    SortedMap<String, String> kept = new TreeMap<>(aliases);
    kept.values().retainAll(entries.stream().map(entry -> entry.spec().name()).toList());
    aliases = Collections.unmodifiableMap(kept);
  }

  /** Larger than the number of every collection there ever was. */
  long nextId() {
    return counters.nextId();
  }

  /** How often the cluster has renewed its claim on the store of shared segments. */
  long storeGeneration() {
    return counters.storeGeneration();
  }

  CatalogContent withEntries(List<CatalogEntry> others, LogPosition logEntry) {
    return new CatalogContent(others, keys, nodes, externals, counters, logEntry, aliases);
  }

  CatalogContent withKeys(List<ApiKey> others, LogPosition logEntry) {
    return new CatalogContent(entries, others, nodes, externals, counters, logEntry, aliases);
  }

  CatalogContent withNodes(List<ClusterNode> others, LogPosition logEntry) {
    return new CatalogContent(entries, keys, others, externals, counters, logEntry, aliases);
  }

  CatalogContent withExternals(List<ExternalEntry> others, LogPosition logEntry) {
    return new CatalogContent(entries, keys, nodes, others, counters, logEntry, aliases);
  }

  CatalogContent withAliases(Map<String, String> others, LogPosition logEntry) {
    return new CatalogContent(entries, keys, nodes, externals, counters, logEntry, others);
  }

  CatalogContent withNextStoreGeneration(LogPosition logEntry) {
    return new CatalogContent(
        entries,
        keys,
        nodes,
        externals,
        new Counters(nextId(), storeGeneration() + 1),
        logEntry,
        aliases);
  }

  /** The same where numbers up to one are used up. */
  CatalogContent behind(long id) {
    return new CatalogContent(
        entries,
        keys,
        nodes,
        externals,
        new Counters(Math.max(nextId(), id + 1), storeGeneration()),
        position,
        aliases);
  }

  ObjectNode toJson() {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", version());
    json.put("nextCollectionId", nextId());
    json.put("sequenceNumber", position.sequenceNumber());
    json.put("term", position.term());
    ArrayNode list = json.putArray("collections");
    for (CatalogEntry entry : entries) {
      ObjectNode node = list.addObject();
      node.put("id", entry.id());
      node.put("uuid", entry.uuid().toString());
      SpecJson.write(entry.spec(), node);
      SchemaJson.write(entry.schemas(), node);
      entry.origin().ifPresent(origin -> node.put(ORIGIN, origin));
      ReplicasJson.write(entry.nodes(), node);
      entry.splits().write(node);
    }
    if (!keys.isEmpty()) {
      ArrayNode array = json.putArray(KEYS);
      keys.forEach(key -> ApiKeyJson.write(key, array.addObject()));
    }
    if (!nodes.isEmpty()) {
      ClusterNode.write(nodes, json.putArray(NODES));
    }
    ExternalEntry.writeAll(externals, json);
    if (!aliases.isEmpty()) {
      aliases.forEach(json.putObject(ALIASES)::put);
    }
    if (storeGeneration() > 0) {
      json.put(STORE_GENERATION, storeGeneration());
    }
    return json;
  }

  private Stream<CollectionSpec> specs() {
    return Stream.concat(
        entries.stream().map(CatalogEntry::spec),
        externals.stream()
            .filter(FederationEntry.class::isInstance)
            .map(each -> ((FederationEntry) each).spec()));
  }

  /** The oldest that all of it can be written in: what needs no newer release goes without. */
  private int version() {
    if (storeGeneration() > 0) {
      return WITH_STORE_GENERATION;
    }
    if (entries.stream().anyMatch(entry -> entry.schemas().hasEvolved() || entry.isDropped())
        || externals.stream().anyMatch(AttachmentEntry.class::isInstance)
        || nodes.stream().anyMatch(ClusterNode::maintenance)
        || specs().anyMatch(spec -> SpecJson.needsIndexTypes(spec.schema()))) {
      return WITH_HISTORY;
    }
    if (!keys.stream().allMatch(ApiKey::isPlain)) {
      return WITH_KEY_LIMITS;
    }
    if (entries.stream().anyMatch(entry -> entry.splits().change().whole().isPresent())
        || specs().anyMatch(spec -> SpecJson.version(spec) >= SpecJson.WITH_TABLES)) {
      return WITH_TABLES;
    }
    if (entries.stream().anyMatch(entry -> !entry.splits().change().added().isEmpty())) {
      return WITH_ADDED_ATTRIBUTES;
    }
    if (!aliases.isEmpty()) {
      return WITH_ALIASES;
    }
    if (!externals.isEmpty()) {
      return WITH_FEDERATIONS;
    }
    if (nodes.stream().anyMatch(ClusterNode::hasZone)
        || entries.stream().anyMatch(entry -> !entry.splits().equals(Splits.NONE))) {
      return WITH_SPLITS;
    }
    boolean moves =
        entries.stream()
            .flatMap(entry -> entry.nodes().stream())
            .anyMatch(each -> !each.isSettled());
    if (moves || !nodes.isEmpty()) {
      return WITH_NODES;
    }
    if (entries.stream().anyMatch(entry -> !entry.nodes().isEmpty())) {
      return WITH_REPLICAS;
    }
    if (entries.stream().anyMatch(entry -> entry.origin().isPresent())) {
      return WITH_ORIGINS;
    }
    if (!keys.isEmpty()) {
      return WITH_KEYS;
    }
    return entries.stream()
        .mapToInt(entry -> SpecJson.version(entry.spec()))
        .max()
        .orElse(VERSIONS.oldest());
  }

  /**
   * The inverse of {@link #toJson}.
   *
   * @param location of the file, for messages
   */
  static CatalogContent read(StoredJson json, String location) {
    json.requireVersion(VERSIONS);
    List<CatalogEntry> entries = new ArrayList<>();
    for (StoredJson entry : json.list("collections")) {
      entries.add(readEntry(entry, location));
    }
    List<ApiKey> keys =
        json.node().has(KEYS) ? json.list(KEYS).stream().map(ApiKeyJson::read).toList() : List.of();
    // A catalog without a log, or from before it was kept, has no position.
    LogPosition position =
        new LogPosition(json.numberOr("term", 0), json.numberOr("sequenceNumber", 0));
    return new CatalogContent(
        entries,
        keys,
        ClusterNode.read(json.node().path(NODES)),
        ExternalEntry.readAll(json),
        new Counters(json.number("nextCollectionId"), json.numberOr(STORE_GENERATION, 0)),
        position,
        json.findObject(ALIASES).map(StoredJson::texts).orElse(Map.of()));
  }

  private static CatalogEntry readEntry(StoredJson entry, String location) {
    try {
      CollectionSpec spec = SpecJson.read(entry.node());
      return new CatalogEntry(
          entry.number("id"),
          entry.uuid("uuid"),
          spec,
          entry.findText(ORIGIN),
          ReplicasJson.read(entry.node(), spec.shards()),
          Splits.read(entry),
          SchemaJson.read(entry.node(), spec.schema()));
    } catch (IllegalArgumentException | VicinalException e) {
      throw new DamagedFileException(
          location, 0, "the specification of a collection", "" + e.getMessage());
    }
  }
}
