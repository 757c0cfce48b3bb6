package io.vicinal.cluster.collection;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.cluster.search.ShardedReader;
import io.vicinal.cluster.shard.LayoutEpoch;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.snapshot.ShardedSnapshots;
import io.vicinal.cluster.transaction.ExclusiveCommits;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.cluster.transaction.StoreUploads;
import io.vicinal.cluster.transaction.TwoPhaseCommit;
import io.vicinal.cluster.write.ShardedWriter;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.catalog.CatalogEntry;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One shard layout of an open collection, with the features that work on it. A split ends the
 * layout, and its epoch leads to the next one. Thread safe.
 */
public final class CollectionLayout {
  private final Supplier<CatalogEntry> entry;
  private final UUID firstUuid;
  private final List<ShardAccess> shards;
  private final LayoutEpoch<CollectionLayout> epoch;
  private final Function<Version, Writes> opening;
  private final Map<Version, Writes> writes = new ConcurrentHashMap<>();
  private final ShardedSnapshots snapshots;
  private final Executor searchers;

  /** What a writer knows of the collection. */
  private record Version(String name, int schemaId) {}

  private record Writes(
      SchemaHistory schemas, ShardedWriter writer, ShardedStaging staging, StoreUploads uploads) {}

  /**
   * A layout.
   *
   * @param entry has the name and the schemas, which change within a layout
   * @param shards in their order; an element is replaced when its shard moves
   */
  CollectionLayout(
      Supplier<CatalogEntry> entry,
      List<ShardAccess> shards,
      TwoPhaseCommit commits,
      ShardContext context,
      CollectionMode mode,
      LayoutEpoch<CollectionLayout> epoch) {
    this.entry = entry;
    this.firstUuid = entry.get().firstUuid();
    this.shards = shards;
    this.epoch = epoch;
    ExclusiveCommits exclusive = new ExclusiveCommits(entry, commits);
    this.opening =
        known -> {
          SchemaHistory schemas = schemas();
          SchemaVersion version = schemas.writable(known.schemaId());
          CollectionSpec spec = spec(version);
          ShardedStaging staging =
              new ShardedStaging(
                  spec,
                  version.id(),
                  commits,
                  exclusive,
                  context.uploads(),
                  context.memory(),
                  epoch.map(next -> next.staging(known.schemaId())));
          return new Writes(
              schemas,
              new ShardedWriter(
                  spec,
                  version.id(),
                  shards,
                  context.memory(),
                  epoch.map(next -> next.writer(known.schemaId())),
                  staging::commitAtOnce),
              staging,
              new StoreUploads(
                  spec,
                  uuid(),
                  schemas,
                  version.id(),
                  commits,
                  context.uploads(),
                  context.memory()));
        };
    this.snapshots =
        new ShardedSnapshots(
            entry,
            shards,
            context.engineOptions(),
            mode::mayBeInProgress,
            epoch.map(CollectionLayout::snapshots));
    this.searchers = context.searchers();
  }

  /** The collection as this layout has it now; a dropped one under the name that it had. */
  public CollectionSpec spec() {
    CatalogEntry present = entry.get();
    return present
        .dropped()
        .map(former -> present.spec().named(former.name()))
        .orElse(present.spec());
  }

  /** The same in one of its schemas. */
  @SuppressWarnings("ReferenceEquality") // Only saves a copy.
  public CollectionSpec spec(SchemaVersion version) {
    CollectionSpec spec = spec();
    return spec.schema() == version.schema() ? spec : spec.withSchema(version.schema());
  }

  /** All schemas that the collection has had. */
  public SchemaHistory schemas() {
    return entry.get().schemas();
  }

  /** The version in which somebody who knows a schema reads a snapshot, or else the present. */
  public SchemaVersion version(Optional<Snapshot> snapshot, int schemaId) {
    return snapshot.isPresent()
        ? schemas().of(snapshot.get(), schemaId)
        : schemas().version(schemaId);
  }

  /** The same in all layouts of the collection, and on all nodes. */
  public UUID firstUuid() {
    return firstUuid;
  }

  /** The UUID of these shards, which a split replaces. */
  public UUID uuid() {
    return entry.get().uuid();
  }

  /** The shards in their order, local or remote. */
  public List<ShardAccess> shards() {
    return shards;
  }

  /** Writes in a schema, which follow splits by themselves. */
  public ShardedWriter writer(int schemaId) {
    return writes(schemaId).writer();
  }

  /** Transactions in two phases, which follow splits by themselves. */
  public ShardedStaging staging(int schemaId) {
    return writes(schemaId).staging();
  }

  /** Segments that their writers upload to the shared store. */
  public StoreUploads uploads(int schemaId) {
    return writes(schemaId).uploads();
  }

  /** Writers are made anew when the schemas change: new properties keep the version. */
  @SuppressWarnings("ReferenceEquality") // An equal copy only costs a new writer.
  private Writes writes(int schemaId) {
    Version version = new Version(spec().name(), schemaId);
    Writes known = writes.get(version);
    if (known == null || known.schemas() != schemas()) {
      known = opening.apply(version);
      writes.put(version, known);
    }
    return known;
  }

  /** The snapshots of this layout. */
  public ShardedSnapshots snapshots() {
    return snapshots;
  }

  /** Reads of this layout: of a snapshot, or else of the current records. */
  public ShardedReader reader(
      Optional<Snapshot> snapshot, int schemaId, Optional<ReadOptions> options) {
    SchemaVersion version = version(snapshot, schemaId);
    return new ShardedReader(
        spec(version), version, shards, epoch.sequenceBase(), snapshot, options, searchers);
  }

  /** The newest layout of the collection that this node has. */
  public CollectionLayout newest() {
    return epoch.next().map(CollectionLayout::newest).orElse(this);
  }

  /** Makes a call on the newest layout, and again for as long as a split refuses it. */
  public <T> T follow(Function<CollectionLayout, T> call) {
    return LayoutEpoch.follow(this::newest, layout -> layout.epoch, call);
  }

  /** As {@link #follow}, for a job that waits for a split of any length unless it is cancelled. */
  public <T> T followUntilCancelled(Progress progress, Function<CollectionLayout, T> call) {
    return LayoutEpoch.follow(
        this::newest,
        layout -> layout.epoch,
        ChronoUnit.FOREVER.getDuration(),
        layout -> {
          progress.checkCancelled();
          return call.apply(layout);
        });
  }

  /**
   * Ends a call of {@link #follow} while a split is pending, so that it is made again afterwards.
   */
  public void requireNoPendingSplit() {
    epoch.requireNonePending(spec().name());
  }

  /** As {@link #follow}, of a task without a result. */
  public void followWith(Consumer<CollectionLayout> task) {
    boolean unused =
        follow(layout -> {
          task.accept(layout);
          return true;
        });
  }
}
