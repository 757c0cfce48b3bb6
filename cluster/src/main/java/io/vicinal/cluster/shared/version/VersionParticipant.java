package io.vicinal.cluster.shared.version;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.SnapshotStep.Position;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.StateOffers;
import io.vicinal.cluster.shared.replica.LedgerLog;
import io.vicinal.cluster.shared.replica.NodeSharing;
import io.vicinal.core.directory.ShardVersion;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.engine.collection.EnginePurge;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.shared.JobFolder;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Captures the records of a shard for a version while its writes are held, and brings them into the
 * store afterwards. A segment that the ledger has, or is about to have, is not uploaded again.
 * Thread safe.
 */
final class VersionParticipant {
  /** For how long captured records wait for their export, in case the asking node has died. */
  private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(20);

  private final LedgerLog ledger;
  private final LocalShard shard;
  private final EnginePurge purge;
  private final Tools tools;
  private final Supplier<Optional<String>> uploadFailure;

  /** The folders of the last export, which had all their objects. */
  private final Set<JobFolder> complete = ConcurrentHashMap.newKeySet();

  /** The last cut, which replaces any before it. */
  private final AtomicReference<@Nullable Cut> last = new AtomicReference<>();

  /**
   * What the shards of a node have in common.
   *
   * @param offers gives a cut its directory, whose links keep the files and their references
   * @param threads has a thread for every cut at once
   */
  record Tools(NodeSharing access, StateOffers offers, Executor threads) {}

  /**
   * The records of one attempt.
   *
   * @param isCaptured completes with whether the shard was at its position
   * @param isWanted completes with whether they are to be exported
   */
  private record Cut(
      VersionFolder version,
      CompletableFuture<Boolean> isCaptured,
      CompletableFuture<Boolean> isWanted,
      CompletableFuture<ShardVersion> exported) {}

  /**
   * Takes no step yet.
   *
   * @param uploadFailure why the last upload of the ledger's segments has failed, if it has
   */
  VersionParticipant(LedgerLog ledger, Tools tools, Supplier<Optional<String>> uploadFailure) {
    this.ledger = ledger;
    this.shard = ledger.shard();
    this.purge = shard.engine().maintenance().purge();
    this.tools = tools;
    this.uploadFailure = uploadFailure;
  }

  /** Refuses before any write is held, if a cut would be of no use. */
  CompletableFuture<Void> prepare() {
    if (!purge.isClean()) {
      throw abandoned("is being purged");
    }
    requireUploads();
    return CompletableFuture.runAsync(ledger.exchange()::awaitCheckpoint, tools.threads());
  }

  private void requireUploads() {
    Optional<String> failure = uploadFailure.get();
    if (failure.isPresent()) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          shard.name() + " cannot upload its segments: " + failure.get());
    }
  }

  /** Completes as soon as writes may go on, with whether the shard was at the position. */
  CompletableFuture<Boolean> cut(VersionFolder version, int number, Position position) {
    Cut cut =
        new Cut(
            version,
            new CompletableFuture<>(),
            new CompletableFuture<>(),
            new CompletableFuture<>());
    Cut former = last.getAndSet(cut);
    if (former != null) {
      former.isWanted().complete(false);
    }
    tools.threads().execute(() -> run(cut, number, position));
    return cut.isCaptured();
  }

  /** Completes when the store has the document of the shard. */
  CompletableFuture<ShardVersion> export(VersionFolder version) {
    Cut cut = last.get();
    if (cut == null || !cut.version().equals(version)) {
      throw abandoned("has another leader than at the version's beginning");
    }
    cut.isWanted().complete(true);
    return cut.exported();
  }

  /** Its code is not one that the way to the leader retries. */
  private VicinalException abandoned(String why) {
    return new VicinalException(ErrorCode.CONDITION_FAILED, shard.name() + " " + why);
  }

  private void run(Cut cut, int number, Position position) {
    try {
      cut.exported()
          .complete(
              tools
                  .offers()
                  .withDirectory(shard.group(), files -> run(cut, number, position, files)));
    } catch (RuntimeException | Error e) {
      cut.isCaptured().completeExceptionally(e);
      cut.exported().completeExceptionally(e);
    }
  }

  private ShardVersion run(Cut cut, int number, Position position, StorageDirectory files) {
    AtomicLong purged = new AtomicLong();
    Manifest manifest =
        ledger
            .exchange()
            .cut(
                files,
                captured -> {
                  purged.set(captured.purge().entry());
                  cut.isCaptured().complete(isAt(position, captured) && purge.isClean());
                });
    if (!cut.isCaptured().join()
        || !cut.isWanted()
            .completeOnTimeout(false, EXPORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .join()) {
      throw abandoned("has given up a version that was not continued");
    }
    Runnable check = () -> requireWanted(cut, purged.get());
    return new ShardExport(ledger, tools.access(), cut.version(), number, files, complete)
        .run(manifest, purged.get(), check, segment -> awaitUpload(segment, check));
  }

  private static boolean isAt(Position position, CheckpointState captured) {
    return captured.position().sequenceNumber() == position.entry()
        && captured.transactions().applied() == position.applied();
  }

  @SuppressWarnings("ReferenceEquality") // A cut is one attempt.
  private void requireWanted(Cut cut, long purged) {
    if (shard.engine().hasEnded() || !shard.isLeader() || last.get() != cut) {
      throw abandoned("has lost its leader during the version");
    }
    if (purge.lastEntry() != purged) {
      throw abandoned("was purged during the version");
    }
  }

  /** Returns when the ledger has a segment, or will never have it. */
  private void awaitUpload(UUID segment, Runnable check) {
    SegmentExchange exchange = ledger.exchange();
    while (exchange.isShared()
        && exchange.sealed().contains(segment)
        && !ledger.applied().uuids().contains(segment)) {
      check.run();
      requireUploads();
      LockSupport.parkNanos(POLL.toNanos());
    }
  }
}
