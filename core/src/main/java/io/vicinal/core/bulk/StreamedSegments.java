package io.vicinal.core.bulk;

import io.vicinal.api.CollectionSchema;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.segment.RowChunk;
import io.vicinal.core.segment.SegmentSchema;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Builds segments of rows that are in files, and holds one chunk of them in memory at a time.
 *
 * @param threads how many build an index, the caller included
 */
public record StreamedSegments(
    CollectionSchema schema, SegmentStyle style, int threads, BufferAllocator allocator) {
  /** The most rows that a segment should get. */
  public static final int MOST_ROWS = 1 << 24;

  /**
   * Builds one of spills of the same shard, whose ids all differ, and deletes these.
   *
   * @param home an empty folder
   * @return the folder with its files
   */
  public Path ofSpills(List<SpilledRows> spills, Path home) {
    try (SpillReader chunks = new SpillReader(spills, SegmentSchema.of(schema), allocator)) {
      return write(chunks, home);
    }
  }

  private Path write(Iterator<RowChunk> chunks, Path home) {
    // It starts threads as they are asked for: none if the caller is the only one.
    ExecutorService others = Executors.newCachedThreadPool();
    try {
      BuildOptions options = BuildOptions.onCaller(() -> {}).with(others, threads);
      return style.write(home, schema, () -> chunks, options, allocator);
    } finally {
      others.shutdown();
    }
  }
}
