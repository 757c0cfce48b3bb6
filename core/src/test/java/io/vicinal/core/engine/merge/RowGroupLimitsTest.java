package io.vicinal.core.engine.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.growing.GrowingSegment;
import io.vicinal.core.engine.scan.LiveRows;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.write.RowGatherer;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.core.segment.SegmentFixture;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** Row groups of attributes were once so large that no merge of them could be written. */
class RowGroupLimitsTest {
  private static final CollectionSchema SCHEMA = EngineFixture.schema(IdType.STRING);
  private static final RowGroupLimits LIMITS = new RowGroupLimits(20, 10_000);
  private static final int ROWS = 200;

  /** Sequence numbers, which a batch of writes does not have yet. */
  private static final long SLACK = (long) LIMITS.rows() * Long.BYTES;

  private final BufferAllocator allocator = new RootAllocator();

  /** Fails if a test leaks memory. */
  @AfterEach
  void close() {
    allocator.close();
  }

  @Test
  void allowFewerRowsOfLongVectors() {
    assertThat(limitsOf(4).rows()).isEqualTo(8192);
    assertThat(limitsOf(4096).rows()).isEqualTo(4096);
    assertThat(limitsOf(4).bytes()).isEqualTo(limitsOf(4096).bytes()).isEqualTo(64L << 20);
  }

  @Test
  void endRowGroupsThatAreGatheredFromWrites() {
    Seed.ofRun()
        .run(random -> {
          List<VectorRecord> records = records(random);
          List<Mutation> mutations = new ArrayList<>();
          for (VectorRecord record : records) {
            mutations.add(EngineFixture.upsert(record));
            if (random.nextInt(5) == 0) {
              mutations.add(EngineFixture.delete(record.id()));
            }
          }
          List<RowGroup> rowGroups = gather(mutations);
          assertFilled(rowGroups);
          assertThat(read(rowGroups)).isEqualTo(records);
          rowGroups.forEach(RowGroup::release);
        });
  }

  @Test
  void endRowGroupsThatAreMerged() {
    Seed.ofRun()
        .run(random -> {
          List<VectorRecord> records = records(random);
          Rows rows = SegmentFixture.rows(SCHEMA, records, 7, allocator);
          GrowingSegment segment =
              GrowingSegment.create(
                  1,
                  SchemaVersion.first(SCHEMA),
                  RowGroupLimits.of(SCHEMA),
                  IndexFormats::of,
                  allocator);
          RoaringBitmap deleted = RoaringBitmap.bitmapOf(3, 4, 50, 51, 52, 199);
          List<VectorRecord> live = new ArrayList<>(records);
          deleted.forEach((int row) -> live.remove(records.get(row)));
          Compaction merge = new Compaction(List.of(new SegmentView(segment, rows, deleted)));

          List<RowGroup> rowGroups = new ArrayList<>();
          try (LiveRows merged =
              new LiveRows(merge.sources(), SegmentSchema.of(SCHEMA), LIMITS, allocator)) {
            merged.forEachRemaining(rowGroup -> {
              rowGroup.retain();
              rowGroups.add(rowGroup);
            });
          }
          assertFilled(rowGroups);
          assertThat(read(rowGroups)).isEqualTo(live);
          rowGroups.forEach(RowGroup::release);
          rows.release();
          segment.release();
        });
  }

  @Test
  void endTheMergingOfSmallRowGroups() {
    Seed.ofRun()
        .run(random -> {
          List<VectorRecord> records = records(random);
          GrowingSegment segment =
              GrowingSegment.create(
                  1, SchemaVersion.first(SCHEMA), LIMITS, IndexFormats::of, allocator);
          for (VectorRecord record : records) {
            segment.append(gather(List.of(EngineFixture.upsert(record))));
          }
          List<RowGroup> rowGroups = segment.rows().rowGroups();
          assertThat(rowGroups).hasSizeLessThan(ROWS / 2).allMatch(RowGroupLimitsTest::isWithin);
          assertThat(read(rowGroups)).isEqualTo(records);
          segment.release();
        });
  }

  /** No row group is over its limits, and none is so small that the next row would have fitted. */
  private static void assertFilled(List<RowGroup> rowGroups) {
    assertThat(rowGroups).allMatch(RowGroupLimitsTest::isWithin);
    for (int i = 0; i + 1 < rowGroups.size(); i++) {
      VectorSchemaRoot next = rowGroups.get(i + 1).columns();
      assertThat(
              rowGroups.get(i).rowCount() == LIMITS.rows()
                  || bytes(rowGroups.get(i)) + RowGroupLimits.bytes(next, 0, 1) > LIMITS.bytes())
          .as("row group %d is full", i)
          .isTrue();
    }
  }

  private static boolean isWithin(RowGroup rowGroup) {
    return rowGroup.rowCount() == 1
        || (rowGroup.rowCount() <= LIMITS.rows() && bytes(rowGroup) <= LIMITS.bytes() + SLACK);
  }

  private static long bytes(RowGroup rowGroup) {
    return RowGroupLimits.bytes(rowGroup.columns(), 0, rowGroup.rowCount());
  }

  /** Records with texts of very different lengths, some larger than a row group. */
  private static List<VectorRecord> records(SplittableRandom random) {
    List<VectorRecord> records = new ArrayList<>();
    for (int number = 0; number < ROWS; number++) {
      VectorRecord record = EngineFixture.record(SCHEMA, number, random);
      Map<String, Object> attributes = new LinkedHashMap<>(record.attributes());
      int length = random.nextInt(20) == 0 ? 12_000 : random.nextInt(1500);
      attributes.put("a_string", "x".repeat(length));
      attributes.put("a_tags", List.of("y".repeat(length / 2), "z"));
      records.add(new VectorRecord(record.id(), record.vectors(), attributes));
    }
    return records;
  }

  private List<RowGroup> gather(List<Mutation> mutations) {
    try (VectorSchemaRoot batch = WriteBatches.of(SCHEMA).encode(mutations, allocator);
        RowGatherer rows = new RowGatherer(SegmentSchema.of(SCHEMA), LIMITS, allocator)) {
      rows.addRecords(batch, 1);
      return rows.finish();
    }
  }

  private static List<VectorRecord> read(List<RowGroup> rowGroups) {
    RecordBatches records = RecordBatches.of(SCHEMA, Projection.ALL);
    List<VectorRecord> found = new ArrayList<>();
    for (RowGroup rowGroup : rowGroups) {
      for (int row = 0; row < rowGroup.rowCount(); row++) {
        found.add(records.read(rowGroup.columns(), row));
      }
    }
    return found;
  }

  private static RowGroupLimits limitsOf(int dimension) {
    return RowGroupLimits.of(
        new CollectionSchema(
            IdType.INT64, List.of(VectorField.of("v", dimension, Metric.DOT)), List.of()));
  }
}
