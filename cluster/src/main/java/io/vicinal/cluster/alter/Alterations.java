package io.vicinal.cluster.alter;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.AnalyzerSupport;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.raft.entry.Alteration;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.cluster.raft.entry.Renaming;
import io.vicinal.cluster.split.SplitCoordinator;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.SpecJson;
import io.vicinal.core.catalog.SplitAlteration;
import java.util.function.UnaryOperator;

/**
 * Changes the schema or the name of a collection by one entry in the log of the metadata. No shard
 * takes part: each learns of a schema from the catalog, and from the writes that name it. Thread
 * safe.
 *
 * @param splits for the changes that need frozen shards; see {@link SplitAlteration}
 */
public record Alterations(CollectionLifecycle lifecycle, SplitCoordinator splits) {

  /**
   * Gives a collection what a function makes of its current schema, and asks again if overtaken.
   */
  public void alter(String name, UnaryOperator<SchemaVersion> wanted) {
    UnaryOperator<SchemaVersion> change =
        from -> {
          SchemaVersion to = wanted.apply(from);
          lifecycle.sharing().checkChange(name, from.schema(), to.schema());
          return lifecycle.normalizesNewTexts() ? to.withTextDefaults(from) : to;
        };
    if (!lifecycle.peers().features().allows(Feature.SCHEMA_IDS)
        && !latest(name).schemas().hasEvolved()) {
      splits.alter(name, entry -> forOlderNodes(entry, change));
      return;
    }
    long start = System.nanoTime();
    CatalogEntry entry = latest(name);
    while (!tryToAlter(entry, change)) {
      entry = splits.afterAlteration(entry, start);
    }
  }

  private boolean tryToAlter(CatalogEntry entry, UnaryOperator<SchemaVersion> change) {
    SchemaVersion from = entry.schemas().current();
    Alteration alteration = new Alteration(entry.id(), from, change.apply(from));
    if (alteration.to().isIdenticalTo(from)) {
      return true;
    }
    AnalyzerSupport.checkChange(from.schema(), alteration.to().schema());
    boolean isDone = lifecycle.update(log -> log.alter(alteration)) == MetadataResult.DONE;
    if (isDone) {
      lifecycle.announcer().announce();
    }
    return isDone;
  }

  /** Release 0.2.0 can add columns, by a split that leaves the collection with one schema. */
  private SplitAlteration forOlderNodes(CatalogEntry entry, UnaryOperator<SchemaVersion> change) {
    SchemaVersion from = entry.schemas().current();
    SchemaVersion to = change.apply(from);
    if (!to.continues(from)
        || !EmbeddingSource.allIn(to.schema()).isEmpty()
        || TextProperties.normalizes(to.schema())
        || SpecJson.needsIndexTypes(to.schema())) {
      lifecycle.peers().features().require(Feature.SCHEMA_IDS, "this change of columns");
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "Cannot change columns: the cluster was upgraded just now; try again");
    }
    return SplitAlteration.between(entry.spec(), to.schema());
  }

  /** See {@link io.vicinal.api.VectorDatabase#revertAlteration}. */
  public void revert(String name, CollectionSchema altered, CollectionSchema before) {
    splits.alter(
        name,
        entry -> {
          CollectionSchema stored = entry.spec().schema();
          return SplitAlteration.reverting(
              entry.spec(),
              TextProperties.asStored(altered, stored),
              TextProperties.asStored(before, stored));
        });
  }

  /** See {@link io.vicinal.api.VectorDatabase#renameCollection}. */
  public void rename(String name, String newName) {
    if (StagedName.is(name)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot rename '" + name + "': it is staged; publish it instead");
    }
    CatalogEntry entry = latest(name);
    Renaming renaming = new Renaming(entry.id(), name, entry.spec().named(newName).name());
    switch (lifecycle.update(log -> log.rename(renaming))) {
      case DONE -> lifecycle.announcer().announce();
      case NAME_TAKEN -> throw MetadataLog.nameTaken(newName);
      default ->
          throw new VicinalException(
              ErrorCode.UNAVAILABLE,
              "Cannot rename '%s': it is being split, or has just changed; try again"
                  .formatted(name));
    }
  }

  /** A collection that cannot be opened here is refused before anything changes. */
  private CatalogEntry latest(String name) {
    SnapshotAddress.requireCollection(name);
    CatalogEntry entry = lifecycle.latest(name);
    CollectionLayout unused = lifecycle.find(name);
    return entry;
  }
}
