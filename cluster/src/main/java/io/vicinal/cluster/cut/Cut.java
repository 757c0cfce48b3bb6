package io.vicinal.cluster.cut;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.entry.SnapshotEntries;
import io.vicinal.cluster.log.Applied;
import io.vicinal.cluster.peer.CutStep;
import io.vicinal.cluster.peer.CutStep.Action;
import io.vicinal.cluster.peer.CutStep.Position;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.protocol.SnapshotDocument;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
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
public final class Cut {
  private static final Logger logger = LoggerFactory.getLogger(Cut.class);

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
   */
  public record Subject(List<ShardAccess> shards, Supplier<Snapshot> wanted) {}

  /** What is known of a shard. */
  private static final class Part {
    final ShardAccess shard;
    final Snapshot wanted;
    Position position = new Position(0, 0, 0);
    Optional<Snapshot> kept = Optional.empty();
    boolean mayExist;

    Part(ShardAccess shard, Snapshot wanted) {
      this.shard = shard;
      this.wanted = wanted;
    }
  }

  private Cut(List<List<Part>> collections, long leaseMillis) {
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
  public static List<List<Snapshot>> take(List<Subject> subjects) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Cut cut =
          new Cut(subjects.stream().map(Cut::partsOf).toList(), FIRST_LEASE_MILLIS << attempt);
      if (cut.attempt()) {
        return cut.collections.stream()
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
    return subject.shards().stream().map(shard -> new Part(shard, wanted)).toList();
  }

  private boolean attempt() {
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
      return hold()
          && keep(collections.stream().map(each -> each.get(0)).toList())
          && keep(collections.stream().flatMap(each -> each.stream().skip(1)).toList());
    } finally {
      parts.stream().filter(part -> part.kept.isEmpty()).forEach(this::release);
    }
  }

  /** Collects positions until no commit is on some shards only; says whether that came in time. */
  private boolean hold() {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leaseMillis);
    do {
      ask(parts, Action.HOLD, (part, result) -> part.position = Position.decode(result));
      if (collections.stream().allMatch(Cut::hasEveryCommit)) {
        return true;
      }
      CompletableFuture.runAsync(() -> {}, SOON).join();
    } while (System.nanoTime() - end < 0);
    return false;
  }

  private static boolean hasEveryCommit(List<Part> collection) {
    long decided = collection.get(0).position.decided();
    return collection.stream().allMatch(part -> part.position.applied() == decided);
  }

  private boolean keep(List<Part> some) {
    some.forEach(part -> part.mayExist = true);
    ask(
        some,
        Action.KEEP,
        (part, result) -> {
          part.mayExist = SnapshotEntries.isDone(result);
          if (part.mayExist) {
            part.kept = Optional.of(SnapshotEntries.counted(part.wanted, result));
          }
        });
    return some.stream().allMatch(part -> part.kept.isPresent());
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

  private void deleteParts() {
    parts.stream()
        .filter(part -> part.mayExist)
        .forEach(part -> part.shard.deleteSnapshot(part.wanted));
  }

  /** Asks shards at once; throws a failure only when all have answered. */
  private void ask(List<Part> some, Action action, BiConsumer<Part, ByteBuffer> answered) {
    FutureValue.of(
        CompletableFuture.allOf(
            some.stream()
                .map(
                    part ->
                        send(part, action)
                            .thenAccept(applied -> answered.accept(part, applied.result())))
                .toArray(CompletableFuture[]::new)));
  }

  private CompletableFuture<Applied> send(Part part, Action action) {
    Snapshot wanted = part.wanted;
    Snapshot at =
        new Snapshot(
            wanted.name(), wanted.createdAt(), wanted.expiresAt(), 0, part.position.entry());
    CutStep step =
        new CutStep(
            action, id, leaseMillis, action == Action.KEEP ? SnapshotDocument.of(at) : null);
    // Composed, so that what one shard throws does not keep the others from being asked.
    return CompletableFuture.completedFuture(step).thenCompose(part.shard::cut);
  }
}
