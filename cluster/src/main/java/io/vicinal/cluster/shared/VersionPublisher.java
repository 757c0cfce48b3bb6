package io.vicinal.cluster.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.peer.SnapshotStep.Position;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.peer.VersionStep.Action;
import io.vicinal.cluster.snapshot.HeldShards;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShardVersion;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.directory.VersionOrigin;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.shared.SharedLedger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the versions of one shared collection, on the leader of its first shard.
 *
 * <ol>
 *   <li>It lists the versions, and takes a number above every draft.
 *   <li>It holds the writes of all shards, has each leader capture its records, and lets go.
 *   <li>Each leader writes its part, which is a draft of that number.
 *   <li>It confirms that it still leads, and writes the manifest.
 * </ol>
 *
 * <p>A later leader therefore finds the draft of every manifest that can still arrive, and a
 * greater number never has older records. Thread safe, with one publication at a time.
 */
final class VersionPublisher {
  /** The longest that writes wait, if a checkpoint begins just before a cut or this node dies. */
  private static final long LEASE_MILLIS = 2000;

  private static final int ATTEMPTS = 3;

  /** A lease is longer by one of so many parts, so that the next readers can share it. */
  private static final int LEASE_PARTS = 8;

  private final LedgerLog first;
  private final OpenCollection collection;
  private final Tools tools;

  private @Nullable Published last;

  /**
   * What the collections of a node have in common.
   *
   * @param retention for how long a version stays after the next one has been published
   */
  record Tools(
      SharedStore store,
      VersionStore versions,
      MetadataLog metadata,
      Duration retention,
      TimeSource clock) {}

  private record Published(VersionFolder version, List<Position> positions, VersionOrigin origin) {}

  /**
   * Sends no request yet.
   *
   * @param first the log of the collection's first shard
   */
  VersionPublisher(LedgerLog first, OpenCollection collection, Tools tools) {
    this.first = first;
    this.collection = collection;
    this.tools = tools;
  }

  /**
   * Returns a version with every write that was acknowledged before the call, and deletes those
   * that have expired. That version is the latest one again if nothing has changed.
   *
   * @param keep for how long a reader needs it
   */
  synchronized VersionId publish(Duration keep) {
    tools.metadata().awaitLatest();
    for (int tries = 0; tries < ATTEMPTS; tries++) {
      CatalogEntry entry = requireShared(collection.entry().uuid());
      VersionStore.Listing listing = tools.versions().list(entry.spec().name());
      HeldShards shards = new HeldShards(List.of(collection.layout().shards()), LEASE_MILLIS);
      if (!shards.awaitDecided()) {
        continue;
      }
      Optional<VersionFolder> version = unchanged(entry, listing, shards, keep);
      if (version.isPresent()) {
        expire(listing);
        return version.get().id();
      }
      requireContinued(listing);
      VersionFolder next = listing.next();
      if (cut(shards, next)) {
        last = finish(entry.uuid(), shards, next, keep);
        expire(tools.versions().list(next.collection()));
        return next.id();
      }
    }
    throw new VicinalException(
        ErrorCode.CONDITION_FAILED,
        "in each of %d attempts a shard lacked a commit, or changed too early; try again"
            .formatted(ATTEMPTS));
  }

  private CatalogEntry requireShared(UUID layout) {
    return tools.metadata().entries().stream()
        .filter(entry -> entry.uuid().equals(layout) && hasVersions(entry))
        .findAny()
        .orElseThrow(
            () ->
                new VicinalException(
                    ErrorCode.CONDITION_FAILED,
                    "the collection was split, replaced or dropped, or is no longer shared"));
  }

  /** Whether a collection is shared, and neither dropped nor staged. */
  static boolean hasVersions(CatalogEntry entry) {
    return SharingRules.isShared(entry.spec().schema())
        && !entry.isDropped()
        && StagedName.parse(entry.spec().name()).isEmpty();
  }

  private Optional<VersionFolder> unchanged(
      CatalogEntry entry, VersionStore.Listing listing, HeldShards shards, Duration keep) {
    return Optional.ofNullable(last)
        .filter(known -> known.positions().equals(positions(shards)))
        .filter(
            known -> known.origin().schemas().current().isIdenticalTo(entry.schemas().current()))
        .filter(known -> keep.isZero() || known.origin().keepUntil().isAfter(now().plus(keep)))
        .map(Published::version)
        .filter(version -> listing.latest().equals(Optional.of(version)));
  }

  private static List<Position> positions(HeldShards shards) {
    return shards.of(0).stream().map(HeldShards.Shard::position).toList();
  }

  private Instant now() {
    return tools.clock().instant();
  }

  private void requireContinued(VersionStore.Listing listing) {
    tools.store().requireOwned();
    if (tools.versions().awaitsPromotion(listing)) {
      throw new VicinalException(
          ErrorCode.DIRECTORY_IN_USE,
          ("the store has a version of another cluster's collection '%s', which may be its last"
                  + " copy; rename this collection, or delete the objects below %s/")
              .formatted(listing.collection(), VersionFolder.directory(listing.collection())));
    }
  }

  /** Returns whether all shards were captured at one instant. */
  private static boolean cut(HeldShards shards, VersionFolder version) {
    List<ByteBuffer> unused = ask(shards, Action.PREPARE, version);
    try {
      return shards.hold()
          && ask(shards, Action.CUT, version).stream().allMatch(ByteBuffer::hasRemaining);
    } finally {
      shards.of(0).forEach(shards::release);
    }
  }

  /** Returns the answers in the order of the shards. */
  private static List<ByteBuffer> ask(HeldShards shards, Action action, VersionFolder version) {
    Map<HeldShards.Shard, ByteBuffer> answers = new ConcurrentHashMap<>();
    FutureValue.of(
        HeldShards.together(
            shards.of(0),
            shard ->
                shard
                    .access()
                    .snapshots()
                    .stepVersion(VersionStep.of(action, version, shard.position()))
                    .thenAccept(applied -> answers.put(shard, applied.result()))));
    return shards.of(0).stream().map(answers::get).toList();
  }

  private Published finish(UUID layout, HeldShards shards, VersionFolder version, Duration keep) {
    Instant cutAt = now();
    List<ShardVersion> parts =
        ask(shards, Action.EXPORT, version).stream()
            .map(bytes -> ShardVersion.decode(bytes, "the answer of a shard's leader"))
            .toList();
    SharedLedger unused = first.confirmed();
    // This catalog is later than the cut, so it has the schema of every segment.
    tools.metadata().awaitLatest();
    CatalogEntry entry = requireShared(layout);
    if (!entry.spec().name().equals(version.collection())) {
      throw new VicinalException(ErrorCode.CONDITION_FAILED, "the collection was renamed");
    }
    VersionOrigin origin =
        new VersionOrigin(
            entry.schemas(),
            layout,
            tools.store().cluster(),
            parts.stream().mapToLong(ShardVersion::purge).sum(),
            cutAt,
            now().plus(keep).plus(keep.dividedBy(LEASE_PARTS)));
    List<ShippedSegment> segments =
        parts.stream().flatMap(part -> part.segments().stream()).toList();
    tools.store().requireOwned();
    tools
        .store()
        .put(version.manifest(), DirectoryManifest.of(entry.spec(), segments, origin).encode());
    return new Published(version, positions(shards), origin);
  }

  private void expire(VersionStore.Listing listing) {
    tools.versions().expire(listing, tools.retention(), now());
  }
}
