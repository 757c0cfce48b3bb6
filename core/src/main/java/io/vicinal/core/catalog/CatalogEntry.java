package io.vicinal.core.catalog;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.internal.address.DroppedName;
import io.vicinal.api.internal.schema.SchemaHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A collection of a catalog.
 *
 * @param id its number, which no other collection of the directory has had or will have
 * @param uuid the owner that the headers of its log files name
 * @param spec what it was created from
 * @param origin the node of a cluster that had its first records, if it began with some
 * @param nodes the nodes of a cluster that have each shard; none if every node has every shard
 * @param splits past and under way
 * @param schemas all that it has had; the current one is that of the specification
 */
public record CatalogEntry(
    long id,
    UUID uuid,
    CollectionSpec spec,
    Optional<String> origin,
    List<ShardNodes> nodes,
    Splits splits,
    SchemaHistory schemas) {
  /** Copies the list. */
  public CatalogEntry {
    nodes = List.copyOf(nodes);
  }

  /** A collection that was never split or altered. */
  public CatalogEntry(
      long id, UUID uuid, CollectionSpec spec, Optional<String> origin, List<ShardNodes> nodes) {
    this(id, uuid, spec, origin, nodes, Splits.NONE, SchemaHistory.of(spec.schema()));
  }

  /** A collection that began without records, or is of one node. */
  public CatalogEntry(long id, UUID uuid, CollectionSpec spec) {
    this(id, uuid, spec, Optional.empty(), List.of());
  }

  /** The name of its directory. */
  public String directory() {
    return Catalog.DIRECTORY_PREFIX + id;
  }

  /** The nodes that answer for each shard; none if every node does for every shard. */
  public List<List<String>> replicas() {
    return nodes.stream().map(ShardNodes::replicas).toList();
  }

  /** Whether a node of a cluster answers for a shard, or is to do so from the beginning. */
  public boolean isOn(String node, int shard) {
    return nodes.isEmpty() || nodes.get(shard).replicas().contains(node);
  }

  /** Whether a node of a cluster keeps the log of a shard. */
  public boolean keepsLog(String node, int shard) {
    return nodes.isEmpty() || nodes.get(shard).members().contains(node);
  }

  /** The UUID that it was created with: each split gives it another. */
  public UUID firstUuid() {
    return splits.former().isEmpty() ? uuid : splits.former().get(0).uuid();
  }

  /** Its present shards. */
  public ShardLayout layout() {
    return new ShardLayout(uuid, spec.shards());
  }

  /** The same collection with other schemas. */
  public CatalogEntry with(SchemaHistory others) {
    CollectionSpec altered = spec.withSchema(others.current().schema());
    return new CatalogEntry(id, uuid, altered, origin, nodes, splits, others);
  }

  /** The same collection under another name. */
  public CatalogEntry named(String name) {
    return new CatalogEntry(id, uuid, spec.named(name), origin, nodes, splits, schemas);
  }

  /** Present if it was dropped or replaced, and is only retained. */
  public Optional<DroppedCollection> dropped() {
    return DroppedName.parse(spec.name());
  }

  /** Whether it is only retained. */
  public boolean isDropped() {
    return dropped().isPresent();
  }

  /** The same collection under its {@link DroppedName}. A pending split is cancelled. */
  CatalogEntry retained(DroppedCollection dropped) {
    CollectionSpec hidden =
        new CollectionSpec(DroppedName.of(dropped), spec.schema(), spec.shards());
    return new CatalogEntry(
        id, uuid, hidden, origin, nodes, splits.withPending(Optional.empty()), schemas);
  }

  /** The same collection with other splits. */
  public CatalogEntry with(Splits others) {
    return new CatalogEntry(id, uuid, spec, origin, nodes, others, schemas);
  }

  /** The same collection with a shard on other nodes. */
  public CatalogEntry with(int shard, ShardNodes others) {
    List<ShardNodes> next = new ArrayList<>(nodes);
    next.set(shard, others);
    return new CatalogEntry(id, uuid, spec, origin, next, splits, schemas);
  }

  /**
   * The same collection with the names of its nodes.
   *
   * @param every node of the cluster, which have every shard where none is named
   */
  public CatalogEntry naming(List<String> every) {
    return nodes.isEmpty()
        ? new CatalogEntry(
            id,
            uuid,
            spec,
            origin,
            Collections.nCopies(spec.shards(), ShardNodes.of(every)),
            splits,
            schemas)
        : this;
  }
}
