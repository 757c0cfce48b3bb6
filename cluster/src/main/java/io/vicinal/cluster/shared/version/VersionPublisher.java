package io.vicinal.cluster.shared.version;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.peer.SnapshotStep.Position;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.peer.VersionStep.Action;
import io.vicinal.cluster.shared.replica.LedgerLog;
import io.vicinal.cluster.shared.store.SharedStore;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
public final class VersionPublisher {
  /** The longest that writes are held, if a checkpoint begins just before a cut or a node dies. */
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

  /**
   * What is known of a version before its cut.
   *
   * @param term that of the first shard's log before the listing
   */
  private record Attempt(
      VersionFolder version, UUID layout, long term, Instant beganAt, HeldShards shards) {}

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
      long term = first.shard().log().term();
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
      requireSuccessor(listing, entry, entries(shards));
      Attempt attempt = new Attempt(listing.next(), entry.uuid(), term, now(), shards);
      if (cut(shards, attempt.version())) {
        last = finish(attempt, keep);
        expire(tools.versions().list(listing.collection()));
        return attempt.version().id();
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
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.CONDITION_FAILED,
                "the collection was split, replaced or dropped, or is no longer shared"));
  }

  /** Whether a collection is shared, and neither dropped nor staged. */
  public static boolean hasVersions(CatalogEntry entry) {
    return SharingRules.isShared(entry.spec().schema())
        && !entry.isDropped()
        && StagedName.parse(entry.spec().name()).isEmpty();
  }

  private Optional<VersionFolder> unchanged(
      CatalogEntry entry, VersionStore.Listing listing, HeldShards shards, Duration keep) {
    return Optional.ofNullable(last)
        .filter(known -> known.positions().equals(positions(shards)))
        // The versions before one of the future would not expire.
        .filter(known -> !known.origin().times().publishedAt().isAfter(now()))
        .filter(
            known -> known.origin().schemas().current().isIdenticalTo(entry.schemas().current()))
        .filter(
            known -> keep.isZero() || known.origin().times().keepUntil().isAfter(now().plus(keep)))
        .map(Published::version)
        .filter(version -> listing.latest().equals(Optional.of(version)));
  }

  private static List<Position> positions(HeldShards shards) {
    return shards.of(0).stream().map(HeldShards.Shard::position).toList();
  }

  private Instant now() {
    return tools.clock().instant();
  }

  private static long entries(HeldShards shards) {
    return positions(shards).stream().mapToLong(Position::entry).sum();
  }

  /** Refuses to replace a version that may have the last copy of some records. */
  private void requireSuccessor(VersionStore.Listing listing, CatalogEntry entry, long entries) {
    tools.store().requireOwned();
    if (tools.versions().awaitsPromotion(listing, tools.metadata().entries())) {
      throw lastCopy(listing, "is of another cluster's collection; rename this collection");
    }
    Optional<VersionOrigin> later =
        listing
            .latest()
            .flatMap(tools.versions()::origin)
            .filter(each -> each.state().layout().equals(entry.uuid()))
            .filter(each -> each.state().entries() > entries)
            // A recovered cluster has new logs.
            .filter(each -> !tools.store().isOfFormerOwner(each));
    if (later.isPresent()) {
      throw lastCopy(
          listing, "has writes that these disks lack; stop this cluster and promote that version");
    }
  }

  private static VicinalException lastCopy(VersionStore.Listing listing, String remedy) {
    return new VicinalException(
        ErrorCode.DIRECTORY_IN_USE,
        "the store's latest version of '%s' may be its last copy, since it %s, or delete %s/"
            .formatted(
                listing.collection(), remedy, VersionFolder.directory(listing.collection())));
  }

  /** Returns whether all shards were captured at one instant. */
  private static boolean cut(HeldShards shards, VersionFolder version) {
    List<ByteBuffer> unused = ask(shards, Action.PREPARE, version);
    AtomicBoolean isOver = new AtomicBoolean();
    releaseUntil(isOver, shards);
    try {
      return shards.hold()
          && ask(shards, Action.CUT, version).stream().allMatch(ByteBuffer::hasRemaining);
    } finally {
      isOver.set(true);
      shards.of(0).forEach(shards::release);
    }
  }

  /** The holds of a standalone node have no lease, and those of a cluster may be renewed. */
  private static void releaseUntil(AtomicBoolean isOver, HeldShards shards) {
    CompletableFuture.delayedExecutor(LEASE_MILLIS, TimeUnit.MILLISECONDS)
        .execute(() -> {
          if (!isOver.get()) {
            shards.of(0).forEach(shards::release);
            releaseUntil(isOver, shards);
          }
        });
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

  private Published finish(Attempt attempt, Duration keep) {
    HeldShards shards = attempt.shards();
    VersionFolder version = attempt.version();
    List<ShardVersion> parts =
        ask(shards, Action.EXPORT, version).stream()
            .map(bytes -> ShardVersion.decode(bytes, "the answer of a shard's leader"))
            .toList();
    SharedLedger unused = first.confirmed();
    if (first.shard().log().term() != attempt.term()) {
      throw new VicinalException(ErrorCode.CONDITION_FAILED, "the first shard has changed leaders");
    }
    // This catalog is later than the cut, so it has the schema of every segment.
    tools.metadata().awaitLatest();
    CatalogEntry entry = requireShared(attempt.layout());
    if (!entry.spec().name().equals(version.collection())) {
      throw new VicinalException(ErrorCode.CONDITION_FAILED, "the collection was renamed");
    }
    long purges = parts.stream().mapToLong(ShardVersion::purge).sum();
    VersionOrigin origin =
        new VersionOrigin(
            entry.schemas(),
            tools.store().cluster(),
            new VersionOrigin.State(entry.firstUuid(), entry.uuid(), entries(shards), purges),
            new VersionOrigin.Times(
                attempt.beganAt(), now(), now().plus(keep).plus(keep.dividedBy(LEASE_PARTS))));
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
