package io.vicinal.core.bulk;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.scan.LiveRows;
import io.vicinal.core.engine.scan.RowSelection;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.SegmentSchema;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.arrow.memory.BufferAllocator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Builds segments of rows that are in files, and holds one row group of them in memory at a time.
 *
 * @param threads how many build an index, the caller included
 */
public record StreamedSegments(
    CollectionSchema schema,
    SegmentLayout layout,
    IndexRevision revision,
    int threads,
    BufferAllocator allocator) {
  /** The most rows that a segment should get. */
  public static final int MOST_ROWS = 1 << 24;

  /**
   * Builds one of spills of the same shard, whose ids all differ, and deletes these.
   *
   * @param home an empty folder
   * @return the folder with its files
   */
  public Path ofSpills(List<SpilledRows> spills, Path home) {
    try (SpillReader rowGroups = new SpillReader(spills, SegmentSchema.of(schema), allocator)) {
      return write(rowGroups, home);
    }
  }

  /**
   * Builds a segment of the rows that are not deleted, in their order. At least one row must be
   * left.
   */
  public Path ofLive(Rows rows, RoaringBitmap deleted, Path home) {
    try (LiveRows rowGroups =
        new LiveRows(
            RowSelection.of(rows, deleted, Optional.empty(), OptionalLong.empty()),
            SegmentSchema.of(schema),
            RowGroupLimits.of(schema),
            allocator)) {
      return write(rowGroups, home);
    }
  }

  private Path write(Iterator<RowGroup> rowGroups, Path home) {
    // It starts threads as they are asked for: none if the caller is the only one.
    ExecutorService others = Executors.newCachedThreadPool();
    try {
      BuildOptions options = BuildOptions.onCaller(() -> {}).with(others, threads);
      return layout.write(
          home, SchemaVersion.first(schema), revision, () -> rowGroups, options, allocator);
    } finally {
      others.shutdown();
    }
  }
}
