package io.vicinal.cluster.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.peer.SnapshotStep.Action;
import io.vicinal.cluster.peer.SnapshotStep.Position;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.entry.SnapshotEntries;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.protocol.snapshot.SnapshotDocument;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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
  private static final Executor SOON = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  private final UUID id = UUID.randomUUID();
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

  /** What is known of a shard. */
  private static final class Part {
    final Subject subject;
    final ShardAccess shard;
    final Snapshot wanted;
    Position position = new Position(0, 0, 0);
    Optional<Snapshot> kept = Optional.empty();
    boolean mayExist;

    /** The last commit that was decided when the attempt began. */
    long due;

    Part(Subject subject, ShardAccess shard, Snapshot wanted) {
      this.subject = subject;
      this.shard = shard;
      this.wanted = wanted;
    }
  }

  private ConsistentSnapshot(List<List<Part>> collections, long leaseMillis) {
    this.collections = collections;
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
      ConsistentSnapshot attempt =
          new ConsistentSnapshot(
              subjects.stream().map(ConsistentSnapshot::partsOf).toList(),
              FIRST_LEASE_MILLIS << tries);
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

  private static List<Part> partsOf(Subject subject) {
    Snapshot wanted = subject.wanted().get();
    return subject.shards().stream().map(shard -> new Part(subject, shard, wanted)).toList();
  }

  private boolean run() {
    if (!awaitDecided()) {
      return false;
    }
    ask(parts, Action.SEAL, (part, result) -> {});
    try {
      if (holdAndKeep()) {
        return true;
      }
    } catch (RuntimeException e) {
      try {
        deleteParts();
      } catch (RuntimeException second) {
        e.addSuppressed(second);
      }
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
      return hold() && keep(first, others) && keep(others, List.of());
    } finally {
      parts.stream().filter(part -> part.kept.isEmpty()).forEach(this::release);
    }
  }

  /**
   * Waits for the commits that are decided by now; says whether they came in time. No write is held
   * yet, since a commit can take minutes.
   */
  private boolean awaitDecided() {
    collect(Action.LOOK);
    collections.forEach(each -> each.forEach(part -> part.due = each.get(0).position.decided()));
    return collectUntil(
        Action.LOOK, () -> parts.stream().allMatch(part -> part.position.applied() >= part.due));
  }

  /** Holds writes until no commit is on some shards only; says whether that came in time. */
  private boolean hold() {
    collect(Action.HOLD);
    return collectUntil(
        Action.HOLD, () -> collections.stream().allMatch(ConsistentSnapshot::hasEveryCommit));
  }

  private boolean collectUntil(Action action, BooleanSupplier isReached) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leaseMillis);
    while (!isReached.getAsBoolean() && System.nanoTime() - end < 0) {
      CompletableFuture.runAsync(() -> {}, SOON).join();
      collect(action);
    }
    return isReached.getAsBoolean();
  }

  private void collect(Action action) {
    ask(parts, action, (part, result) -> part.position = Position.decode(result));
  }

  private static boolean hasEveryCommit(List<Part> collection) {
    long decided = collection.get(0).position.decided();
    return collection.stream().allMatch(part -> part.position.applied() == decided);
  }

  /** To keep a part builds the graph of its tail, which can outlast the leases of the held ones. */
  private boolean keep(List<Part> some, List<Part> held) {
    some.forEach(part -> part.mayExist = true);
    CompletableFuture<Void> keeping =
        askLater(
            some,
            Action.KEEP,
            (part, result) -> {
              part.mayExist = SnapshotEntries.isDone(result) || SnapshotEntries.isNameTaken(result);
              if (SnapshotEntries.isDone(result)) {
                part.kept = Optional.of(SnapshotEntries.counted(part.wanted, result));
              }
            });
    while (!held.isEmpty() && !endsInTime(keeping) && renew(held)) {
      logger.debug("the holds of cut {} are renewed", id);
    }
    FutureValue.of(keeping);
    return some.stream().allMatch(part -> part.kept.isPresent());
  }

  /** Waits for a third of a lease at most. */
  private boolean endsInTime(CompletableFuture<Void> step) {
    return step.handle((done, failureThrownLater) -> true)
        .completeOnTimeout(false, leaseMillis / 3, TimeUnit.MILLISECONDS)
        .join();
  }

  /** Says whether all answered; one that has moved meanwhile keeps nothing. */
  private boolean renew(List<Part> held) {
    try {
      ask(held, Action.HOLD, (part, laterPosition) -> {});
      return true;
    } catch (VicinalException e) {
      logger.debug("a hold ends with its lease", e);
      return false;
    }
  }

  private void release(Part part) {
    CompletableFuture<?> unused =
        send(part, Action.RELEASE)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    logger.debug("a hold ends with its lease", failure);
                  }
                });
  }

  /** Deletes every part that can be deleted, and then throws the first failure. */
  private void deleteParts() {
    List<VicinalException> failures = new ArrayList<>();
    for (Part part : parts.stream().filter(each -> each.mayExist).toList()) {
      try {
        part.subject.deletion().accept(part.shard, part.wanted);
      } catch (VicinalException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  /** Asks shards at once; throws a failure only when all have answered. */
  private void ask(List<Part> some, Action action, BiConsumer<Part, ByteBuffer> answered) {
    FutureValue.of(askLater(some, action, answered));
  }

  private CompletableFuture<Void> askLater(
      List<Part> some, Action action, BiConsumer<Part, ByteBuffer> answered) {
    return CompletableFuture.allOf(
        some.stream()
            .map(
                part ->
                    send(part, action)
                        .thenAccept(applied -> answered.accept(part, applied.result())))
            .toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Applied> send(Part part, Action action) {
    Snapshot at = part.wanted.withCounts(0, part.position.entry());
    SnapshotStep step =
        new SnapshotStep(
            action,
            id,
            leaseMillis,
            action == Action.KEEP ? SnapshotDocument.withProperties(at) : null);
    // Composed, so that what one shard throws does not keep the others from being asked.
    return CompletableFuture.completedFuture(step).thenCompose(part.shard.snapshots()::step);
  }
}
