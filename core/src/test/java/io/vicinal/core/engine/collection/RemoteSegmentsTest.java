package io.vicinal.core.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedCollection;
import io.vicinal.core.EmbeddedDatabase;
import io.vicinal.core.engine.recall.RecallMonitor;
import io.vicinal.core.engine.search.EngineSearch;
import io.vicinal.core.engine.search.FilterCache;
import io.vicinal.core.engine.search.SearchObserver;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.memory.FakeMeter;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.remote.FaultyFiles;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.transaction.TransactionState;
import io.vicinal.testkit.RecordGenerator;
import io.vicinal.testkit.SchemaGenerator;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.roaringbitmap.RoaringBitmap;

/** Reads the same segments from the local disk and as remote files. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RemoteSegmentsTest {
  private static final int DIMENSION = 64;
  private static final int SEGMENT_ROWS = 10_000;
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING,
          List.of(VectorField.of("v", DIMENSION, Metric.COSINE).with(IndexType.IVF).asNullable()),
          List.of(
              new Attribute("text", ScalarType.STRING), new Attribute("year", ScalarType.INT32)));

  private final Path folder;
  private final Path books;

  RemoteSegmentsTest() throws IOException {
    folder = Files.createTempDirectory("remote-segments");
    books = write("books", SCHEMA, 3, SEGMENT_ROWS, RemoteSegmentsTest::book);
  }

  @AfterAll
  void deleteFiles() {
    FileSystemDirectory.open(folder.resolve(".."))
        .deleteSubdirectory(folder.getFileName().toString());
  }

  private static DenseVector vector(int seed) {
    float[] near = EngineFixture.vector(DIMENSION, new SplittableRandom(seed % 200)).toArray();
    float[] noise = EngineFixture.vector(DIMENSION, new SplittableRandom(1000L + seed)).toArray();
    IntStream.range(0, DIMENSION).forEach(i -> near[i] += noise[i] / 2);
    return DenseVector.of(near);
  }

  private static VectorRecord book(int id) {
    return new VectorRecord(
        RecordId.of("book-" + id),
        id % 97 == 0 ? Map.of() : Map.of("v", vector(id)),
        Map.of("text", ("text " + id).repeat(20), "year", id % 50));
  }

  /** Returns the folder of the segments. */
  private Path write(
      String name,
      CollectionSchema schema,
      int segments,
      int rows,
      IntFunction<VectorRecord> records)
      throws IOException {
    Path data = folder.resolve(name);
    try (EmbeddedDatabase database = EmbeddedDatabase.open(data, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection collection = database.createCollection(CollectionSpec.of(name, schema));
      for (int from = 0; from < segments * rows; from += rows) {
        collection.upsert(IntStream.range(from, from + rows).mapToObj(records).toList());
        collection.flush();
      }
    }
    try (Stream<Path> files = Files.walk(data)) {
      Path descriptor =
          files.filter(file -> file.endsWith(SegmentDescriptor.FILE)).findAny().orElseThrow();
      return descriptor.resolve("../..").normalize();
    }
  }

  /** One view of all segments in a folder, of which every seventh row is usually deleted. */
  private static final class Opened implements AutoCloseable {
    final BufferAllocator allocator = new RootAllocator();
    final EngineView view;
    final CollectionReader reader;
    final Queue<Runnable> checks = new ArrayDeque<>();

    final FilterCache.RowSets filters = new FilterCache(8 << 20).open();

    Opened(Path segments, StorageDirectory root, CollectionSchema schema) {
      this(segments, root, schema, true);
    }

    Opened(Path segments, StorageDirectory root, CollectionSchema schema, boolean deletes) {
      List<SegmentView> views = new ArrayList<>();
      for (String name : FileSystemDirectory.openReadOnly(segments).subdirectories()) {
        StorageDirectory own = root.subdirectory(name);
        if (own.exists(SegmentDescriptor.FILE)) {
          FileChecksum checksum = FileChecksum.of(own, SegmentDescriptor.FILE);
          SegmentFiles files =
              SegmentFiles.in(
                  own,
                  Long.parseLong(name.replaceAll("\\D", "")),
                  checksum,
                  SchemaHistory.of(schema));
          SealedSegment segment = SealedSegment.openMapped(files, checksum, allocator);
          schema.vectorFields().forEach(field -> segment.index(field.name()));
          RoaringBitmap deleted = new RoaringBitmap();
          IntStream.range(0, deletes ? segment.rows().count() / 7 : 0)
              .forEach(i -> deleted.add(7 * i));
          views.add(new SegmentView(segment, segment.rows(), deleted));
        }
      }
      SchemaVersion version = SchemaVersion.first(schema);
      view = EngineView.of(LogPosition.START, TransactionState.NONE, version, views, () -> {});
      views.forEach(each -> each.segment().release());
      reader =
          new CollectionReader(
              version,
              view::shared,
              snapshot -> view.shared(),
              SearchObserver.of(
                  new RecallMonitor(
                      checks::add, this::openSearcher, () -> {}, InstantSource.system())),
              filters,
              MemoryBudget.shared(),
              each -> 0);
    }

    private EngineSearch openSearcher(SchemaVersion version) {
      return reader.as(version).openSearcher();
    }

    static Opened local(Path segments, CollectionSchema schema) {
      return new Opened(segments, FileSystemDirectory.openReadOnly(segments), schema);
    }

    List<Neighbor> search(SearchRequest request) {
      return reader.search(request).neighbors();
    }

    List<VectorRecord> scan(ScanRequest request) {
      List<VectorRecord> records = new ArrayList<>();
      try (RecordCursor cursor = reader.scan(request)) {
        cursor.forEachRemaining(records::add);
      }
      return records;
    }

    @Override
    public void close() {
      view.close();
      allocator.close();
    }
  }

  private RangeCache cache(long bytes) {
    return RangeCache.open(folder.resolve("cache"), bytes);
  }

  private Opened remote(RangeCache cache, RemoteFiles files) {
    return new Opened(books, cache.directory(files), SCHEMA);
  }

  private static SearchRequest nearest(int seed) {
    return SearchRequest.nearest("v", vector(100_000 + seed), 10).returning(Projection.of("text"));
  }

  @Test
  void everyKindOfSearchFindsWhatAnExactOneDoesThroughTheSmallestCache() {
    try (RangeCache cache = cache(RangeCache.LEAST_BYTES);
        Opened remote = remote(cache, RemoteFiles.of(books));
        Opened local = Opened.local(books, SCHEMA)) {
      SearchRequest wide = nearest(1).withEf(1000).returning(Projection.ALL);
      for (SearchRequest request :
          List.of(
              wide,
              wide.explain(),
              wide.returning(Projection.ID_ONLY),
              wide.offset(2),
              wide.within(0.15f),
              wide.groupBy("year", 2),
              wide.mmr(0.5, 20),
              wide.in(SearchMode.EXACT),
              wide.where(FilterParser.parse("year < 2")),
              wide.where(FilterParser.parse("year >= 20")),
              wide.where(FilterParser.parse("id IN ('book-8', 'book-20001')")))) {
        assertThat(remote.search(request))
            .as("%s", request)
            .isNotEmpty()
            .isEqualTo(local.search(request.in(SearchMode.EXACT)));
      }
    }
  }

  @Test
  void aColdSearchOfThreeSegmentsMostlyTakesFourRoundsAndSixteenShareTheirs() {
    List<Long> single =
        IntStream.range(0, 5).mapToObj(seed -> coldRounds(seed, 1)).sorted().toList();

    assertThat(single.get(2)).isBetween(1L, 4L);
    assertThat(coldRounds(0, 16)).isLessThan(16);
  }

  @Test
  @Tag("slow") // It opens ten cold caches; the test above bounds the rounds of a cold search.
  void theLeastEfFindsClusteredNeighborsWithoutFetchingMostLists() {
    long found = 0;
    long bytes = 0;
    try (Opened local = new Opened(books, FileSystemDirectory.openReadOnly(books), SCHEMA, false)) {
      for (int seed = 0; seed < 10; seed++) {
        SearchRequest request = nearest(seed).returning(Projection.ID_ONLY);
        List<Neighbor> truth = local.search(request.in(SearchMode.EXACT));
        try (RangeCache cache = cache(64 << 20);
            Opened remote =
                new Opened(books, cache.directory(RemoteFiles.of(books)), SCHEMA, false)) {
          long before = cache.statistics().fetchedBytes();
          found += remote.search(request.withEf(10)).stream().filter(truth::contains).count();
          bytes += cache.statistics().fetchedBytes() - before;
        }
      }
    }
    assertThat(found).isGreaterThan(95);
    // A choice among six times as many lists fetches 1.3 MB.
    assertThat(bytes / 10).isLessThan(1_100_000);
  }

  @Test
  // aColdSearchOfThreeSegmentsMostlyTakesFourRoundsAndSixteenShareTheirs also counts the rounds of
  // requests.
  @Tag("slow")
  void opensLargeCentroidsAndCellsInOneMoreRound() throws IOException {
    int dimension = 2048;
    CollectionSchema schema =
        new CollectionSchema(
            IdType.STRING,
            List.of(VectorField.of("v", dimension, Metric.COSINE).with(IndexType.IVF)),
            List.of());
    SplittableRandom random = new SplittableRandom(1);
    Path wide =
        write(
            "long_vectors",
            schema,
            1,
            6000,
            id ->
                new VectorRecord(
                    RecordId.of("book-" + id),
                    Map.of("v", EngineFixture.vector(dimension, random)),
                    Map.of()));
    try (RangeCache cache = cache(64 << 20);
        Opened remote = new Opened(wide, cache.directory(RemoteFiles.of(wide)), schema)) {
      assertThat(remote.view.liveRows()).isPositive();
      assertThat(cache.statistics().rounds()).isLessThanOrEqualTo(3);
    }
  }

  @Test
  void aScanOfMoreCodesThanCanBeAnnouncedStillFetchesThemTogether() {
    try (RangeCache cache = cache(RangeCache.LEAST_BYTES);
        Opened remote = remote(cache, RemoteFiles.of(books))) {
      long rounds = cache.statistics().rounds();

      assertThat(remote.search(nearest(0).withEf(100))).hasSize(10);

      assertThat(cache.statistics().rounds() - rounds).isLessThan(25);
    }
  }

  @Test
  void thousandsOfTiedMatchesAreFetchedTogetherAndChargedByTheirNumber() throws IOException {
    Path tied =
        write(
            "tied",
            SCHEMA,
            1,
            SEGMENT_ROWS,
            id ->
                new VectorRecord(
                    RecordId.of("book-" + id),
                    Map.of("v", vector(id % 4 == 0 ? 0 : id)),
                    Map.of("year", id % 4)));
    SearchRequest request =
        nearest(0).returning(Projection.ID_ONLY).where(FilterParser.parse("year = 0"));
    try (RangeCache cache = cache(RangeCache.LEAST_BYTES);
        Opened remote = new Opened(tied, cache.directory(RemoteFiles.of(tied)), SCHEMA);
        Opened local = Opened.local(tied, SCHEMA)) {
      FakeMeter meter = new FakeMeter();
      long rounds = cache.statistics().rounds();

      SearchResult found = meter.call(() -> remote.reader.search(request));

      assertThat(found.neighbors()).isEqualTo(local.search(request.in(SearchMode.EXACT)));
      assertThat(found.statistics().plan()).contains("LIST_SCAN");
      assertThat(cache.statistics().rounds() - rounds).isLessThan(100);
      assertThat(meter.peak()).isLessThan(500_000);
    }
  }

  @Test
  void aSearchForThousandsOfHitsFetchesTheirVectorsTogether() {
    try (RangeCache cache = cache(RangeCache.LEAST_BYTES);
        Opened remote = remote(cache, RemoteFiles.of(books))) {
      long rounds = cache.statistics().rounds();

      assertThat(remote.search(nearest(1).offset(2000))).hasSize(10);

      assertThat(cache.statistics().rounds() - rounds).isLessThan(500);
    }
  }

  @Test
  void hitsUnderNewNamesAreFetchedTogether() {
    SchemaVersion renamed =
        SchemaVersion.first(SCHEMA)
            .after(
                List.of(
                    new SchemaChange.Rename("text", "body"), new SchemaChange.Rename("id", "key")));
    try (RangeCache cache = cache(64 << 20);
        Opened remote = remote(cache, RemoteFiles.of(books));
        Opened local = Opened.local(books, SCHEMA)) {
      SearchRequest request = nearest(0).returning(Projection.of("body"));
      long rounds = cache.statistics().rounds();

      assertThat(remote.reader.as(renamed).search(request).neighbors())
          .isEqualTo(local.reader.as(renamed).search(request).neighbors());

      assertThat(cache.statistics().rounds() - rounds).isLessThanOrEqualTo(5);
    }
  }

  private long coldRounds(int first, int queries) {
    try (RangeCache cache = cache(64 << 20);
        Opened remote = remote(cache, RemoteFiles.of(books));
        Opened local = Opened.local(books, SCHEMA)) {
      List<SearchRequest> requests =
          IntStream.range(first, first + queries).mapToObj(RemoteSegmentsTest::nearest).toList();
      long before = cache.statistics().rounds();

      assertThat(remote.reader.searchAll(requests))
          .extracting(SearchResult::neighbors)
          .isEqualTo(requests.stream().map(local::search).toList());
      return cache.statistics().rounds() - before;
    }
  }

  @Test
  void aRecallTargetIsCheckedWithoutFetchingAllVectors() {
    try (RangeCache cache = cache(64 << 20);
        Opened remote = remote(cache, RemoteFiles.of(books))) {
      // All near one centre, so that their candidates are a small part of the vectors.
      for (int i = 0; remote.checks.isEmpty(); i++) {
        remote.search(nearest(200 * i).withRecallTarget(0.9).returning(Projection.ID_ONLY));
      }
      RangeCache.Statistics before = cache.statistics();

      remote.checks.remove().run();

      assertThat(cache.statistics().hitBytes()).isGreaterThan(before.hitBytes());
      assertThat(cache.statistics().fetchedBytes() - before.fetchedBytes())
          .isLessThan(3L * SEGMENT_ROWS * DIMENSION * Float.BYTES / 2);
    }
  }

  @Test
  void aRecurringFilterKeepsCodesAndFindsWhatItFoundAtFirst() {
    try (RangeCache cache = cache(64 << 20);
        Opened remote = remote(cache, RemoteFiles.of(books));
        Opened local = Opened.local(books, SCHEMA)) {
      for (Opened opened : List.of(local, remote)) {
        for (String sql : List.of("year = 3", "year < 20")) {
          SearchRequest request = nearest(3).where(FilterParser.parse(sql));
          List<Neighbor> first = opened.search(request);
          long ofRows = opened.filters.bytes();

          assertThat(opened.search(request)).isEqualTo(first).hasSize(10);
          assertThat(opened.filters.bytes()).isGreaterThan(ofRows);
          assertThat(opened.search(request)).isEqualTo(first);
        }
      }
    }
  }

  @Test
  void anExplainedSearchDoesTheSameWork() {
    try (RangeCache cache = cache(64 << 20);
        Opened remote = remote(cache, RemoteFiles.of(books))) {
      SearchResult plain = remote.reader.search(nearest(5).withEf(10));
      SearchResult explained = remote.reader.search(nearest(5).withEf(10).explain());

      assertThat(explained.neighbors()).isEqualTo(plain.neighbors());
      assertThat(explained.statistics().distanceComputations())
          .isEqualTo(plain.statistics().distanceComputations());
    }
  }

  @Test
  void aScanFetchesOnlyItsColumns() {
    try (RangeCache cache = cache(64 << 20);
        Opened remote = remote(cache, RemoteFiles.of(books));
        Opened local = Opened.local(books, SCHEMA)) {
      ScanRequest years = ScanRequest.ALL.returning(Projection.of("year"));
      long before = cache.statistics().fetchedBytes();

      assertThat(remote.scan(years)).isEqualTo(local.scan(years));
      assertThat(cache.statistics().fetchedBytes() - before)
          .isLessThan(remote.reader.statistics().bytes() / 10);
    }
  }

  @Test
  @Tag("slow") // The next test spoils answers too, and RangeCacheTest has requests fail.
  void aStoreThatFailsOrSpoilsAnswersGivesAnErrorOrTheRightNeighborsAndRecovers() {
    FaultyFiles store = new FaultyFiles(books);
    try (RangeCache cache = cache(RangeCache.LEAST_BYTES);
        Opened remote = remote(cache, store);
        Opened local = Opened.local(books, SCHEMA)) {
      List<SearchRequest> requests =
          IntStream.range(0, 60)
              .mapToObj(i -> nearest(i).withEf(1000).where(FilterParser.parse("year <= " + i)))
              .toList();
      AtomicInteger reads = new AtomicInteger();
      store.afterEachRead((path, bytes) -> {
        int number = reads.incrementAndGet();
        if (number % 40 == 1) {
          throw new VicinalException(ErrorCode.UNAVAILABLE, "status 503");
        } else if (number % 40 == 21) {
          Arrays.fill(bytes, (byte) 1);
        }
      });
      Set<ErrorCode> errors = new HashSet<>();
      for (SearchRequest request : requests) {
        try {
          assertThat(remote.search(request)).isEqualTo(local.search(request));
        } catch (VicinalException e) {
          errors.add(e.code());
        }
      }
      assertThat(errors).isNotEmpty().isSubsetOf(ErrorCode.UNAVAILABLE, ErrorCode.DAMAGED_FILE);

      store.afterEachRead((path, bytes) -> {});
      await()
          .pollInSameThread()
          .ignoreExceptionsInstanceOf(VicinalException.class)
          .untilAsserted(() ->
              requests.forEach(
                  request -> assertThat(remote.search(request)).isEqualTo(local.search(request))));
    }
  }

  @Test
  void pagesThatWereCachedBeforeARepairFailNoSearchAfterIt() {
    FaultyFiles store = new FaultyFiles(books);
    try (RangeCache cache = cache(64 << 20);
        Opened remote = remote(cache, store);
        Opened local = Opened.local(books, SCHEMA)) {
      List<SearchRequest> requests =
          IntStream.range(0, 8).mapToObj(RemoteSegmentsTest::nearest).toList();
      remote.search(nearest(99));
      store.afterEachRead((path, bytes) -> {
        if (path.endsWith("rows.arrow")) {
          Arrays.fill(bytes, (byte) 1);
        }
      });
      assertThatThrownBy(() -> remote.reader.searchAll(requests)).hasMessageContaining("CRC32C");
      store.afterEachRead((path, bytes) -> {});

      for (SearchRequest request : requests) {
        assertThat(remote.search(request)).isEqualTo(local.search(request));
      }
    }
  }

  @Test
  void readsColumnsOfEveryType() throws IOException {
    CollectionSchema schema = SchemaGenerator.everyColumn();
    SplittableRandom random = Seed.ofRun().random();
    Path wide =
        write(
            "wide",
            schema,
            1,
            1500,
            id -> RecordGenerator.any(schema, RecordGenerator.id(schema, id), random));
    try (RangeCache cache = cache(64 << 20);
        Opened remote = new Opened(wide, cache.directory(RemoteFiles.of(wide)), schema);
        Opened local = Opened.local(wide, schema)) {
      ScanRequest all = ScanRequest.ALL.returning(Projection.ALL);
      List<VectorRecord> records = local.scan(all);
      Map.Entry<String, DenseVector> query =
          records.get(500).vectors().entrySet().iterator().next();
      SearchRequest request =
          SearchRequest.nearest(query.getKey(), query.getValue(), 20).returning(Projection.ALL);

      assertThat(remote.search(request)).isEqualTo(local.search(request));
      assertThat(remote.reader.get(List.of(records.get(9).id()), Projection.ALL))
          .containsExactly(records.get(9));
      assertThat(remote.scan(all)).isEqualTo(records);
    }
  }
}
