package io.vicinal.cluster.transaction;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.shard.LayoutEpoch;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.bulk.FilePieces;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.admission.BatchValidator;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.transaction.Conflict;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import io.vicinal.core.transaction.Writers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Transactions in two phases on a sharded collection; also of Arrow batches, and of segments that
 * arrive in pieces. It follows the collection through splits, and also takes segments that were
 * built for the shards before a split.
 */
public final class ShardedStaging implements Staging {
  /** Of a part whose commit follows at once: longer than the calls of it wait for leaders. */
  private static final Duration BRIEFLY = Duration.ofMinutes(2);

  /** So many ids of a segment are evicted by one log entry. */
  private static final int EVICTED_AT_ONCE = 16_384;

  /** So many writers are deleted by one log entry, which then has at most 300 KB. */
  private static final int DELETED_AT_ONCE = 1024;

  private final CollectionSpec spec;
  private final int schemaId;
  private final TwoPhaseCommit commits;
  private final ExclusiveCommits exclusive;
  private final BatchValidator validator;
  private final StorageDirectory directory;
  private final DatabaseMemory memory;
  private final LayoutEpoch<ShardedStaging> epoch;
  private final Supplier<UUID> newIds;

  /**
   * Stages in one version of the schema.
   *
   * @param schemaId the version of that specification's schema
   * @param directory for segments that are not staged yet; it must outlast a split
   */
  public ShardedStaging(
      CollectionSpec spec,
      int schemaId,
      TwoPhaseCommit commits,
      ExclusiveCommits exclusive,
      StorageDirectory directory,
      DatabaseMemory memory,
      LayoutEpoch<ShardedStaging> epoch) {
    this.spec = spec;
    this.schemaId = schemaId;
    this.commits = commits;
    this.exclusive = exclusive;
    this.validator = new BatchValidator(spec);
    this.directory = directory;
    this.memory = memory;
    this.epoch = epoch;
    this.newIds = UUID::randomUUID;
  }

  private ShardedStaging(ShardedStaging layout, Supplier<UUID> newIds) {
    this.spec = layout.spec;
    this.schemaId = layout.schemaId;
    this.commits = layout.commits;
    this.exclusive = layout.exclusive;
    this.validator = layout.validator;
    this.directory = layout.directory;
    this.memory = layout.memory;
    this.epoch = layout.epoch;
    this.newIds = newIds;
  }

  private ShardedStaging newest() {
    return epoch.next().map(next -> new ShardedStaging(next.newest(), newIds)).orElse(this);
  }

  private <T> T follow(Function<ShardedStaging, T> call) {
    return LayoutEpoch.follow(this::newest, layout -> layout.epoch, call);
  }

  @Override
  public WriterClaim claim(String writer) {
    TransactionId.checkWriter(writer);
    return follow(layout -> layout.commits.claim(writer));
  }

  /** Deletes writers. When it returns, all that they have committed is visible. */
  public void deleteWriters(List<String> writers) {
    for (int from = 0; from < writers.size(); from += DELETED_AT_ONCE) {
      List<String> some = writers.subList(from, Math.min(writers.size(), from + DELETED_AT_ONCE));
      StepOutcome unused = follow(layout -> layout.commits.fence(new Step.DeleteWriters(some)));
    }
  }

  /**
   * A number for the stream of a named writer, above all that any node has returned for this
   * collection. Unlike a claim it fences nothing by itself, so a late request does no harm.
   *
   * @return empty while the nodes have not agreed to log attempts
   */
  public OptionalLong nextWriterEpoch() {
    return follow(layout -> layout.commits.nextWriterEpoch());
  }

  @Override
  public StagedPart stage(List<Mutation> mutations, Duration keepFor) {
    CollectionSchema schema = newest().spec.schema();
    mutations.forEach(mutation -> mutation.check(schema));
    return withMemory(allocator -> {
      try (VectorSchemaRoot batch = WriteBatches.of(schema).encodeCompact(mutations, allocator)) {
        return stageBatch(batch, keepFor);
      }
    });
  }

  /** As {@link #stage}, of a batch with the columns of one of {@link WriteBatches#schemas}. */
  public StagedPart stageBatch(VectorSchemaRoot batch, Duration keepFor) {
    return commits.inAgreedFormat(batch, agreed -> stageInNewest(agreed, keepFor));
  }

  private StagedPart stageInNewest(VectorSchemaRoot batch, Duration keepFor) {
    // A split may have changed the columns.
    return follow(layout ->
        layout.spec.schema().equals(spec.schema())
            ? layout.stageHere(batch, keepFor)
            : WriteBatches.of(layout.spec.schema())
                .completed(batch, all -> layout.stageHere(all, keepFor)));
  }

  private StagedPart stageHere(VectorSchemaRoot batch, Duration keepFor) {
    check(keepFor);
    validator.validate(batch);
    requireNoConditions(batch);
    return stageValid(EntryBatch.of(batch), keepFor);
  }

  private void requireNoConditions(VectorSchemaRoot batch) {
    if (WriteBatches.hasCondition(batch)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a condition in a transaction on collection '"
              + spec.name()
              + "' that is staged, as all are on several shards; expected none: write that record"
              + " by itself, or let a version field decide");
    }
  }

  private StagedPart stageValid(EntryBatch batch, Duration keepFor) {
    StagedBatch staged = withMemory(allocator -> StagedBatch.of(batch.changes(), spec, allocator));
    return commits.stage(
        newIds.get(), batch.guard().map(staged::guardedBy).orElse(staged), schemaId, keepFor);
  }

  @Override
  public StagedPart stageSegment(Path files, Duration keepFor) {
    if (!Files.isDirectory(files)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, files + " is no directory; expected that of a segment");
    }
    return stageUpload(
        upload -> FilePieces.forEach(FileSystemDirectory.open(files), upload::append), keepFor);
  }

  /**
   * As {@link #stageSegment}.
   *
   * @param sender appends the files, and returns after the last
   */
  public StagedPart stageUpload(Consumer<SegmentUpload> sender, Duration keepFor) {
    newest().epoch.requireServed();
    check(keepFor);
    try (SegmentUpload upload = SegmentUpload.begin(directory)) {
      sender.accept(upload);
      // A frozen layout is tried many times.
      Map<CollectionSpec, SegmentUpload.Verified> verified = new HashMap<>();
      return follow(layout ->
          layout.stageVerified(
              verified.computeIfAbsent(layout.spec, each -> layout.verify(upload)), keepFor));
    }
  }

  private SegmentUpload.Verified verify(SegmentUpload upload) {
    int firstShards = epoch.firstShards().orElse(spec.shards());
    return withMemory(allocator -> upload.verify(spec, firstShards, allocator));
  }

  private StagedPart stageVerified(SegmentUpload.Verified segment, Duration keepFor) {
    return commits.stageSegment(
        newIds.get(), segment, evictions(segment), StagedBatchHeader.Role.PLAIN, schemaId, keepFor);
  }

  private Stream<Map<Integer, ByteBuffer>> evictions(SegmentUpload.Verified segment) {
    List<RecordId> ids = segment.evicted();
    return IntStream.iterate(0, from -> from < ids.size(), from -> from + EVICTED_AT_ONCE)
        .mapToObj(from -> ids.subList(from, Math.min(ids.size(), from + EVICTED_AT_ONCE)))
        .map(some ->
            withMemory(allocator ->
                StagedBatch.evictions(some, segment.rowsByShard().keySet(), spec, allocator)));
  }

  @Override
  public WriteResult commit(
      WriterClaim claim, long number, List<StagedPart> parts, CommitMode mode) {
    return commit(claim, number, parts, mode, Map.of());
  }

  @Override
  public WriteResult commit(
      WriterClaim claim,
      long number,
      List<StagedPart> parts,
      CommitMode mode,
      Map<String, String> properties) {
    TransactionId transaction = new TransactionId(claim.writer(), number, properties);
    ExclusiveCommits.Request request =
        new ExclusiveCommits.Request(
            mode,
            ids(parts),
            List.of(),
            all -> new Step.Commit(transaction, claim.epoch(), mode, all));
    return follow(layout -> layout.commitHere(request));
  }

  /** Only the first shard knows whether a staged part needs the lock. */
  private WriteResult commitHere(ExclusiveCommits.Request request) {
    if (request.absent().isEmpty()) {
      try {
        return commits.commit(request.decision().apply(request.parts()));
      } catch (VicinalException e) {
        if (!Conflict.NEEDS_LOCK.isCauseOf(e)) {
          throw e;
        }
      }
    }
    return withMemory(allocator -> exclusive.commit(request, allocator));
  }

  /** Both phases for one batch: a transaction, or any write if the partition key is mutable. */
  public WriteResult commitAtOnce(EntryBatch batch) {
    // Transactions that overlap would never leave a split the moment without any that it needs.
    epoch.requireNonePending(spec.name());
    VectorSchemaRoot changes = batch.changes();
    validator.validate(batch);
    if (batch.transaction().isPresent()) {
      requireNoConditions(changes);
    } else {
      commits.shards().forEach(ShardAccess::requireWritable);
    }
    List<RecordId> absent =
        WriteBatches.hasCondition(changes) ? ExclusiveCommits.requiredAbsent(changes) : List.of();
    UUID part = stageValid(batch, BRIEFLY).id();
    try {
      return commitHere(
          new ExclusiveCommits.Request(
              CommitMode.APPEND, List.of(part), absent, all -> decision(batch, all)));
    } catch (VicinalException e) {
      commits.abandon(List.of(part));
      // The caller knows of no part.
      throw e.code() == ErrorCode.CONDITION_FAILED
              && (absent.isEmpty() || Conflict.notStaged(part).isCauseOf(e))
          ? new VicinalException(
              ErrorCode.UNAVAILABLE, "a commit took too long and had no effect; try again", e)
          : e;
    }
  }

  /**
   * Whether a part looks like one of {@link #commitAtOnce}, for which a split need not wait long.
   * Its time is extended by a second for each MiB, and only a segment counts no bytes.
   */
  public static boolean isBrief(StagedBatchHeader part) {
    return part.role() == StagedBatchHeader.Role.LOCK
        || (part.changeBytes() > 0 && part.keepFor().compareTo(BRIEFLY.multipliedBy(2)) < 0);
  }

  private static Step.Request decision(EntryBatch batch, List<UUID> parts) {
    return batch.transaction().isPresent()
        ? new Step.Commit(batch.transaction().get(), Writers.UNCLAIMED, CommitMode.APPEND, parts)
        : new Step.Append(parts);
  }

  @Override
  public void discard(List<StagedPart> parts) {
    List<?> unused = follow(layout -> FutureValue.of(layout.commits.discard(ids(parts))));
  }

  @Override
  public ShardedStaging ownedBy(PartOwner owner) {
    return new ShardedStaging(this, owner::newId);
  }

  @Override
  public List<StagedPart> partsOf(PartOwner owner) {
    return follow(layout -> layout.commits.partsOf(owner, 0));
  }

  private static List<UUID> ids(List<StagedPart> parts) {
    if (parts.size() > MAX_PARTS) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE, parts.size() + " staged batches; expected at most " + MAX_PARTS);
    }
    return parts.stream().map(StagedPart::id).toList();
  }

  static void check(Duration keepFor) {
    if (keepFor.toSeconds() < 1 || keepFor.compareTo(MAX_KEEP) > 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a staged batch to keep for "
              + keepFor
              + "; expected a second to "
              + MAX_KEEP.toDays()
              + " days");
    }
  }

  private <T> T withMemory(Function<BufferAllocator, T> work) {
    return withMemory(memory, spec, work);
  }

  /** Runs work with the allocator of a database, unless that is closed. */
  static <T> T withMemory(
      DatabaseMemory memory, CollectionSpec spec, Function<BufferAllocator, T> work) {
    if (!memory.tryRetain()) {
      throw CloseReason.CLOSED.error("collection '" + spec.name() + "'");
    }
    try {
      return work.apply(memory.allocator());
    } finally {
      memory.release();
    }
  }
}
