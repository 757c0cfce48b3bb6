package io.vicinal.core.bulk;

import static io.vicinal.core.bulk.SegmentVerification.require;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.RecordId;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.Keys;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.EvictableFiles;
import io.vicinal.core.segment.KeyIndex;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.segment.SegmentSkeleton;
import io.vicinal.core.segment.SegmentVersions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.roaringbitmap.RoaringBitmap;

/**
 * Checks a {@link StoredSegment} before it is logged, and downloads the files that stay on a
 * replica's disk. It checks all that applying the log depends on: those files, the columns, and the
 * id, shard and key of each row. It opens the vector indexes, but checks no vector and no other
 * value. Whoever can write to the store is trusted with those, and every read verifies the
 * checksums of their blocks.
 */
record StoredSegmentVerification(
    StoredSegment stored, CollectionSpec spec, SchemaHistory schemas, BufferAllocator allocator) {

  /** Makes the segment of a number in a directory, with a reference to the store. */
  SegmentUpload.Verified verify(StorageDirectory home, long id) {
    FileChecksum uploaded = FileChecksum.of(stored.files(), SegmentDescriptor.FILE);
    SegmentFiles objects = SegmentFiles.in(stored.files(), uploaded, schemas);
    requireLayout(objects);
    FileChecksum descriptor =
        SegmentSkeleton.download(objects, uploaded, stored.folder(), home, id, allocator);
    SegmentFiles files = SegmentFiles.open(home, id, descriptor, schemas);
    SealedSegment segment = SealedSegment.openMapped(files, descriptor, allocator);
    try {
      int count = segment.rows().count();
      require(count > 0, "it has no records; expected at least one");
      requireKeys(files.keys(), keys(segment.rows()));
      return new SegmentUpload.Verified(
          Map.of(stored.shard(), RoaringBitmap.bitmapOfRange(0, count)),
          // A recovery tells a segment from other parts by this number.
          Math.max(1, segment.demand(count).heap()),
          home.subdirectory(SegmentDescriptor.directory(id)),
          List.of());
    } finally {
      segment.release();
    }
  }

  private void requireLayout(SegmentFiles objects) {
    SegmentDescriptor descriptor = objects.descriptor();
    require(
        descriptor.schemaId() == stored.schemaId(),
        "it is written in schema %d; expected schema %d"
            .formatted(descriptor.schemaId(), stored.schemaId()));
    require(
        objects.isRanged()
            || descriptor.files().values().stream()
                .allMatch(file -> file.length() < SegmentVersions.LEAST_BYTES),
        "its large files have no block checksums; expected a segment of version 2");
    require(!EvictableFiles.hasGraph(objects), "it has a graph; expected inverted files");
    require(
        stored.files().list().size() == objects.names().size() + 1,
        "its folder has %s; expected %s and %s"
            .formatted(stored.files().list(), objects.names(), SegmentDescriptor.FILE));
    SegmentVerification.requireColumns(objects, spec.schema());
  }

  /** The key of each row, whose id must be of this shard and of no other row. */
  private long[] keys(Rows rows) {
    ShardKeys shardKeys = ShardKeys.of(spec.schema());
    Set<RecordId> ids = new HashSet<>();
    long[] keys = new long[rows.count()];
    int next = 0;
    for (RowGroup rowGroup : rows.rowGroups()) {
      try (RowGroup open = rowGroup.open()) {
        FieldVector column = open.column(spec.schema().idColumn());
        for (int row = 0; row < open.rowCount(); row++) {
          RecordId id = Keys.id(column, row);
          int shard = KeyShards.of(shardKeys.key(id), spec.shards());
          if (shard != stored.shard()) {
            throw Invalid.argument(
                "record %s belongs to shard %d of %d; expected shard %d"
                    .formatted(id, shard, spec.shards(), stored.shard()));
          }
          if (!ids.add(id)) {
            throw Invalid.argument("record " + id + " comes twice; expected each id once");
          }
          keys[next++] = Keys.of(id);
        }
      }
    }
    return keys;
  }

  private static void requireKeys(KeyIndex index, long[] keys) {
    require(index.size() == keys.length, index.size() + " keys for " + keys.length + " rows");
    index
        .firstFault(keys.length, row -> keys[row], row -> true)
        .ifPresent(fault -> {
          throw Invalid.argument(KeyIndex.FILE + ": " + fault);
        });
  }
}
