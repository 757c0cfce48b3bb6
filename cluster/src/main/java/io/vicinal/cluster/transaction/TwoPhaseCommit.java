package io.vicinal.cluster.transaction;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.write.OverloadRetry;
import io.vicinal.core.bulk.FilePieces;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.Conflict;
import io.vicinal.core.transaction.ForeignRows;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import io.vicinal.core.transaction.TransactionState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes transactions through the logs of a collection's shards. It has no state: the commit record
 * is an entry of the first shard's log, and any node can finish what another began. {@link
 * TransactionState} has the invariants. Thread safe.
 */
public final class TwoPhaseCommit {
  private static final Logger logger = LoggerFactory.getLogger(TwoPhaseCommit.class);
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  /** Longer than the first lease of a lock, so that writes outlast a holder that has died. */
  static final Duration LOCK_TIMEOUT = Duration.ofSeconds(25);

  private static final long LONGEST_PAUSE_MILLIS = 50;

  private final String collection;
  private final List<ShardAccess> shards;
  private final long sequenceBase;

  /**
   * For the shards of a collection, in their order, whose sequence numbers count on from a base.
   */
  public TwoPhaseCommit(String collection, List<ShardAccess> shards, long sequenceBase) {
    this.collection = collection;
    this.shards = shards;
    this.sequenceBase = sequenceBase;
  }

  List<ShardAccess> shards() {
    return shards;
  }

  /** Stages a batch of changes under a new id. */
  StagedPart stage(UUID id, StagedBatch batch, int schemaId, Duration keepFor) {
    StagedBatchHeader header =
        new StagedBatchHeader(
            id,
            keepFor.plus(allowance(batch.bytes())),
            batch.changeBytes(),
            0,
            true,
            batch.role(),
            schemaId);
    Map<Integer, ByteBuffer> firstRound = new TreeMap<>(batch.rounds().get(0));
    return stage(
        header,
        Objects.requireNonNullElse(firstRound.remove(0), NOTHING),
        () -> {
          stageRound(header.continued(), firstRound);
          batch.rounds().stream().skip(1).forEach(round -> stageRound(header.continued(), round));
        });
  }

  private void stageRound(StagedBatchHeader header, Map<Integer, ByteBuffer> batches) {
    IntFunction<CompletableFuture<StepOutcome>> send =
        shard ->
            submit(
                shard,
                new Step.Stage(
                    header, Optional.empty(), Objects.requireNonNull(batches.get(shard))));
    Map<Integer, CompletableFuture<StepOutcome>> staged = new TreeMap<>();
    batches.keySet().forEach(shard -> staged.put(shard, send.apply(shard)));
    OverloadRetry.BLOCKING.complete(staged, send).values().forEach(FutureValue::of);
  }

  /**
   * Stages the files of a segment on each shard that owns some of its rows, under a new id.
   *
   * @param evictions rounds of {@link StagedBatch#evictions}
   */
  StagedPart stageSegment(
      UUID id,
      SegmentUpload.Verified segment,
      Stream<Map<Integer, ByteBuffer>> evictions,
      StagedBatchHeader.Role role,
      int schemaId,
      Duration keepFor) {
    long bytes = segment.directory().list().stream().mapToLong(segment.directory()::length).sum();
    StagedBatchHeader header =
        new StagedBatchHeader(
            id,
            keepFor.plus(allowance(bytes * segment.rowsByShard().size())),
            0,
            segment.heapBytes(),
            true,
            role,
            schemaId);
    return stage(
        header,
        NOTHING,
        () -> {
          evictions.forEach(round -> stageRound(header.continued(), round));
          segment
              .rowsByShard()
              .keySet()
              .forEach(shard -> stageFiles(header.continued(), segment, shard));
        });
  }

  private void stageFiles(StagedBatchHeader header, SegmentUpload.Verified segment, int shard) {
    BitSet foreign = segment.foreignRows(shard);
    if (!foreign.isEmpty()) {
      // First, so that a log that has all files also has this.
      FutureValue.of(submit(shard, ForeignRows.step(header, foreign)));
    }
    FilePieces.forEach(
        segment.directory(),
        (file, piece) ->
            FutureValue.of(submit(shard, new Step.Stage(header, Optional.of(file), piece))));
  }

  /** Stages a part without pieces, which keeps a folder of a shard's objects for a writer. */
  StagedPart reserveFolder(UUID id, int shard, Duration keepFor) {
    StagedBatchHeader header =
        new StagedBatchHeader(id, keepFor, 0, 0, true, StagedBatchHeader.Role.UPLOAD, 0);
    return stage(
        header,
        NOTHING,
        () -> stageRound(header.continued(), shard == 0 ? Map.of() : Map.of(shard, NOTHING)));
  }

  /** The time of a part runs from its registration, so staging is added: at 1 MiB a second. */
  private static Duration allowance(long bytes) {
    return Duration.ofSeconds(bytes >> 20);
  }

  private StagedPart stage(StagedBatchHeader header, ByteBuffer ofFirstShard, Runnable others) {
    try {
      FutureValue.of(submit(0, new Step.Stage(header, Optional.empty(), ofFirstShard)));
    } catch (VicinalException e) {
      throw withoutEffect(e);
    }
    try {
      others.run();
      return new StagedPart(header.id());
    } catch (VicinalException e) {
      abandon(List.of(header.id()));
      throw withoutEffect(e);
    }
  }

  /** Whatever was logged, nobody can commit a part without its receipt. */
  private static VicinalException withoutEffect(VicinalException failure) {
    return failure.code() == ErrorCode.UNKNOWN_OUTCOME
        ? new VicinalException(
            ErrorCode.UNAVAILABLE,
            "staging was interrupted, and changed no record: " + failure.getMessage(),
            failure)
        : failure;
  }

  /**
   * Stages a {@linkplain StagedBatchHeader.Role#LOCK lock}, and returns when reads see every commit
   * before it. The caller commits it, or abandons it; also if this throws.
   */
  void lock(UUID id, Duration lease) {
    StagedBatchHeader header =
        new StagedBatchHeader(id, lease, 0, 0, true, StagedBatchHeader.Role.LOCK, 0);
    try {
      List<CommitDecision> earlier =
          whenUnlocked(new Step.Stage(header, Optional.empty(), NOTHING)).unfinished();
      if (!earlier.isEmpty()) {
        FutureValue.of(finish(earlier));
      }
      ShardAccess.awaitLatest(shards);
    } catch (VicinalException e) {
      throw withoutEffect(e);
    }
  }

  /** Submits a step to the first shard, and again while another commit holds the lock. */
  private StepOutcome whenUnlocked(Step step) {
    long start = System.nanoTime();
    for (long pause = 1; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
      try {
        return FutureValue.of(submit(0, step));
      } catch (VicinalException e) {
        if (!Conflict.LOCKED.isCauseOf(e) || System.nanoTime() - start > LOCK_TIMEOUT.toNanos()) {
          throw e;
        }
      }
      FutureValue.of(
          new CompletableFuture<Boolean>().completeOnTimeout(true, pause, TimeUnit.MILLISECONDS));
    }
  }

  /** Begins to discard parts, which otherwise stay until their time is over. */
  void abandon(List<UUID> parts) {
    CompletableFuture<?> unused =
        discard(parts)
            .exceptionally(failure -> {
              logger.warn(
                  "staged batches {} of collection '{}' may stay until they expire: {}",
                  parts,
                  collection,
                  FutureValue.cause(failure).toString());
              return List.of();
            });
  }

  /** Has every shard let go of parts. */
  CompletableFuture<List<StepOutcome>> discard(List<UUID> parts) {
    TraceContext trace = TraceContext.current();
    return submit(0, new Step.Discard(parts))
        .thenCompose(decided -> trace.call(() -> finish(decided.unfinished())));
  }

  /** See {@link io.vicinal.cluster.shard.WriteAccess#inAgreedFormat}. */
  <T> T inAgreedFormat(VectorSchemaRoot batch, Function<VectorSchemaRoot, T> call) {
    return shards.get(0).writer().inAgreedFormat(batch, call);
  }

  /** As {@link Staging#partsOf}, of the parts that one shard holds. The first shard has all. */
  List<StagedPart> partsOf(PartOwner owner, int shard) {
    ShardAccess holder = shards.get(shard);
    holder.latest().run();
    return holder.reader().partsOf(owner);
  }

  /** See {@link ShardedStaging#nextWriterEpoch}. */
  OptionalLong nextWriterEpoch() {
    OptionalLong position = shards.get(0).writer().nextWriterEpoch();
    return position.isPresent() ? OptionalLong.of(sequenceBase + position.getAsLong()) : position;
  }

  /** See {@link Staging#claim}. */
  WriterClaim claim(String writer) {
    return Objects.requireNonNull(fence(new Step.Claim(writer)).claim());
  }

  /** Submits a step that fences writers, and finishes the commits that were decided before it. */
  StepOutcome fence(Step.Request step) {
    StepOutcome fenced = FutureValue.of(submit(0, step));
    // What a fenced writer has decided must not land on what its successor writes.
    FutureValue.of(finish(fenced.unfinished()));
    return fenced;
  }

  /**
   * Commits, and returns when every shard has the changes; those of the first time, if it is a
   * replay.
   *
   * @throws VicinalException as {@link Staging#commit} does
   */
  WriteResult commit(Step.Request commit) {
    // A commit that one shard cannot apply holds up reads: none is decided while one is known down.
    ShardAccess.awaitLatest(shards);
    StepOutcome decided = whenUnlocked(commit);
    try {
      List<StepOutcome> applied = FutureValue.of(finish(decided.unfinished()));
      long sequenceNumber =
          sequenceBase + shards.stream().mapToLong(ShardAccess::appliedSequence).sum();
      return decided.saysReplay()
          ? WriteResult.ofReplay(sequenceNumber)
          : sum(applied, sequenceNumber);
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          describe(commit)
              + " is decided, and may not be visible yet; repeat the commit: "
              + e.getMessage(),
          e);
    }
  }

  private String describe(Step.Request request) {
    return request instanceof Step.Commit commit
        ? "transaction %d of writer '%s'"
            .formatted(commit.transaction().number(), commit.transaction().writer())
        : "a write to collection '" + collection + "'";
  }

  private static WriteResult sum(List<StepOutcome> applied, long sequenceNumber) {
    long upserted = 0;
    long deleted = 0;
    for (StepOutcome outcome : applied) {
      WriteResult written = outcome.written();
      if (written == null) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "a shard was restarted since and has not kept the counts, or a column of the write's"
                + " filter was dropped or changed");
      }
      upserted += written.upserted();
      deleted += written.deleted();
    }
    return new WriteResult(sequenceNumber, upserted, deleted);
  }

  /**
   * Has every shard apply decisions, and then the first one forget them.
   *
   * @return what each shard said
   */
  CompletableFuture<List<StepOutcome>> finish(List<CommitDecision> unfinished) {
    Step apply = new Step.Apply(unfinished);
    // Also without decisions: others may have finished them, and this node is to see that.
    CompletableFuture<List<StepOutcome>> applied =
        all(IntStream.range(0, shards.size()).mapToObj(shard -> submit(shard, apply)).toList());
    if (unfinished.isEmpty()) {
      return applied;
    }
    Step finish = new Step.Finish(unfinished.get(unfinished.size() - 1).number());
    TraceContext trace = TraceContext.current();
    return applied.thenCompose(
        outcomes -> trace.call(() -> forget(finish)).thenApply(done -> outcomes));
  }

  /**
   * A first shard that is frozen for a split has no decisions. One that is fenced for a drop
   * finishes its own after the thaw.
   */
  private CompletableFuture<Void> forget(Step finish) {
    return submit(0, finish)
        .thenAccept(done -> {})
        .exceptionallyCompose(failure ->
            Freeze.isCauseOf(FutureValue.cause(failure))
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure));
  }

  /** Completes when every shard can be read at a commit. */
  CompletableFuture<?> visibleEverywhere(long commit) {
    return all(shards.stream().map(shard -> shard.askCommits(commit)).toList());
  }

  private CompletableFuture<StepOutcome> submit(int shard, Step step) {
    try {
      return shards.get(shard).writer().step(step);
    } catch (VicinalException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
        .thenApply(nothing -> futures.stream().map(CompletableFuture::join).toList());
  }
}
