package io.vicinal.cluster.snapshot;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.search.ChainedScan;
import io.vicinal.cluster.search.ShardedScan;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.key.ShardKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;

/**
 * The changes of a collection between two snapshots. Each shard compares its own parts of them.
 *
 * @param collection its name
 * @param version of the schema that the changes are told in
 * @param shards in their order
 */
public record ChangeFeed(
    String collection,
    SchemaVersion version,
    List<ShardAccess> shards,
    ShardedSnapshots snapshots) {
  /** The rows are those of {@link ShardReader#scanChanges}. */
  public BatchScan scan(ChangeRange range, ChangeSelection selection, BufferAllocator target) {
    // Another node may have just made the later snapshot.
    ShardAccess.awaitLatest(shards);
    List<Snapshot> kept = snapshots.readable();
    Optional<Snapshot> from = range.from().map(name -> named(name, kept));
    Snapshot to = named(range.to(), kept);
    from.ifPresent(earlier -> requireOrder(earlier, to));
    CollectionSchema schema = version.schema();
    if (!schema.hasMutablePartitionKey() || from.isEmpty() || shards.size() == 1) {
      return scanShards(from, to, selection, target);
    }
    List<ShardReader> before =
        shards.stream().map(shard -> shard.reader(from.get()).as(version)).toList();
    List<ShardReader> after = shards.stream().map(shard -> shard.reader(to).as(version)).toList();
    BatchScan ofShards = scanShards(from, to, MovesAsUpdates.input(selection), target);
    return new MovesAsUpdates(ofShards, schema, selection, before, after, to, target);
  }

  private BatchScan scanShards(
      Optional<Snapshot> from, Snapshot to, ChangeSelection selection, BufferAllocator target) {
    Stream<ShardAccess> asked =
        ShardKeys.of(version.schema()).areThoseOfIds()
            ? Placement.overlapping(selection.part(), selection.parts(), shards.size()).stream()
                .map(shards::get)
            : shards.stream();
    List<ShardReader> readers = asked.map(shard -> shard.reader(to).as(version)).toList();
    List<BatchScan> scans =
        ShardedScan.openAll(
            readers, reader -> reader.scanChanges(from, to, selection, target), BatchScan::close);
    return new ChainedScan(scans, Long.MAX_VALUE, target);
  }

  /** By its name only: a moment or a sequence number may mean another one tomorrow. */
  private Snapshot named(String name, List<Snapshot> kept) {
    return kept.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> gone(name));
  }

  private VicinalException gone(String name) {
    shards.forEach(shard -> shard.snapshots().requireAll());
    return new VicinalException(
        ErrorCode.UNKNOWN_SNAPSHOT,
        "no snapshot '"
            + name
            + "' of collection '"
            + collection
            + "' to tell changes by: it has expired or was deleted, or the collection was replaced"
            + " by another; start anew with all its records, and forget those read so far");
  }

  private void requireOrder(Snapshot from, Snapshot to) {
    if (from.createdAt().isAfter(to.createdAt())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "changes of collection '%s' from snapshot '%s' back to '%s'; expected the earlier first"
              .formatted(collection, from.name(), to.name()));
    }
  }
}
