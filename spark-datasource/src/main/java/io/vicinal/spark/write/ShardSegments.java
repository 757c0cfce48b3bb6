package io.vicinal.spark.write;

import io.vicinal.api.StagedPart;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteStaging;
import io.vicinal.core.bulk.ShardRows;
import io.vicinal.core.bulk.StoredSegment;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.spark.write.metrics.BuildProgress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.spark.TaskContext;

/**
 * Builds and stages the segment of one shard's rows, on the thread of a task and as many more as it
 * may use. The segment goes to the nodes, or to the store of a shared collection.
 */
record ShardSegments(
    RemoteCollection collection,
    RemoteStaging staging,
    WriteSettings settings,
    BuildProgress progress) {

  StagedPart stage(ShardRows rows) {
    return Optional.ofNullable(settings.bulk().store())
        .filter(store -> StoredSegment.obstacle(collection.schema()).isEmpty())
        .flatMap(store -> upload(rows, store))
        .orElseGet(() -> send(rows));
  }

  private Optional<StagedPart> upload(ShardRows rows, StoreUploader store) {
    return staging.stageByReference(
        rows.shard(),
        collection.spec().shards(),
        settings.keepFor(),
        ticket -> {
          store.requireOwner();
          build(
              rows,
              folder ->
                  rows.sealForStore(folder, ticket.schemaId(), threads(), collection.allocator()),
              segment -> {
                store.upload(segment, ticket.folder());
                return segment;
              });
        });
  }

  private StagedPart send(ShardRows rows) {
    IndexRevision revision = IndexRevision.forUpload(collection.schema(), collection::usesIvfCells);
    return build(
        rows,
        folder -> rows.seal(folder, revision, threads(), collection.allocator()),
        segment -> staging.stageSegment(segment, settings.keepFor()));
  }

  private int threads() {
    return settings.bulk().threadsOfThisTask();
  }

  /** Seals a segment in a folder that is deleted when the taker of its files returns. */
  private <T> T build(ShardRows rows, UnaryOperator<Path> sealing, Function<Path, T> taker) {
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      long start = System.nanoTime();
      Path segment = sealing.apply(folder.path());
      long sealed = System.nanoTime();
      Optional.ofNullable(TaskContext.get()).ifPresent(TaskContext::killTaskIfInterrupted);
      T taken = taker.apply(segment);
      progress.addSegment(rows.count(), sealed - start, System.nanoTime() - sealed);
      return taken;
    }
  }
}
