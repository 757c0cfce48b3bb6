package io.vicinal.core.bulk;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.write.RowGatherer;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.rows.RowGroup;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Builds one sealed segment of a shard without a database, for {@link Staging#stageSegment}. The
 * records are in memory until they are sealed. For one thread.
 */
public final class SegmentBuilder implements AutoCloseable {
  /** The number of every segment that is built. A database gives it one of its own. */
  public static final long ID = 1;

  private final CollectionSpec spec;
  private final BufferAllocator allocator;
  private final RowGatherer rows;
  private final SegmentRecords records;

  /**
   * A builder without records.
   *
   * @param spec as the collection has it
   * @param allocator for the records, and for the mapped file of them
   */
  public SegmentBuilder(CollectionSpec spec, BufferAllocator allocator) {
    this.spec = spec;
    this.allocator = allocator;
    this.rows = new RowGatherer(spec.schema(), allocator);
    this.records = new SegmentRecords(spec);
  }

  /** The shard of a record, from 0 on: those of different shards need different segments. */
  public static int shard(VectorRecord record, CollectionSpec spec) {
    return KeyShards.of(ShardKeys.of(spec.schema()).key(record), spec.shards());
  }

  /**
   * The same by the id alone.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the collection has a partition
   *     key outside its primary key
   */
  public static int shard(RecordId id, CollectionSpec spec) {
    return KeyShards.of(ShardKeys.of(spec.schema()).key(id), spec.shards());
  }

  /** Adds records; see {@link #add(VectorSchemaRoot)}. */
  public void add(List<VectorRecord> added) {
    List<Mutation> upserts = added.stream().<Mutation>map(Mutation.Upsert::new).toList();
    upserts.forEach(upsert -> upsert.check(spec.schema()));
    try (VectorSchemaRoot batch = WriteBatches.of(spec.schema()).encode(upserts, allocator)) {
      add(batch);
    }
  }

  /**
   * Adds the records of a batch, which are copied, or none of them.
   *
   * @param batch upserts, in the columns of {@link WriteBatches#schema()}
   * @throws VicinalException as a write does; {@link ErrorCode#INVALID_RECORD} for an id that the
   *     segment has, or one of another shard than the first
   */
  public void add(VectorSchemaRoot batch) {
    CheckedBatch checked = CheckedBatch.of(batch, spec.schema());
    add(checked, checked.all());
  }

  /**
   * Adds some records of a batch, whose others may be of other shards or have the same ids.
   *
   * @param chosen the numbers of their rows
   * @throws VicinalException as {@link #add(VectorSchemaRoot)} does
   */
  public void add(CheckedBatch batch, BitSet chosen) {
    records.admit(batch, chosen);
    rows.addRecords(batch.rows(), chosen, 0);
  }

  /**
   * Indexes the records and writes the segment; once.
   *
   * @param parent below which it gets a directory of its own
   * @param executor has {@code threads − 1} free threads
   * @param threads how many build the graphs, the caller included
   * @return the directory with its files
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there are no records; {@link
   *     ErrorCode#STORAGE_FAILURE}
   */
  public Path seal(Path parent, Executor executor, int threads) {
    return seal(parent, SegmentLayout.WHOLE, 0, IndexRevision.INITIAL, executor, threads);
  }

  /**
   * Indexes the records and writes the segment in a layout; once. Only {@link SegmentLayout#RANGED}
   * can name a later schema than 0.
   */
  Path seal(
      Path parent,
      SegmentLayout layout,
      int schemaId,
      IndexRevision revision,
      Executor executor,
      int threads) {
    List<RowGroup> rowGroups = rows.finish();
    if (rowGroups.isEmpty()) {
      throw SegmentRecords.none();
    }
    try {
      Path home = parent.resolve("shard-" + records.shard() + "-" + UUID.randomUUID());
      BuildOptions options = BuildOptions.onCaller(() -> {}).with(executor, threads);
      return layout.write(home, numbered(schemaId), revision, rowGroups, options, allocator);
    } finally {
      rowGroups.forEach(RowGroup::release);
    }
  }

  /** A segment stores only the number of its version, and none of the columns' ids. */
  private SchemaVersion numbered(int schemaId) {
    SchemaVersion first = SchemaVersion.first(spec.schema());
    return new SchemaVersion(SchemaRef.of(schemaId), first.schema(), first.ids(), first.origin());
  }

  /** Writes the records, of which there are some, to a scratch file in place of a segment. */
  SpilledRows spill(Path folder) {
    List<RowGroup> rowGroups = rows.finish();
    try {
      return SpilledRows.write(folder, records.shard(), rowGroups);
    } finally {
      rowGroups.forEach(RowGroup::release);
    }
  }

  @Override
  public void close() {
    rows.close();
  }
}
