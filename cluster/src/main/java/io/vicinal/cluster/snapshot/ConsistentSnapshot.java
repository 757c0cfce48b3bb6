package io.vicinal.cluster.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.cluster.peer.SnapshotStep.Action;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.entry.SnapshotEntries;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots of the shards of some collections, all as they were at one instant.
 *
 * <ol>
 *   <li>Every shard tells a position that it has reached.
 *   <li>Only when all have told, each keeps its part, on condition that it is still at that
 *       position.
 *   <li>So a shard that keeps its part did not change between its two steps, and the instant
 *       between the last answer and the first request to keep lies between them for every shard.
 * </ol>
 *
 * <p>A snapshot that lacks a part is none. Leaders hold writes back meanwhile so that the condition
 * is met as a rule, but no clock and no leader has to be trusted. An object is one attempt, for one
 * thread.
 */
final class ConsistentSnapshot {
  private static final Logger logger = LoggerFactory.getLogger(ConsistentSnapshot.class);

  /** Doubled with each attempt: short in case this node dies, longer where sealing is slow. */
  private static final long FIRST_LEASE_MILLIS = 2000;

  private static final int ATTEMPTS = 5;

  private final HeldShards shards;
  private final long leaseMillis;
  private final List<List<Part>> collections;
  private final List<Part> parts;

  /**
   * A collection to make a snapshot of.
   *
   * @param shards all of them, in their order
   * @param wanted describes the snapshot before each attempt, or throws why there cannot be one
   * @param deletion deletes what an attempt that failed has left on a shard
   */
  record Subject(
      List<ShardAccess> shards,
      Supplier<Snapshot> wanted,
      BiConsumer<ShardAccess, Snapshot> deletion) {}

  /** What is known of the snapshot on a shard. */
  private static final class Part {
    final Subject subject;
    final HeldShards.Shard shard;
    final Snapshot wanted;
    Optional<Snapshot> kept = Optional.empty();
    boolean mayExist;

    Part(Subject subject, HeldShards.Shard shard, Snapshot wanted) {
      this.subject = subject;
      this.shard = shard;
      this.wanted = wanted;
    }
  }

  private ConsistentSnapshot(List<Subject> subjects, long leaseMillis) {
    this.shards = new HeldShards(subjects.stream().map(Subject::shards).toList(), leaseMillis);
    this.collections =
        IntStream.range(0, subjects.size())
            .mapToObj(i -> partsOf(subjects.get(i), shards.of(i)))
            .toList();
    this.parts = collections.stream().flatMap(List::stream).toList();
    this.leaseMillis = leaseMillis;
  }

  /**
   * Makes the snapshots, or deletes what it made of them.
   *
   * @return for each collection, the parts of its shards
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} when a shard has no leader, or changed
   *     during each attempt
   */
  static List<List<Snapshot>> take(List<Subject> subjects) {
    for (int tries = 0; tries < ATTEMPTS; tries++) {
      ConsistentSnapshot attempt = new ConsistentSnapshot(subjects, FIRST_LEASE_MILLIS << tries);
      if (attempt.run()) {
        return attempt.collections.stream()
            .map(each -> each.stream().map(part -> part.kept.orElseThrow()).toList())
            .toList();
      }
    }
    throw new VicinalException(
        ErrorCode.UNAVAILABLE,
        "no snapshot was made: in each of "
            + ATTEMPTS
            + " attempts a shard lacked a commit, or changed too early; try again");
  }

  private static List<Part> partsOf(Subject subject, List<HeldShards.Shard> shards) {
    Snapshot wanted = subject.wanted().get();
    return shards.stream().map(shard -> new Part(subject, shard, wanted)).toList();
  }

  private boolean run() {
    if (!shards.awaitDecided()) {
      return false;
    }
    shards.seal();
    try {
      if (holdAndKeep()) {
        return true;
      }
    } catch (RuntimeException e) {
      AfterFailure.cleanUp(e, this::deleteParts);
      throw e;
    }
    deleteParts();
    return false;
  }

  private boolean holdAndKeep() {
    try {
      // The first shard decides between nodes that want the same name: their parts never mix.
      List<Part> first = collections.stream().map(each -> each.get(0)).toList();
      List<Part> others = collections.stream().flatMap(each -> each.stream().skip(1)).toList();
      return shards.hold() && keep(first, others) && keep(others, List.of());
    } finally {
      parts.stream()
          .filter(part -> part.kept.isEmpty())
          .forEach(part -> shards.release(part.shard));
    }
  }

  /** To keep a part builds the graph of its tail, which can outlast the leases of the held ones. */
  private boolean keep(List<Part> some, List<Part> held) {
    some.forEach(part -> part.mayExist = true);
    CompletableFuture<Void> keeping = HeldShards.together(some, this::keep);
    List<HeldShards.Shard> waiting = held.stream().map(part -> part.shard).toList();
    // A shard that has moved meanwhile keeps nothing.
    while (!held.isEmpty() && !endsInTime(keeping) && shards.renew(waiting)) {
      logger.debug("the holds of {} shards are renewed", held.size());
    }
    FutureValue.of(keeping);
    return some.stream().allMatch(part -> part.kept.isPresent());
  }

  private CompletableFuture<Void> keep(Part part) {
    Snapshot at = part.wanted.withCounts(0, part.shard.position().entry());
    return shards
        .send(part.shard, Action.KEEP, SnapshotResponse.withProperties(at))
        .thenApply(Applied::result)
        .thenAccept(result -> {
          part.mayExist = SnapshotEntries.isDone(result) || SnapshotEntries.isNameTaken(result);
          if (SnapshotEntries.isDone(result)) {
            part.kept = Optional.of(SnapshotEntries.counted(part.wanted, result));
          }
        });
  }

  /** Waits for a third of a lease at most. */
  private boolean endsInTime(CompletableFuture<Void> step) {
    return step.handle((done, failureThrownLater) -> true)
        .completeOnTimeout(false, leaseMillis / 3, TimeUnit.MILLISECONDS)
        .join();
  }

  /** Deletes every part that can be deleted, and then throws the first failure. */
  private void deleteParts() {
    List<VicinalException> failures = new ArrayList<>();
    for (Part part : parts.stream().filter(each -> each.mayExist).toList()) {
      try {
        part.subject.deletion().accept(part.shard.access(), part.wanted);
      } catch (VicinalException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }
}
