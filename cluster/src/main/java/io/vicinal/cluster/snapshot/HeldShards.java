package io.vicinal.cluster.snapshot;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.peer.SnapshotStep.Action;
import io.vicinal.cluster.peer.SnapshotStep.Position;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the shards of some collections to rest, with every commit on all shards or on none. A hold
 * is in the memory of a leader, and ends with its lease. Whoever acts on a shard must therefore
 * check that the shard is still at its position. An object is one attempt, for one thread.
 */
public final class HeldShards {
  private static final Logger logger = LoggerFactory.getLogger(HeldShards.class);
  private static final Executor SOON = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  private final UUID id = UUID.randomUUID();
  private final long leaseMillis;
  private final List<List<Shard>> collections;
  private final List<Shard> all;

  /** A shard, and what its leader has last told of it. */
  public static final class Shard {
    private final ShardAccess access;
    private Position position = new Position(0, 0, 0);

    /** The last commit that was decided when the attempt began. */
    private long due;

    private Shard(ShardAccess access) {
      this.access = access;
    }

    public ShardAccess access() {
      return access;
    }

    public Position position() {
      return position;
    }
  }

  /**
   * Asks nothing yet.
   *
   * @param collections all shards of each, in their order
   */
  public HeldShards(List<List<ShardAccess>> collections, long leaseMillis) {
    this.collections =
        collections.stream().map(each -> each.stream().map(Shard::new).toList()).toList();
    this.all = this.collections.stream().flatMap(List::stream).toList();
    this.leaseMillis = leaseMillis;
  }

  /** The shards of one of the collections. */
  public List<Shard> of(int collection) {
    return collections.get(collection);
  }

  /**
   * Waits for the commits that are decided by now; says whether they came in time. No write is held
   * yet, since a commit can take minutes.
   */
  public boolean awaitDecided() {
    collect(Action.LOOK);
    collections.forEach(each -> each.forEach(shard -> shard.due = each.get(0).position.decided()));
    return collectUntil(
        Action.LOOK, () -> all.stream().allMatch(shard -> shard.position.applied() >= shard.due));
  }

  /** Holds writes until no commit is on some shards only; says whether that came in time. */
  public boolean hold() {
    collect(Action.HOLD);
    return collectUntil(
        Action.HOLD, () -> collections.stream().allMatch(HeldShards::hasEveryCommit));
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
    FutureValue.of(
        together(
            all,
            shard ->
                send(shard, action, null)
                    .thenAccept(applied -> shard.position = Position.decode(applied.result()))));
  }

  private static boolean hasEveryCommit(List<Shard> collection) {
    long decided = collection.get(0).position.decided();
    return collection.stream().allMatch(shard -> shard.position.applied() == decided);
  }

  /** Has every leader seal what is in memory. */
  void seal() {
    FutureValue.of(together(all, shard -> send(shard, Action.SEAL, null)));
  }

  /** Renews holds, and says whether all leaders answered. */
  boolean renew(List<Shard> held) {
    try {
      FutureValue.of(together(held, shard -> send(shard, Action.HOLD, null)));
      return true;
    } catch (VicinalException e) {
      logger.debug("a hold ends with its lease", e);
      return false;
    }
  }

  /** Lets the writes of a shard go on, and waits for no answer. */
  public void release(Shard shard) {
    CompletableFuture<?> unused =
        send(shard, Action.RELEASE, null)
            .whenComplete((done, failure) -> {
              if (failure != null) {
                logger.debug("a hold ends with its lease", failure);
              }
            });
  }

  CompletableFuture<Applied> send(Shard shard, Action action, @Nullable SnapshotResponse snapshot) {
    return CompletableFuture.completedFuture(new SnapshotStep(action, id, leaseMillis, snapshot))
        .thenCompose(shard.access.snapshots()::step);
  }

  /** Asks several shards at once. The result fails only when all have answered. */
  public static <T> CompletableFuture<Void> together(
      List<T> shards, Function<T, CompletableFuture<?>> request) {
    // Composed, so that what one shard throws does not keep the others from being asked.
    return CompletableFuture.allOf(
        shards.stream()
            .map(each -> CompletableFuture.completedFuture(each).thenCompose(request::apply))
            .toArray(CompletableFuture[]::new));
  }
}
