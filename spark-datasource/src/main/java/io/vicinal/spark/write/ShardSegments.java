package io.vicinal.spark.write;

import io.vicinal.api.CollectionSpec;
import io.vicinal.core.bulk.ShardRows;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.spark.write.metrics.BuildProgress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Builds sealed segments of some upserts, one for each shard that they have records of. Of rows
 * with the same id it keeps the one that a node would.
 *
 * @param allocator for the rows of one segment at a time
 */
record ShardSegments(
    CollectionSpec spec,
    IndexRevision revision,
    BulkSettings settings,
    BuildProgress progress,
    BufferAllocator allocator) {
  /**
   * Builds them, one after the other, on the thread of a task and as many more as it may use.
   *
   * @param taker is given the directory of each, which is deleted when it returns
   */
  void build(List<VectorSchemaRoot> batches, Consumer<Path> taker) {
    ShardRows.of(spec, batches).forEach(rows -> buildOne(rows, taker));
  }

  private void buildOne(ShardRows rows, Consumer<Path> taker) {
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      long start = System.nanoTime();
      Path segment = rows.seal(folder.path(), revision, settings.threadsOfThisTask(), allocator);
      long sealed = System.nanoTime();
      taker.accept(segment);
      progress.addSegment(rows.count(), sealed - start, System.nanoTime() - sealed);
    }
  }
}
