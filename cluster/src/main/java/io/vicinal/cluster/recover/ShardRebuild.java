package io.vicinal.cluster.recover;

import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.replica.HighWaterMark;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.replica.ShardReplay;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.segment.SegmentAssembly;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.DocumentRules;
import io.vicinal.core.transaction.HeldBatch;
import io.vicinal.core.transaction.StagedPiece;
import io.vicinal.core.transaction.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Writes the shards of a plan: copies a survivor's files, applies the rest of the log and the
 * commits that the shard lacks, and seals the result. For one thread.
 *
 * @param home the new data directory
 * @param warnings is told what the plan could not foresee
 */
record ShardRebuild(
    StorageDirectory home,
    EngineOptions options,
    DatabaseMemory memory,
    Consumer<String> warnings) {

  private static final String SCRATCH = "scratch";

  void write(CollectionPlan plan, int shard) {
    CatalogEntry entry = plan.entry();
    StorageDirectory target =
        home.subdirectory(entry.directory()).subdirectory(ShardLocation.PREFIX + shard);
    Optional<ShardPreview> preview = plan.shards().get(shard);
    Optional<ShardPreview> own = preview.filter(each -> each.source().entry().id() == entry.id());
    if (own.isPresent()) {
      own.get().source().state().copyTo(target);
    } else {
      preview.ifPresent(parent -> splitOff(parent, entry.spec().shards(), shard, target));
    }
    try (CollectionEngine engine = open(target, entry.schemas())) {
      own.ifPresent(each -> replay(each, engine, target));
      while (engine.transactions().applied() < lastKnown(plan.commits())) {
        complete(plan.commits().next(engine.transactions()), engine, target, plan.name(shard));
      }
      engine.checkpoint();
    }
    beginLog(target, plan.commits());
    // A node takes a shard without this directory for one that has lost its log.
    home.subdirectory(DataDirectory.NODE_LOGS)
        .subdirectory(Placement.group(entry.uuid(), shard).toString());
  }

  /** An engine that fails, instead of waiting, if the store of its evicted rows is unavailable. */
  private CollectionEngine open(StorageDirectory files, SchemaHistory schemas) {
    CollectionEngine engine = CollectionEngine.open(files, schemas, options, memory);
    engine.stopWaitingForStore();
    return engine;
  }

  private static long lastKnown(CommitSettlement commits) {
    return commits.decisions().isEmpty() ? 0 : commits.decisions().lastKey();
  }

  private void replay(ShardPreview preview, CollectionEngine engine, StorageDirectory files) {
    SurvivingLog log = preview.source().log();
    HighWaterMark none = HighWaterMark.open(files, log.stored().group());
    ReplicatedStateMachine machine =
        ShardReplay.into(
            preview.source().state().files().location(), engine, memory.allocator(), none);
    log.replay(
        engine.applied(),
        (position, entry) -> {
          if (position.isAfter(preview.end())) {
            return false;
          }
          machine.apply(position, entry);
          return true;
        });
  }

  /** Rebuilds a shard of a former layout, and keeps one of the parts into which it was split. */
  private void splitOff(ShardPreview parent, int shards, int shard, StorageDirectory target) {
    ShardSource source = parent.source();
    int before = source.entry().spec().shards();
    StorageDirectory scratch = home.subdirectory(SCRATCH);
    StorageDirectory files = scratch.subdirectory("whole");
    source.state().copyTo(files);
    try (CollectionEngine engine = open(files, source.entry().schemas())) {
      replay(parent, engine, files);
      engine.checkpoint();
      engine.divideState(
          Placement.children(source.shard(), before, shards).stream()
              .map(child -> child == shard ? target : scratch.subdirectory("part-" + child))
              .toList(),
          key -> Placement.child(key, before, shards));
    }
    home.deleteSubdirectory(SCRATCH);
  }

  /** Applies a decision that the log lacks, without the staged batches that cannot be applied. */
  private void complete(
      CommitDecision decision, CollectionEngine engine, StorageDirectory files, String shard) {
    List<UUID> usable = new ArrayList<>(decision.parts());
    for (HeldBatch part : engine.transactions().held(decision.parts())) {

      if (decision.changesRecords() && !isUsable(part, engine.schemas().history(), files)) {
        usable.remove(part.header().id());
        warnings.accept(
            "%s: batch %s of commit %d is MISSING: its end or its schema is lost"
                .formatted(shard, part.header().id(), decision.number()));
      }
    }
    CommitDecision applied =
        new CommitDecision(decision.number(), decision.action(), usable, decision.micros());
    LogPosition last = engine.applied();
    engine.applyStep(
        new LogPosition(last.term(), last.sequenceNumber() + 1),
        new Step.Apply(
            List.of(applied), DocumentRules.of(engine.schemas().history().current().schema())));
  }

  private boolean isUsable(HeldBatch part, SchemaHistory schemas, StorageDirectory files) {
    int schemaId = part.header().schemaId();
    return schemas.has(schemaId)
        && (!part.isSegment() || isWhole(part, schemas.version(schemaId), files));
  }

  /** Whether the files of a staged segment have all come. */
  private boolean isWhole(HeldBatch segment, SchemaVersion schema, StorageDirectory files) {
    StorageDirectory scratch = home.subdirectory(SCRATCH);
    try {
      try (SegmentAssembly assembly = SegmentAssembly.begin(scratch, 1)) {
        for (StagedPiece piece : segment.filePieces()) {
          piece.transferTo(
              bytes -> assembly.append(piece.segmentFile().orElseThrow(), bytes), files);
        }
        assembly.finish(options.segmentVersions(), schema, memory.allocator());
      }
      SegmentCopies.verify(scratch.subdirectory(SegmentDescriptor.directory(1)));
      return true;
    } catch (DamagedFileException e) {
      return false;
    } finally {
      home.deleteSubdirectory(SCRATCH);
    }
  }

  /** Keeps the sequence number, which clients know. The new log has terms of its own. */
  private static void beginLog(StorageDirectory shard, CommitSettlement commits) {
    ManifestStore store = ManifestStore.open(shard, 1);
    Manifest sealed = store.current();
    store.publish(
        LogPosition.of(sealed.position().sequenceNumber()),
        commits.settled(sealed.transactions()),
        sealed.schemaId(),
        sealed.nextSegmentId(),
        sealed.segments(),
        sealed.removals());
    store.deleteOrphans();
  }
}
