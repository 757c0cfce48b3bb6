package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.Quantization;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.Seed;
import io.vicinal.testkit.VectorGenerator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records without a vector change nothing for those with one, and take little room. */
class NullableVectorsTest {
  private static final int DIMENSION = 16;
  private static final int WIDE = 4096;

  private final FaultyDirectory disk = FaultyDirectory.create();
  private EmbeddedDatabase database = open();

  private EmbeddedDatabase open() {
    return EmbeddedDatabase.open(
        disk, DatabaseOptions.DEFAULT.withBuildThreads(1), DatabaseThreads.none());
  }

  @AfterEach
  void filesAreSound() {
    database.close();
    SoundFiles.check(disk, "after the test");
  }

  @ParameterizedTest
  @Tag("slow") // The next test and EmbeddedModelIT also search among rows without a vector.
  @CsvSource("MAPPED")
  @FullRunSource({"MEMORY", "AUTO"})
  void searchesDoWhatTheyDoInACollectionOfTheVectorsAlone(Storage storage) {
    Seed.ofRun().run(random -> compareThroughTheLifeOfASegment(storage, random));
  }

  /** The filter cache has the matches from the second search on, and their lists after that. */
  @ParameterizedTest
  @CsvSource("MAPPED")
  @FullRunSource({"MEMORY", "AUTO"})
  void aRecurringFilterFindsWhatItFoundFirst(Storage storage) {
    Seed.ofRun().run(random -> repeatAFilter(storage, random));
  }

  private void repeatAFilter(Storage storage, SplittableRandom random) {
    VectorField field =
        new VectorField("v", DIMENSION, Metric.COSINE, HnswParameters.of(16, 32, 16))
            .with(Quantization.of(Quantization.Scheme.NONE))
            .with(storage);
    EmbeddedCollection mixed = create("mixed", field.asNullable());
    mixed.upsert(
        IntStream.range(0, 10_000)
            .mapToObj(id -> record(id, DIMENSION, random.nextInt(10) > 0, random))
            .toList());
    mixed.flush();
    mixed.delete(IntStream.range(0, 900).mapToObj(i -> RecordId.of(11L * i)).toList());
    SearchRequest request =
        SearchRequest.nearest("v", VectorGenerator.uniform(DIMENSION, random), 5)
            .where(FilterParser.parse("n < 20"))
            .withEf(8);

    SearchResult first = mixed.search(request);

    assertThat(first.statistics().plan()).contains("TWO_HOP_WALK");
    assertThat(first.neighbors())
        .hasSize(5)
        .noneMatch(hit -> mixed.get(List.of(hit.record().id()), Projection.ALL).isEmpty());
    assertThat(List.of(mixed.search(request), mixed.search(request))).containsOnly(first);
  }

  private void compareThroughTheLifeOfASegment(Storage storage, SplittableRandom random) {
    VectorField field =
        new VectorField("v", DIMENSION, Metric.COSINE, HnswParameters.of(8, 24, 16))
            .with(Quantization.of(Quantization.Scheme.SQ8))
            .with(storage);
    List<VectorRecord> records =
        IntStream.range(0, 8000)
            .mapToObj(id -> record(id, DIMENSION, random.nextInt(5) < 2, random))
            .toList();
    create("mixed", field.asNullable()).upsert(records);
    create("dense", field).upsert(records.stream().filter(r -> !r.vectors().isEmpty()).toList());
    List<String> both = List.of("mixed", "dense");
    assertSameSearches("growing", random);

    both.forEach(name -> database.collection(name).flush());
    assertSameSearches("sealed", random);

    List<RecordId> third = IntStream.range(0, 2600).mapToObj(i -> RecordId.of(3L * i)).toList();
    both.forEach(name -> database.collection(name).delete(third));
    assertSameSearches("with deletes", random);

    both.forEach(name -> database.collection(name).flush());
    both.forEach(name -> database.collection(name).compact());
    assertThat(database.collection("mixed").statistics().deletedRows()).isZero();
    assertSameSearches("merged", random);

    database.close();
    database = open();
    assertSameSearches("reopened", random);
  }

  private void assertSameSearches(String stage, SplittableRandom random) {
    EmbeddedCollection mixed = database.collection("mixed");
    EmbeddedCollection dense = database.collection("dense");
    List<DenseVector> queries =
        IntStream.range(0, 8).mapToObj(i -> VectorGenerator.uniform(DIMENSION, random)).toList();
    SearchRequest plain = SearchRequest.nearest("v", queries.get(0), 5).returning(Projection.ALL);
    for (SearchRequest request :
        List.of(
            plain,
            plain.in(SearchMode.EXACT),
            plain.where(FilterParser.parse("n < 80")),
            plain.where(FilterParser.parse("n = 7")),
            plain.groupBy("n", 2),
            plain.mmr(0.5, 20))) {
      assertSame(mixed.search(request), dense.search(request), stage + ": " + request);
      List<SearchResult> found = mixed.searchEach(request, queries);
      List<SearchResult> expected = dense.searchEach(request, queries);
      for (int i = 0; i < queries.size(); i++) {
        assertSame(found.get(i), expected.get(i), stage + ", query " + i + ": " + request);
      }
    }
    // Where an index is after a merge or a start depends on the size of its segment's files.
    assertThat(mixed.statistics().fields().get("v"))
        .as(stage)
        .usingRecursiveComparison()
        .ignoringFields(
            stage.equals("merged") || stage.equals("reopened")
                ? new String[] {"memory"}
                : new String[0])
        .isEqualTo(dense.statistics().fields().get("v"));
  }

  private static void assertSame(SearchResult found, SearchResult expected, String where) {
    assertThat(found.neighbors()).as(where).isNotEmpty().isEqualTo(expected.neighbors());
    assertThat(found.statistics().distanceComputations())
        .as(where)
        .isEqualTo(expected.statistics().distanceComputations());
  }

  @Test
  void recordsWithoutAVectorTakeNoRoomForOne() {
    EmbeddedCollection table = create("t", VectorField.of("v", WIDE, Metric.COSINE).asNullable());
    SplittableRandom random = new SplittableRandom(1);
    List<VectorRecord> records =
        IntStream.range(0, 1500).mapToObj(id -> record(id, WIDE, false, random)).toList();
    table.upsert(records);
    table.flush();

    SearchRequest any = SearchRequest.nearest("v", VectorGenerator.uniform(WIDE, random), 5);
    assertThat(table.search(any).neighbors()).isEmpty();
    assertThat(table.search(any).statistics().plan()).contains("no row has a vector");
    assertThat(table.engine().reader().contents().segments())
        .isNotEmpty()
        .allMatch(segment -> segment.bytes() < 100L * records.size());
    assertThat(scanInBatches(table)).isEqualTo(records);
  }

  @Test
  void scansReturnFixedSizeListsInBatchesOfBoundedSize() {
    EmbeddedCollection table = create("t", VectorField.of("v", WIDE, Metric.COSINE).asNullable());
    SplittableRandom random = new SplittableRandom(1);
    List<VectorRecord> records =
        IntStream.range(0, 1500).mapToObj(id -> record(id, WIDE, id % 100 == 7, random)).toList();
    table.upsert(records);

    assertThat(scanInBatches(table)).isEqualTo(records);
    table.flush();
    assertThat(scanInBatches(table)).isEqualTo(records);
  }

  @Test
  void aFilterFindsTheRecordsThatLackTheVector() {
    EmbeddedCollection table = create("t", VectorField.of("v", 2, Metric.COSINE).asNullable());
    SplittableRandom random = new SplittableRandom(1);
    table.upsert(List.of(record(1, 2, true, random), record(2, 2, false, random)));
    table.flush();
    table.upsert(List.of(record(3, 2, false, random), record(4, 2, true, random)));

    assertThat(idsWhere(table, "v IS NULL")).containsExactlyInAnyOrder("2", "3");
    assertThat(idsWhere(table, "v IS NOT NULL")).containsExactlyInAnyOrder("1", "4");
  }

  private static List<String> idsWhere(EmbeddedCollection table, String filter) {
    List<String> ids = new ArrayList<>();
    try (RecordCursor found = table.scan(ScanRequest.ALL.where(FilterParser.parse(filter)))) {
      found.forEachRemaining(record -> ids.add(record.id().toString()));
    }
    return ids;
  }

  private static List<VectorRecord> scanInBatches(EmbeddedCollection table) {
    RecordBatches batches = RecordBatches.of(table.schema(), Projection.ALL);
    List<VectorRecord> records = new ArrayList<>();
    try (BatchScan scan = table.scanBatches(ScanRequest.ALL)) {
      while (scan.loadNext()) {
        assertThat(scan.root().getVector("v") instanceof FixedSizeListVector).isTrue();
        assertThat(scan.root().getRowCount()).isLessThanOrEqualTo(1024);
        for (int row = 0; row < scan.root().getRowCount(); row++) {
          records.add(batches.read(scan.root(), row));
        }
      }
    }
    return records;
  }

  private EmbeddedCollection create(String name, VectorField field) {
    List<Attribute> attributes = List.of(new Attribute("n", ScalarType.INT32));
    return database.createCollection(
        CollectionSpec.of(name, new CollectionSchema(IdType.INT64, List.of(field), attributes)));
  }

  private static VectorRecord record(
      int id, int dimension, boolean embedded, SplittableRandom random) {
    return new VectorRecord(
        RecordId.of(id),
        embedded ? Map.of("v", VectorGenerator.uniform(dimension, random)) : Map.of(),
        Map.of("n", random.nextInt(100)));
  }
}
