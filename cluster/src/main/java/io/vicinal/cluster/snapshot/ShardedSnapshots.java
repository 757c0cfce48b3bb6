package io.vicinal.cluster.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.shard.LayoutEpoch;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.collection.EngineOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a collection in shards. A snapshot is one if every shard has it: what a crash
 * left on some of them is none, and goes with the next opening of a node alone, or when there is to
 * be one of its name. Thread safe.
 *
 * <p>Where several nodes make one of the same name at once, the first to have a part on the first
 * shard wins. Each deletes but parts of its own, and old ones that nobody can still be adding to.
 */
public final class ShardedSnapshots {
  private static final Logger logger = LoggerFactory.getLogger(ShardedSnapshots.class);

  private final Supplier<CatalogEntry> entry;
  private final List<ShardAccess> shards;
  private final InstantSource clock;
  private final InstantSource expiryClock;
  private final BiPredicate<Snapshot, Instant> mayBeInProgress;
  private final LayoutEpoch<ShardedSnapshots> epoch;
  private final ReentrantLock changing = new ReentrantLock();

  /**
   * The snapshots of one shard layout, by the clocks of its engines.
   *
   * @param entry has the collection's present name and schema
   * @param mayBeInProgress whether another node may still be adding to a part, at a given time
   */
  public ShardedSnapshots(
      Supplier<CatalogEntry> entry,
      List<ShardAccess> shards,
      EngineOptions engines,
      BiPredicate<Snapshot, Instant> mayBeInProgress,
      LayoutEpoch<ShardedSnapshots> epoch) {
    this.entry = entry;
    this.epoch = epoch;
    this.shards = shards;
    this.clock = engines.storage().clock();
    this.expiryClock = engines.expiryClock();
    this.mayBeInProgress = mayBeInProgress;
  }

  /**
   * Makes a snapshot of every shard, or none. All are of one instant, unless some nodes are too old
   * for that.
   */
  public Snapshot create(String name, Optional<Duration> keepFor) {
    epoch.requireNonePending(collection());
    // Also of one shard, which may have decided a commit that it has not applied yet.
    return shards.get(0).snapshots().supportsSteps()
        ? createTogether(List.of(this), name, keepFor).get(0)
        : locking(List.of(this), () -> createInTurn(prepare(name, keepFor)));
  }

  /**
   * Makes a snapshot of several collections, all of one instant.
   *
   * @param collections sorted by name, which is the order of their locks
   */
  public static List<Snapshot> createTogether(
      List<ShardedSnapshots> collections, String name, Optional<Duration> keepFor) {
    List<ConsistentSnapshot.Subject> subjects =
        collections.stream().map(each -> each.subject(name, keepFor)).toList();
    return locking(collections, () -> ConsistentSnapshot.take(subjects)).stream()
        .map(ShardedSnapshots::sum)
        .toList();
  }

  /** What a consistent snapshot needs of this collection. */
  ConsistentSnapshot.Subject subject(String name, Optional<Duration> keepFor) {
    return new ConsistentSnapshot.Subject(shards, () -> prepare(name, keepFor), this::abandon);
  }

  /**
   * Deletes a part of a snapshot that failed. If a split has frozen the shard, this waits for the
   * new shards, which inherit the part: it would keep their segments, and the name, from being
   * freed.
   */
  private void abandon(ShardAccess shard, Snapshot part) {
    boolean unused =
        LayoutEpoch.follow(
            this::newest,
            layout -> layout.epoch,
            layout ->
                layout == this ? shard.snapshots().delete(part) : layout.deleteInherited(part));
  }

  private String collection() {
    return entry.get().spec().name();
  }

  private ShardedSnapshots newest() {
    return epoch.next().map(ShardedSnapshots::newest).orElse(this);
  }

  private boolean deleteInherited(Snapshot part) {
    ShardAccess.awaitLatest(shards);
    boolean deleted = false;
    for (ShardAccess shard : shards) {
      deleted |= same(shard.snapshots().list(), part).isPresent() && shard.snapshots().delete(part);
    }
    return deleted;
  }

  private static <T> T locking(List<ShardedSnapshots> collections, Supplier<T> work) {
    collections.forEach(each -> each.changing.lock());
    try {
      return work.get();
    } finally {
      collections.forEach(each -> each.changing.unlock());
    }
  }

  /** Makes room for a snapshot, and describes it. */
  private Snapshot prepare(String name, Optional<Duration> keepFor) {
    ShardAccess.awaitLatest(shards);
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    Optional<Instant> expiresAt = Snapshot.expiry(now, keepFor);
    List<Snapshot> present = readable();
    if (present.stream().anyMatch(each -> each.name().equals(name))
        || shards.stream().anyMatch(shard -> shard.snapshots().unreadable().contains(name))) {
      throw new VicinalException(
          ErrorCode.SNAPSHOT_EXISTS, "snapshot '" + name + "' exists already");
    }
    deleteLeftOver(name, expiryClock.instant());
    SchemaVersion current = entry.get().schemas().current();
    return new Snapshot(
        name,
        Snapshot.momentAfter(present, now),
        expiresAt,
        0,
        0,
        current.id(),
        shards.get(0).snapshots().keepsProperties()
            ? Optional.of(current.schema().layout().properties())
            : Optional.empty());
  }

  private Snapshot createInTurn(Snapshot wanted) {
    try {
      return sum(shards.stream().map(shard -> shard.snapshots().create(wanted)).toList());
    } catch (RuntimeException e) {
      AfterFailure.cleanUp(e, () -> shards.forEach(shard -> shard.snapshots().delete(wanted)));
      throw e;
    }
  }

  /** Deletes the parts of a snapshot that was never completed. */
  private void deleteLeftOver(String name, Instant now) {
    for (ShardAccess shard : shards) {
      for (Snapshot part : parts(shard, name)) {
        if (mayBeInProgress.test(part, now)) {
          throw new VicinalException(
              ErrorCode.UNAVAILABLE,
              "snapshot '" + name + "' is being made by another node, or was a moment ago");
        }
        shard.snapshots().delete(part);
      }
    }
  }

  /**
   * Has nobody else make or delete snapshots during some work, which is given those there are.
   *
   * @throws VicinalException naming one that cannot be read, if there is one
   */
  public <T> T whileTheyStay(Function<List<Snapshot>, T> work) {
    return locking(List.of(this), () -> work.apply(list()));
  }

  /** The snapshot that an address means. Others that cannot be read matter to a moment only. */
  public Snapshot choose(SnapshotAddress address) {
    return address
        .named(readable())
        .orElseGet(() -> {
          // Another node may have just made it.
          ShardAccess.awaitLatest(shards);
          return address.named(readable()).orElseGet(() -> address.choose(list()));
        });
  }

  /** Deletes what a crash left on some of the shards, where that can be told. */
  public void deleteIncomplete() {
    try {
      Set<String> complete = list().stream().map(Snapshot::name).collect(Collectors.toSet());
      shards.stream()
          .flatMap(shard -> shard.snapshots().list().stream())
          .map(Snapshot::name)
          .filter(name -> !complete.contains(name))
          .forEach(this::deleteAllParts);
    } catch (VicinalException e) {
      logger.warn("snapshots that are not on every shard stay until the next start", e);
    }
  }

  /**
   * Those that every shard has, the oldest first.
   *
   * @throws VicinalException naming one that cannot be read, if there is one
   */
  public List<Snapshot> list() {
    shards.forEach(shard -> shard.snapshots().requireAll());
    return readable();
  }

  /** As {@link #list}, without those that cannot be read. */
  List<Snapshot> readable() {
    Instant now = expiryClock.instant();
    List<List<Snapshot>> each = shards.stream().map(shard -> shard.snapshots().list()).toList();
    return each.get(0).stream()
        .map(first -> each.stream().flatMap(shard -> same(shard, first).stream()).toList())
        .filter(parts -> parts.size() == shards.size() && !parts.get(0).isExpired(now))
        .map(ShardedSnapshots::sum)
        .sorted(Snapshot.OLDEST_FIRST)
        .toList();
  }

  /** As {@link #readable}, with all that any node has acknowledged. */
  public List<Snapshot> latest() {
    ShardAccess.awaitLatest(shards);
    return readable();
  }

  /** Reads every file of a snapshot. */
  public void verify(String name) {
    Snapshot snapshot = choose(new SnapshotAddress(collection(), name));
    shards.forEach(shard -> shard.snapshots().verify(snapshot));
  }

  /**
   * Deletes what any shard has of a snapshot.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT} when none has anything; {@link
   *     ErrorCode#UNKNOWN_OUTCOME} also when some shards have their part still, and others have
   *     not: then there is no such snapshot
   */
  public void delete(String name) {
    epoch.requireNonePending(collection());
    if (!deleteAllParts(name)) {
      throw new SnapshotAddress(collection(), name).unknown(list());
    }
  }

  private boolean deleteAllParts(String name) {
    return locking(List.of(this), () -> deleteParts(name));
  }

  private boolean deleteParts(String name) {
    ShardAccess.awaitLatest(shards);
    boolean deleted = false;
    for (ShardAccess shard : shards) {
      try {
        for (Snapshot part : parts(shard, name)) {
          deleted |= shard.snapshots().delete(part);
        }
      } catch (VicinalException e) {
        throw deleted ? new VicinalException(ErrorCode.UNKNOWN_OUTCOME, "" + e.getMessage(), e) : e;
      }
    }
    return deleted;
  }

  /** What a shard has under a name; of one that cannot be read the time is not known. */
  private static List<Snapshot> parts(ShardAccess shard, String name) {
    return shard.snapshots().unreadable().contains(name)
        ? List.of(new Snapshot(name, Instant.EPOCH, Optional.empty(), 0, 0))
        : shard.snapshots().list().stream().filter(each -> each.name().equals(name)).toList();
  }

  private static Optional<Snapshot> same(List<Snapshot> snapshots, Snapshot wanted) {
    return snapshots.stream()
        .filter(each -> each.name().equals(wanted.name()))
        .filter(each -> each.createdAt().equals(wanted.createdAt()))
        .findFirst();
  }

  private static Snapshot sum(List<Snapshot> parts) {
    return Collections.max(parts, Comparator.comparingInt(Snapshot::schemaId))
        .withCounts(
            parts.stream().mapToLong(Snapshot::records).sum(),
            parts.stream().mapToLong(Snapshot::sequenceNumber).sum());
  }
}
