package io.vicinal.spark.write.job;

import io.vicinal.api.CollectionSpec;
import io.vicinal.core.bulk.SegmentLayout;
import io.vicinal.core.bulk.ShardRows;
import io.vicinal.core.bulk.SpilledRows;
import io.vicinal.core.bulk.StreamedSegments;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.spark.write.SegmentSizes;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Builds the segments of one task of a {@link SegmentJob}. Full buffers wait on the local disk, so
 * that the size of a segment does not depend on memory, and its layout can depend on the size of
 * the job. That is taken for the task's rows times the tasks, where rows are spread by a hash of
 * their ids.
 */
final class TaskSegments<T extends Serializable> implements AutoCloseable {
  /** Each buffer gets a graph of its own, so they wait only in case the layout changes. */
  private static final long MOST_WAITING_FOR_GRAPHS = 256 << 20;

  private final CollectionSpec spec;
  private final SegmentJob.Writers<T> job;
  private final BufferAllocator allocator;
  private final TemporaryFolder scratch;
  private final List<SpilledRows> waiting = new ArrayList<>();
  private final List<T> kept = new ArrayList<>();
  private long bytes;

  TaskSegments(
      CollectionSpec spec,
      SegmentJob.Writers<T> job,
      TemporaryFolder scratch,
      BufferAllocator allocator) {
    this.spec = spec;
    this.job = job;
    this.scratch = scratch;
    this.allocator = allocator;
  }

  /** Takes a buffer of upserts, whose ids no earlier one has had. */
  void add(List<VectorSchemaRoot> batches) {
    for (ShardRows rows : ShardRows.of(spec, batches)) {
      SpilledRows spill = rows.spill(scratch.path(), allocator);
      waiting.add(spill);
      bytes += spill.bytes();
    }
  }

  /** Builds segments if enough rows are waiting. */
  void buildIfDue() {
    long most = job.sizes().segmentBytes();
    if (layout().buildsGraph(spec.schema())) {
      most = Math.min(most, MOST_WAITING_FOR_GRAPHS);
    }
    if (waiting.stream().mapToLong(SpilledRows::bytes).sum() >= most
        || rows(waiting) + SegmentSizes.MOST_GRAPH_ROWS > StreamedSegments.MOST_ROWS) {
      build();
    }
  }

  /** Builds the last segments, and returns what the keeper has said of all. */
  List<T> finish() {
    build();
    return List.copyOf(kept);
  }

  /** One value of a partition key may have most rows, so its task says nothing of the others. */
  private SegmentLayout layout() {
    int alike = SegmentJob.shuffledPartitionKey(spec.schema()).isPresent() ? 1 : job.tasks();
    return job.sizes().layout(bytes * alike);
  }

  private void build() {
    SegmentLayout layout = layout();
    StreamedSegments segments =
        new StreamedSegments(
            spec.schema(),
            layout,
            job.keeper().revision(),
            job.settings().bulk().threadsOfThisTask(),
            allocator);
    if (layout.buildsGraph(spec.schema())) {
      waiting.forEach(spill -> build(segments, List.of(spill)));
    } else {
      waiting.stream()
          .collect(Collectors.groupingBy(SpilledRows::shard, TreeMap::new, Collectors.toList()))
          .forEach((shard, spills) -> build(segments, spills));
    }
    waiting.clear();
  }

  private void build(StreamedSegments segments, List<SpilledRows> spills) {
    try (TemporaryFolder home = TemporaryFolder.create()) {
      long start = System.nanoTime();
      Path segment = segments.ofSpills(spills, home.path());
      long sealed = System.nanoTime();
      kept.add(job.keeper().keep(segment, spec.schema()));
      job.progress().addSegment(rows(spills), sealed - start, System.nanoTime() - sealed);
    }
  }

  private static long rows(List<SpilledRows> spills) {
    return spills.stream().mapToLong(SpilledRows::rows).sum();
  }

  @Override
  public void close() {
    scratch.close();
  }
}
