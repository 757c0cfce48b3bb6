package io.vicinal.cluster.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.entry.EntryHeader;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.SnapshotEntries;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.transaction.TransactionState;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Takes the steps of a {@link ConsistentSnapshot} on the leader of a shard, and passes on those of
 * a shared collection's version. Thread safe.
 */
public final class SnapshotParticipant {
  private static final Applied DONE = new Applied(0, ByteBuffer.allocate(0).asReadOnlyBuffer());

  private final CollectionEngine engine;
  private final Protocol protocol;
  private final WriteHold writes = new WriteHold();
  private volatile Function<VersionStep, CompletableFuture<ByteBuffer>> versions =
      step -> {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "a shard's leader does not share '" + step.collection() + "' yet");
      };

  /** What a step needs of the other replicas, if there are any. */
  private sealed interface Protocol {
    /** Completes when this node is known to lead, and has applied everything before. */
    CompletableFuture<Void> leading();

    /** Limits a hold, if the node that asked for it can die without this one. */
    void lease(long millis, Runnable end);

    /** Keeps the part on every replica, if the shard is still at its position. */
    CompletableFuture<Applied> keep(Snapshot wanted);
  }

  private SnapshotParticipant(CollectionEngine engine, Protocol protocol) {
    this.engine = engine;
    this.protocol = protocol;
  }

  /** For a standalone node, whose snapshots are not in its logs, and whose holds need no lease. */
  public static SnapshotParticipant standalone(CollectionEngine engine) {
    return new SnapshotParticipant(engine, new Standalone(engine));
  }

  /** For one of several replicas. */
  public static SnapshotParticipant replicated(ReplicatedLog log, CollectionEngine engine) {
    return new SnapshotParticipant(engine, new Replicated(log, engine));
  }

  /** Starts a change of the shard now, or when no snapshot holds it back any more. */
  public CompletableFuture<Applied> admit(Supplier<CompletableFuture<Applied>> change) {
    return writes.admit(change);
  }

  /**
   * The same of a step of a transaction. Commits that are decided are applied in spite of a hold.
   */
  public CompletableFuture<Applied> admitStep(
      ByteBuffer entry, Supplier<CompletableFuture<Applied>> submission) {
    return EntryHeader.of(entry).type() == EntryType.APPLY ? submission.get() : admit(submission);
  }

  /**
   * Takes a step; fails with {@link ErrorCode#UNAVAILABLE} where this node must lead, and does not.
   */
  public CompletableFuture<Applied> answer(SnapshotStep step) {
    return switch (step.action()) {
      case LOOK -> protocol.leading().thenApply(nothing -> position());
      case SEAL -> {
        engine.checkpoint();
        yield protocol.leading().thenApply(nothing -> DONE);
      }
      case HOLD ->
          protocol.leading().thenCompose(nothing -> hold(step)).thenApply(nothing -> position());
      case KEEP ->
          protocol
              .keep(Objects.requireNonNull(step.snapshot()).toSnapshot())
              .whenComplete((applied, failure) -> writes.release(step.cut()));
      case RELEASE -> {
        writes.release(step.cut());
        yield CompletableFuture.completedFuture(DONE);
      }
    };
  }

  /** Takes a step of a version, if this node leads. */
  public CompletableFuture<Applied> answer(VersionStep step) {
    return protocol
        .leading()
        .thenCompose(nothing -> versions.apply(step))
        .thenApply(result -> new Applied(0, result));
  }

  /** Says what takes the steps of versions. It must not block its caller. */
  public void serveVersions(Function<VersionStep, CompletableFuture<ByteBuffer>> steps) {
    versions = steps;
  }

  private Applied position() {
    // The entry first: if the transaction state is of a later one, the shard has moved and keeps
    // nothing.
    long entry = engine.appliedSequence();
    TransactionState transactions = engine.transactions();
    return new Applied(
        0,
        new SnapshotStep.Position(entry, transactions.applied(), transactions.decided()).encode());
  }

  private CompletableFuture<Void> hold(SnapshotStep step) {
    CompletableFuture<Void> quiet = writes.hold(step.cut());
    protocol.lease(step.leaseMillis(), () -> writes.endLease(step.cut()));
    return quiet;
  }

  private static CompletableFuture<Applied> unlogged(Optional<Snapshot> kept) {
    return CompletableFuture.completedFuture(new Applied(0, SnapshotEntries.result(kept)));
  }

  private record Standalone(CollectionEngine engine) implements Protocol {
    @Override
    public CompletableFuture<Void> leading() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void lease(long millis, Runnable end) {
      // Whoever asked is in this process.
    }

    @Override
    public CompletableFuture<Applied> keep(Snapshot wanted) {
      return unlogged(engine.snapshots().createAt(wanted));
    }
  }

  private record Replicated(ReplicatedLog log, CollectionEngine engine) implements Protocol {
    @Override
    public CompletableFuture<Void> leading() {
      return log.confirm().thenCompose(log::applied);
    }

    @Override
    public void lease(long millis, Runnable end) {
      CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(end);
    }

    @Override
    public CompletableFuture<Applied> keep(Snapshot wanted) {
      return isNameFree(wanted)
          ? log.submit(SnapshotEntries.keepAt(wanted).encode())
          : unlogged(Optional.empty());
    }

    /**
     * Keeps an entry out of the log that would be refused now, and accepted by a replay after the
     * other snapshot of its name was deleted. If that one was kept before the wanted position, it
     * is seen here. If it is kept behind it, every replay of this entry replays that one first.
     */
    private boolean isNameFree(Snapshot wanted) {
      return engine.appliedSequence() >= wanted.sequenceNumber()
          && engine.snapshots().kept().stream().noneMatch(each -> each.name().equals(wanted.name()))
          && !engine.snapshots().unreadable().contains(wanted.name());
    }
  }
}
