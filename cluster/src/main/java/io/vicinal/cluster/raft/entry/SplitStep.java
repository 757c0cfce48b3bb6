package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.SchemaJson;
import io.vicinal.core.catalog.ShardLayout;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.catalog.SplitAlteration;
import io.vicinal.core.catalog.Splits;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A step in the split of a collection, an entry of the log of the metadata. Of all entries that
 * finish or cancel one split, only the first has an effect.
 *
 * @param collection its number before the split
 * @param target the layout that it is to have
 * @param entries when it finishes, the sum of the last positions in the logs of the old shards
 * @param origin when it finishes in a cluster, a node that has files of new shards
 * @param change when it begins, what is to become of the schema
 * @param basis the schema that the collection must have for that change
 */
public record SplitStep(
    Phase phase,
    long collection,
    ShardLayout target,
    long entries,
    Optional<String> origin,
    SplitAlteration change,
    Optional<SchemaVersion> basis) {
  private static final String PHASE = "phase";
  private static final String COLLECTION = "id";
  private static final String ENTRIES = "entries";
  private static final String ORIGIN = "origin";
  private static final String BASIS = "basis";

  /** What the step does. The names are a part of the format. */
  public enum Phase {
    /** Makes the split pending, unless another one is, or a shard moves. */
    BEGIN,
    /** Puts the new shards in the place of the old ones. */
    FINISH,
    /** Leaves the collection as it was. */
    CANCEL
  }

  /** A step that names no change of the schema. */
  public SplitStep(
      Phase phase, long collection, ShardLayout target, long entries, Optional<String> origin) {
    this(phase, collection, target, entries, origin, SplitAlteration.NONE, Optional.empty());
  }

  /** The same step of a split that changes the schema. */
  public SplitStep with(SplitAlteration other, SchemaVersion present) {
    return other.equals(SplitAlteration.NONE)
        ? this
        : new SplitStep(phase, collection, target, entries, origin, other, Optional.of(present));
  }

  /** The step that begins a split. */
  public static SplitStep begin(long collection, ShardLayout target) {
    return new SplitStep(Phase.BEGIN, collection, target, 0, Optional.empty());
  }

  /** The step that cancels one. */
  public static SplitStep cancel(long collection, ShardLayout target) {
    return new SplitStep(Phase.CANCEL, collection, target, 0, Optional.empty());
  }

  /** The entry. */
  public LogEntry entry() {
    ObjectNode json = JsonPart.create().put(PHASE, phase.name()).put(COLLECTION, collection);
    target.write(json);
    json.put(ENTRIES, entries);
    origin.ifPresent(node -> json.put(ORIGIN, node));
    change.write(json);
    basis.ifPresent(version -> SchemaJson.write(version, json.putObject(BASIS)));
    return JsonPart.entry(feature(), EntryType.SPLIT, json);
  }

  private Feature feature() {
    if (change.whole().isPresent()) {
      return Feature.TABLES;
    }
    return change.added().isEmpty() ? Feature.SPLITS : Feature.ADDED_ATTRIBUTES;
  }

  /** The step in an entry of type {@link EntryType#SPLIT}. */
  public static SplitStep of(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    String name = json.text(PHASE);
    Phase phase =
        Arrays.stream(Phase.values())
            .filter(each -> each.name().equals(name))
            .findAny()
            .orElseThrow(() -> json.damaged("a phase of " + List.of(Phase.values()), name));
    return new SplitStep(
        phase,
        json.number(COLLECTION),
        ShardLayout.read(json),
        json.number(ENTRIES),
        json.findText(ORIGIN),
        change(json),
        json.findObject(BASIS).map(Alteration::version));
  }

  private static SplitAlteration change(StoredJson json) {
    try {
      return SplitAlteration.read(json.node());
    } catch (IllegalArgumentException | VicinalException e) {
      throw json.damaged("attributes or a schema", String.valueOf(e.getMessage()));
    }
  }

  /** Changes a catalog, if the step is possible, in one step with the position of its entry. */
  public MetadataResult apply(Catalog catalog, LogPosition position) {
    CatalogEntry present = catalog.find(collection).orElse(null);
    if (present == null || present.isDropped()) {
      return MetadataResult.NO_COLLECTION;
    }
    if (!isPossible(present)) {
      return MetadataResult.CHANGED_MEANWHILE;
    }
    Splits splits = present.splits();
    switch (phase) {
      case BEGIN ->
          catalog.replace(
              present.with(splits.withPending(Optional.of(target)).with(change)), position);
      case CANCEL -> catalog.replace(present.with(splits.withPending(Optional.empty())), position);
      case FINISH -> catalog.add(successor(present, catalog, position), position);
    }
    return MetadataResult.DONE;
  }

  private boolean isPossible(CatalogEntry present) {
    return phase == Phase.BEGIN
        ? present.splits().pending().isEmpty()
            && basis.map(present.schemas().current()::isIdenticalTo).orElse(true)
            && present.nodes().stream().allMatch(ShardNodes::isSettled)
        : present.splits().isPending(target.uuid());
  }

  /** Each new shard is on the nodes of the one that it comes from. */
  private CatalogEntry successor(CatalogEntry present, Catalog catalog, LogPosition position) {
    CollectionSpec before = present.spec();

    CollectionSpec spec = new CollectionSpec(before.name(), before.schema(), target.shards());
    List<ShardNodes> nodes =
        Collections.nCopies(target.shards() / before.shards(), present.nodes()).stream()
            .flatMap(List::stream)
            .toList();
    return catalog
        .prepare(position, target.uuid(), spec, origin, nodes)
        .with(present.splits().change().applyTo(present.schemas()))
        .with(present.splits().after(present.layout(), entries));
  }
}
