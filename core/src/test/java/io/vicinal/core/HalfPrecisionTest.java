package io.vicinal.core;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Precision;
import io.vicinal.api.Projection;
import io.vicinal.api.Quantization;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentFixture;
import io.vicinal.testkit.ExactDatabase;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.VectorGenerator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Collections whose vectors are stored as float16. */
class HalfPrecisionTest {
  private static final int DIMENSION = 64;
  private static final int ROWS = 2400;
  private static final VectorField FIELD =
      new VectorField("v", DIMENSION, Metric.COSINE, HnswParameters.of(4, 16, 64))
          .with(Quantization.of(Quantization.Scheme.NONE))
          .with(Storage.MAPPED)
          .with(Precision.FLOAT16);

  private final Path folder;

  HalfPrecisionTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static CollectionSpec spec(VectorField field) {
    return CollectionSpec.of(
        "books",
        new CollectionSchema(
            IdType.INT64, List.of(field), List.of(new Attribute("n", ScalarType.INT32))));
  }

  private static DenseVector vector(int id) {
    return VectorGenerator.uniform(DIMENSION, new SplittableRandom(id));
  }

  private static List<VectorRecord> books(VectorField field, int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(id ->
            new VectorRecord(
                RecordId.of(id),
                field.nullable() && id % 7 == 0 ? Map.of() : Map.of("v", vector(id)),
                Map.of("n", id)))
        .toList();
  }

  @ParameterizedTest
  @CsvSource("HNSW, true")
  @FullRunSource("IVF, false")
  void everyReadSeesTheRoundedVectorsWhereverTheyAre(IndexType index, boolean nullable)
      throws IOException {
    followVectors((nullable ? FIELD.asNullable() : FIELD).with(index), DatabaseOptions.DEFAULT);
  }

  @Tag("slow") // The model of the encrypted contract has such fields, in smaller segments.
  @ParameterizedTest
  @CsvSource({"HNSW, false", "IVF, true"})
  void soDoReadsOfEncryptedRowsThatStayOnDisk(IndexType index, boolean nullable)
      throws IOException {
    followVectors(
        (nullable ? FIELD.asNullable() : FIELD).with(index),
        ScarceMemory.forDecryptedRows(DatabaseOptions.DEFAULT.withEncryption(TestKeys.under(1))));
  }

  /** The exact database rounds by arithmetic of its own. */
  private void followVectors(VectorField field, DatabaseOptions options) throws IOException {
    ExactDatabase exact = new ExactDatabase();
    VectorCollection expected = exact.createCollection(spec(field));
    expected.upsert(books(field, 0, ROWS));
    List<Neighbor> nearest;
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
      EmbeddedCollection books = database.createCollection(spec(field));
      books.upsert(books(field, 0, ROWS));
      nearest = books.search(search().in(SearchMode.EXACT)).neighbors();
      assertThat(nearest.get(0).record())
          .isIn(expected.get(List.of(RecordId.of(5)), Projection.ALL))
          .isNotIn(books(field, 5, 6));
      assertReads(books, expected, nearest);
      books.flush();
      assertReads(books, expected, nearest);
      books.upsert(books(field, 0, 100));
    }
    try (Stream<Path> files = Files.walk(folder)) {
      Path rows =
          files.filter(file -> file.endsWith("segment-1/rows.arrow")).findAny().orElseThrow();
      assertThat(Files.size(rows)).isLessThan(ROWS * DIMENSION * 3L);
    }
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
      EmbeddedCollection books = database.collection("books");
      assertReads(books, expected, nearest);
      RecordPatch patch = RecordPatch.setting(Map.of("n", -1));
      books.write(List.of(patch.forRecord(RecordId.of(2000))));
      expected.write(List.of(patch.forRecord(RecordId.of(2000))));
      // Segments of the first schema are read through a mapping.
      for (String[] names : new String[][] {{"v", "w"}, {"w", "v"}}) {
        List<SchemaChange> changes =
            List.of(
                new SchemaChange.Rename(names[0], names[1]),
                new SchemaChange.MakeNullable(List.of(names[1])));
        books = database.updateSchema("books", present -> changes);
        expected = exact.updateSchema("books", changes);
        assertRecords(books, expected);
      }
      books.upsert(books(field, 0, ROWS / 2));
      books.flush();
      books.compact();
      assertThat(books.statistics().deletedRows()).as("after a merge").isZero();
      assertReads(books, expected, nearest);
    }
  }

  private static SearchRequest search() {
    return SearchRequest.nearest("v", vector(5), 3).withEf(ROWS).returning(Projection.ALL);
  }

  private static void assertReads(
      EmbeddedCollection books, VectorCollection expected, List<Neighbor> nearest) {
    assertRecords(books, expected);
    assertThat(books.search(search()).neighbors()).isEqualTo(nearest);
    assertThat(books.search(search().in(SearchMode.EXACT)).neighbors()).isEqualTo(nearest);
  }

  private static void assertRecords(EmbeddedCollection books, VectorCollection expected) {
    List<RecordId> ids = IntStream.range(0, ROWS).mapToObj(RecordId::of).toList();
    List<VectorRecord> all = expected.get(ids, Projection.ALL);
    assertThat(books.get(ids.subList(1950, 2050), Projection.ALL))
        .isEqualTo(all.subList(1950, 2050));
    RecordBatches batches = RecordBatches.of(books.schema(), Projection.ALL);
    List<VectorRecord> scanned = new ArrayList<>();
    try (BatchScan scan = books.scanBatches(ScanRequest.ALL)) {
      while (scan.loadNext()) {
        for (int row = 0; row < scan.root().getRowCount(); row++) {
          scanned.add(batches.read(scan.root(), row));
        }
      }
    }
    scanned.sort(Comparator.comparing(VectorRecord::id));
    assertThat(scanned).isEqualTo(all);
  }

  @Test
  void readsTheGoldenSegment() {
    FaultyDirectory parent = FaultyDirectory.create();
    FaultyDirectory files = parent.subdirectory("segment-1");
    for (String file : List.of("rows.arrow", "v.hnsw", "keys.idx", "segment.json")) {
      files.writeAtomically(file, ByteBuffer.wrap(GoldenFile.read("segment/v1-float16/" + file)));
    }
    CollectionSchema schema =
        spec(VectorField.of("v", 2, Metric.DOT).with(Precision.FLOAT16)).schema();
    try (BufferAllocator allocator = new RootAllocator()) {
      SealedSegment segment =
          SealedSegment.open(
              parent,
              1,
              FileChecksum.of(files, "segment.json"),
              SchemaHistory.of(schema),
              allocator);
      try {
        assertThat(
                IntStream.range(0, 2)
                    .mapToObj(row -> SegmentFixture.record(schema, segment.rows(), row)))
            .containsExactly(
                VectorRecord.of(RecordId.of(1), "v", DenseVector.of(0x1.998p-4f, -65_504)),
                VectorRecord.of(RecordId.of(2), "v", DenseVector.of(0x1p-24f, 2048)));
      } finally {
        segment.release();
      }
    }
  }

  @Test
  void takesAnUploadedSegmentOnlyInItsOwnPrecision() {
    CollectionSpec half = spec(FIELD);
    CollectionSpec single = spec(FIELD.with(Precision.FLOAT32));

    assertThat(upload(half, half).rowsByShard()).containsOnlyKeys(0);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> upload(single, half),
        "'v' has float32 vectors",
        "write-mode 'direct'");
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> upload(half, single), "rows.arrow", "HALF");
  }

  private SegmentUpload.Verified upload(CollectionSpec built, CollectionSpec target) {
    try (BufferAllocator allocator = new RootAllocator();
        SegmentBuilder builder = new SegmentBuilder(built, allocator);
        SegmentUpload upload = SegmentUpload.begin(FaultyDirectory.create())) {
      builder.add(books(FIELD, 0, 20));
      StorageDirectory files = FileSystemDirectory.open(builder.seal(folder, Runnable::run, 1));
      for (String name : files.list()) {
        try (ReadableFile file = files.open(name)) {
          ByteBuffer bytes = ByteBuffer.allocate((int) file.length());
          file.read(0, bytes);
          upload.append(name, bytes.flip());
        }
      }
      return upload.verify(target, 1, allocator);
    }
  }
}
