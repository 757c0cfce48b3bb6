package io.vicinal.core.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.TableColumn;
import io.vicinal.api.Variant;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.SegmentSchema;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The segment of the golden files {@code segment/v1-table}: a composite key, a nullable vector
 * field that the first of three rows lacks, and the types of SQL.
 */
class TableSegmentTest {
  private static final long ID = 7;
  private static final List<String> FILES =
      List.of("rows.arrow", "v.hnsw", "keys.idx", "segment.json");
  private static final VectorField VECTOR =
      new VectorField("v", 2, Metric.COSINE, HnswParameters.of(2, 8, 8)).asNullable();
  private static final VectorField IMAGE = VectorField.of("image", 512, Metric.DOT);
  private static final AttributeType AUTHOR =
      new AttributeType.Struct(List.of(new AttributeType.Struct.Field("name", ScalarType.STRING)));
  private static final CollectionSchema SCHEMA =
      CollectionSchema.ofTable(
          List.of(
              new Attribute("doc", AttributeType.Text.limited(8)),
              new Attribute("chunk", LogicalType.INT16),
              VECTOR,
              new Attribute("_seq", LogicalType.INT8),
              new Attribute("price", new AttributeType.Decimal(9, 2)),
              new Attribute("local", LogicalType.TIMESTAMP_NTZ),
              new Attribute("time", LogicalType.TIME),
              new Attribute("uuid", LogicalType.UUID),
              new Attribute("variant", LogicalType.VARIANT),
              new Attribute("authors", AttributeType.Array.of(AUTHOR, true)),
              new Attribute(
                  "counts", new AttributeType.Map(ScalarType.STRING, ScalarType.INT32, true))),
          List.of("doc", "chunk"));
  private static final List<VectorRecord> RECORDS =
      List.of(
          record(
              0,
              Map.of(),
              Map.of(
                  "_seq", (byte) -5,
                  "price", new BigDecimal("9.90"),
                  "local", LocalDateTime.parse("2024-02-29T12:00:00.000001"),
                  "time", LocalTime.parse("23:59:59.999999"),
                  "uuid", "123e4567-e89b-12d3-a456-426614174000",
                  "variant", Variant.of(new byte[] {1, 0, 0}, new byte[] {12, 7}),
                  "authors", Arrays.asList(Map.of("name", "Zoë"), null, Map.of()),
                  "counts", Map.of("a", 1))),
          record(1, Map.of("v", DenseVector.of(0, 2)), Map.of()),
          record(2, Map.of("v", DenseVector.of(-3, 4)), Map.of("authors", List.of())));

  private final FaultyDirectory directory = FaultyDirectory.create();
  private final BufferAllocator allocator = new RootAllocator();

  private static VectorRecord record(
      int rowGroup, Map<String, DenseVector> vectors, Map<String, Object> values) {
    return SCHEMA.withKeyColumns(
        new VectorRecord(SCHEMA.key().id(List.of("a", (short) rowGroup)), vectors, values));
  }

  @AfterEach
  void leavesNoMemory() {
    allocator.close();
  }

  @Test
  void readsTheGoldenFiles() {
    copyGolden();
    open(SCHEMA, segment -> assertHoldsTheRecords(segment, SCHEMA));
  }

  @Test
  void readsTheSameRecordsFromWhatItWrites() {
    write();
    open(SCHEMA, segment -> assertHoldsTheRecords(segment, SCHEMA));
  }

  @Test
  void opensWithoutTheColumnsAndTheGraphThatWereAddedLater() {
    copyGolden();
    CollectionSchema wider =
        SCHEMA.withColumns(List.of(IMAGE.asNullable(), new Attribute("year", ScalarType.INT32)));

    open(
        wider,
        segment -> {
          assertHoldsTheRecords(segment, wider);
          assertThat(segment.index("image").size()).isZero();
          assertThat(segment.rows().rowGroups().get(0).column("image").getBufferSize())
              .isLessThan(IMAGE.dimension());
        });
    assertThat(SegmentSchema.lacksColumns(files(), wider)).isTrue();
    assertThat(SegmentSchema.lacksColumns(files(), SCHEMA)).isFalse();
  }

  @Test
  void aColumnThatCannotHaveBeenAddedIsDamage() {
    copyGolden();
    int end = SCHEMA.columns().size();

    assertDamaged(inserting(end, IMAGE), "image.hnsw");
    assertDamaged(inserting(0, IMAGE.asNullable()), "rows.arrow");
    assertDamaged(inserting(end, new Attribute("year", ScalarType.INT32).notNull()), "rows.arrow");
  }

  @Test
  void vectorsWithoutAGraphAreDamage() {
    copyGolden();
    files().delete("v.hnsw");
    assertDamaged(SCHEMA, "v.hnsw");

    SegmentDescriptor golden = SegmentDescriptor.read(files());
    Map<String, FileChecksum> others = new HashMap<>(golden.files());
    others.remove("v.hnsw");
    new SegmentDescriptor(
            ID,
            golden.uuid(),
            golden.counts(),
            golden.sequences(),
            others,
            Map.of(),
            Optional.empty())
        .write(files());
    assertDamaged(SCHEMA, "v.hnsw for 2 vectors");
  }

  private static void assertHoldsTheRecords(SealedSegment segment, CollectionSchema schema) {
    for (int row = 0; row < RECORDS.size(); row++) {
      assertThat(SegmentFixture.record(schema, segment.rows(), row)).isEqualTo(RECORDS.get(row));
      assertThat(segment.find(RECORDS.get(row).id(), segment.rows())).isEqualTo(row);
    }
    int[] ordinals =
        segment
            .index("v")
            .search(
                new float[] {0, 1},
                3,
                RowOrder.BY_ORDINAL,
                IndexEffort.of(new SearchEffort.Width(8)),
                null,
                0,
                Float.POSITIVE_INFINITY)
            .ordinals();
    assertThat(Arrays.stream(ordinals).map(segment.ordinals("v")::row)).containsExactly(1, 2);
  }

  private static CollectionSchema inserting(int place, TableColumn column) {
    List<TableColumn> columns = new ArrayList<>(SCHEMA.columns());
    columns.add(place, column);
    return CollectionSchema.ofTable(columns, SCHEMA.key().names());
  }

  private void assertDamaged(CollectionSchema schema, String named) {
    assertThatExceptionOfType(DamagedFileException.class)
        .isThrownBy(() -> open(schema, segment -> {}))
        .withMessageContaining(named);
  }

  private FaultyDirectory files() {
    return directory.subdirectory(SegmentDescriptor.directory(ID));
  }

  private void copyGolden() {
    for (String file : FILES) {
      files().writeAtomically(file, ByteBuffer.wrap(GoldenFile.read("segment/v1-table/" + file)));
    }
  }

  private void open(CollectionSchema schema, Consumer<SealedSegment> check) {
    FileChecksum descriptor = FileChecksum.of(files(), SegmentDescriptor.FILE);
    SealedSegment segment =
        SealedSegment.open(directory, ID, descriptor, SchemaHistory.of(schema), allocator);
    try {
      check.accept(segment);
    } finally {
      segment.release();
    }
  }

  private void write() {
    List<Mutation> upserts = RECORDS.stream().<Mutation>map(Mutation.Upsert::new).toList();
    try (VectorSchemaRoot batch = WriteBatches.of(SCHEMA).encode(upserts, allocator);
        RowGroupBuilder builder = RowGroupBuilder.create(SegmentSchema.of(SCHEMA), 3, allocator)) {
      builder.append(batch, 0, 3, 1);
      RowGroup rowGroup = builder.finish();
      Rows rows = Rows.of(List.of(rowGroup));
      rowGroup.release();
      SegmentFixture.write(directory, ID, SCHEMA, rows, row -> true, allocator);
      rows.release();
    }
  }
}
