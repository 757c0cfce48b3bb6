package io.vicinal.core.bulk;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.RecordId;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.ShardKeys;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Those rows of some batches of upserts that make one shard's segment. The batches stay the
 * caller's.
 */
public final class ShardRows {
  private final CollectionSpec spec;
  private final int shard;
  private final Map<CheckedBatch, BitSet> rows = new LinkedHashMap<>();

  private record Row(CheckedBatch batch, int index) {}

  private ShardRows(CollectionSpec spec, int shard) {
    this.spec = spec;
    this.shard = shard;
  }

  /**
   * Those of each shard that has some. Of rows with the same id it keeps the one that a node would.
   *
   * @throws io.vicinal.api.VicinalException as a write does
   */
  public static List<ShardRows> of(CollectionSpec spec, List<VectorSchemaRoot> batches) {
    Map<Integer, ShardRows> shards = new TreeMap<>();
    ShardKeys keys = ShardKeys.of(spec.schema());
    for (Row row : survivors(spec.schema(), batches).values()) {
      long key = keys.in(row.batch().rows()).applyAsLong(row.index());
      shards
          .computeIfAbsent(KeyShards.of(key, spec.shards()), shard -> new ShardRows(spec, shard))
          .add(row);
    }
    return List.copyOf(shards.values());
  }

  /** The number of their shard. */
  public int shard() {
    return shard;
  }

  /** How many there are. */
  public long count() {
    return rows.values().stream().mapToLong(BitSet::cardinality).sum();
  }

  /** Builds the segment; see {@link SegmentBuilder#seal}. */
  public Path seal(Path parent, IndexRevision revision, int threads, BufferAllocator allocator) {
    return seal(parent, SegmentLayout.WHOLE, 0, revision, threads, allocator);
  }

  /** Builds the segment as a node of a shared collection would, in the schema of that number. */
  public Path sealForStore(Path parent, int schemaId, int threads, BufferAllocator allocator) {
    return seal(parent, SegmentLayout.RANGED, schemaId, IndexRevision.CELLS, threads, allocator);
  }

  private Path seal(
      Path parent,
      SegmentLayout layout,
      int schemaId,
      IndexRevision revision,
      int threads,
      BufferAllocator allocator) {
    // It starts threads as they are asked for: none if the caller is the only one.
    ExecutorService others = Executors.newCachedThreadPool();
    try (SegmentBuilder builder = new SegmentBuilder(spec, allocator)) {
      rows.forEach(builder::add);
      return builder.seal(parent, layout, schemaId, revision, others, threads);
    } finally {
      others.shutdown();
    }
  }

  /** Writes them to a scratch file in a folder, for {@link StreamedSegments}. */
  public SpilledRows spill(Path folder, BufferAllocator allocator) {
    try (SegmentBuilder builder = new SegmentBuilder(spec, allocator)) {
      rows.forEach(builder::add);
      return builder.spill(folder);
    }
  }

  private void add(Row row) {
    rows.computeIfAbsent(row.batch(), batch -> new BitSet()).set(row.index());
  }

  private static Map<RecordId, Row> survivors(
      CollectionSchema schema, List<VectorSchemaRoot> batches) {
    Map<RecordId, Row> survivors = new LinkedHashMap<>();
    for (VectorSchemaRoot batch : batches) {
      CheckedBatch checked = CheckedBatch.of(batch, schema);
      FieldVector ids = WriteBatches.ids(batch);
      for (int i = 0; i < batch.getRowCount(); i++) {
        survivors.merge(
            ColumnValues.readId(schema.idType(), ids, i),
            new Row(checked, i),
            (earlier, later) ->
                version(schema, earlier) > version(schema, later) ? earlier : later);
      }
    }
    return survivors;
  }

  /** As on a node, a row without a version is older than each that has one. */
  private static long version(CollectionSchema schema, Row row) {
    return schema
        .versionField()
        .map(field -> (Number) row.batch().rows().getVector(field).getObject(row.index()))
        .map(Number::longValue)
        .orElse(Long.MIN_VALUE);
  }
}
