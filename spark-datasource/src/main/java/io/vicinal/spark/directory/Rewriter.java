package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.core.bulk.SegmentLayout;
import io.vicinal.core.bulk.StreamedSegments;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.spark.write.BulkSettings;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.types.pojo.Field;
import org.roaringbitmap.RoaringBitmap;

/** Does the work of a compaction on executors. */
record Rewriter(SegmentSource source, SegmentKeeper keeper, SegmentLayout layout, BulkSettings bulk)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final BufferAllocator ROW_GROUPS = new RootAllocator();

  /** The shard of all records of a segment, which no file names. */
  int shard(ShippedSegment segment) {
    CollectionSpec spec = source.spec().read();
    Rows rows = source.withRows(segment, files -> files.rows(ROW_GROUPS));
    try (RowGroup first = rows.rowGroups().get(0).open()) {
      List<Field> hashed =
          spec.schema().partitionKey().flatMap(spec.schema()::findAttribute).stream()
              .map(column -> first.unverified(column.name()).getField())
              .toList();
      new RowVerifier().verify(first, hashed, 0, 1);
      return KeyShards.of(
          ShardKeys.of(spec.schema()).in(first.columns()).applyAsLong(0), spec.shards());
    } finally {
      rows.release();
    }
  }

  /** Builds and uploads one segment of several. Their rows are mapped from the local disk. */
  Rewrite rewrite(List<ShippedSegment> inputs) {
    List<Rows> open = new ArrayList<>();
    try {
      RoaringBitmap dropped = new RoaringBitmap();
      List<RowGroup> rowGroups = new ArrayList<>();
      long start = 0;
      for (ShippedSegment input : inputs) {
        dropped.or(RoaringBitmap.addOffset(source.deleted(input), start));
        Rows rows =
            source.fetch(input, SegmentFiles.ROWS::equals, copy -> copy.files().rows(ROW_GROUPS));
        open.add(rows);
        rowGroups.addAll(rows.rowGroups());
        start += input.rows();
      }
      Rows all = Rows.of(rowGroups);
      open.add(0, all);
      return new Rewrite(inputs, dropped, build(all, dropped));
    } finally {
      open.forEach(Rows::release);
    }
  }

  private ShippedSegment build(Rows rows, RoaringBitmap dropped) {
    CollectionSchema schema = source.spec().read().schema();
    try (TemporaryFolder home = TemporaryFolder.create()) {
      Path segment =
          new StreamedSegments(
                  schema, layout, keeper.revision(), bulk.threadsOfThisTask(), ROW_GROUPS)
              .ofLive(rows, dropped, home.path());
      return keeper.keep(segment, schema);
    }
  }
}
