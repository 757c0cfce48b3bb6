package io.vicinal.server.lake;

import static io.vicinal.server.lake.TestDirectory.books;
import static io.vicinal.server.lake.TestDirectory.vector;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.Attachment;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Examples;
import io.vicinal.api.Existing;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Highlight;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SegmentStatistics;
import io.vicinal.api.SortField;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.cluster.upgrade.MembersFile;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.engine.collection.DirectoryVersion;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.ExactDatabase;
import io.vicinal.testkit.Pages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node that attaches directories of its file system, and polls them only once a day. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AttachmentTest {
  private static final ReadOptions LATEST = ReadOptions.of(ReadLevel.LINEARIZABLE);
  private static final CollectionSchema BOOKS = books(IndexType.IVF);
  private static final SearchRequest NEAR = SearchRequest.nearest("v", vector(-1), 10).withEf(2000);

  private final Path folder;
  private final Path lake;
  private final TestNode node;
  private final RemoteDatabase client;

  AttachmentTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.lake = Files.createDirectory(folder.resolve("the lake"));
    this.node =
        start("node", "lake.poll-interval=24h", "audit.directory=" + folder.resolve("audit"));
    this.client = node.connect();
  }

  @AfterAll
  void stop() {
    client.close();
    node.close();
  }

  private TestNode start(String name, String... more) {
    Stream<String> locations = Stream.of("lake.locations=file:" + lake);
    return TestNode.start(
        folder.resolve(name), Stream.concat(locations, Stream.of(more)).toArray(String[]::new));
  }

  private TestDirectory directory(String name) {
    return new TestDirectory(lake.resolve(name), BOOKS);
  }

  private static List<VectorRecord> records(SearchResult result) {
    return result.neighbors().stream().map(Neighbor::record).toList();
  }

  private static List<VectorRecord> scan(VectorCollection collection, ScanRequest request) {
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(request)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }

  private static double metric(TestNode of, String name) {
    String line =
        of.get("/metrics")
            .body()
            .lines()
            .filter(each -> each.startsWith(name + " "))
            .findAny()
            .orElseThrow();
    return Double.parseDouble(line.substring(name.length()));
  }

  @Test
  void onlyADirectoryWithCellsMovesAStandaloneNodeToVersion17() throws IOException {
    start("upgraded").close();
    Path data = folder.resolve("upgraded");
    Files.delete(data.resolve(MembersFile.FILE));
    MembersFile.create(FileSystemDirectory.open(data), 16);

    try (TestNode upgraded = start("upgraded");
        RemoteDatabase database = upgraded.connect()) {
      database.createCollection(CollectionSpec.of("own", BOOKS));
      TestDirectory empty = new TestDirectory(lake.resolve("gated_empty"), books(IndexType.AUTO));
      empty.publishWith(IndexRevision.CELLS);
      database.attachCollection("empty", empty.location());
      for (IndexType index : List.of(IndexType.HNSW, IndexType.IVF)) {
        TestDirectory directory = new TestDirectory(lake.resolve("gated_" + index), books(index));
        directory.publish(directory.segment(books(0, 10)));

        database.attachCollection(index.name(), directory.location());

        assertThat(database.collection("own").usesIvfCells()).isEqualTo(index == IndexType.IVF);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "IVF, CELLS, true",
    "IVF, INITIAL, false",
    "HNSW, CELLS, false",
    "AUTO, CELLS, false"
  })
  void anEmptyDirectoryNeedsCellsOnlyIfItsNextSegmentIsSureToHaveThem(
      IndexType index, IndexRevision revision, boolean needsCells, @TempDir Path root) {
    new TestDirectory(root, books(index)).publishWith(revision);

    assertThat(DirectoryVersion.needsCells(FileSystemDirectory.openReadOnly(root)))
        .isEqualTo(needsCells);
  }

  @ParameterizedTest
  @CsvSource({"AUTO, CELLS, true", "AUTO, INITIAL, false", "HNSW, CELLS, false"})
  void aClusterWithOlderNodesRefusesAnEmptyDirectoryWhoseFirstWriteMayHaveCells(
      IndexType index, IndexRevision revision, boolean isRefused, @TempDir Path root) {
    new TestDirectory(root, books(index)).publishWith(revision);
    Runnable attach =
        () ->
            Attachments.requireReadableByAllNodes(
                feature -> feature.version() <= 16,
                "books",
                () -> FileSystemDirectory.openReadOnly(root));

    if (isRefused) {
      assertRefused(ErrorCode.INVALID_ARGUMENT, attach::run, "needs format version 17");
    } else {
      assertThatCode(attach::run).doesNotThrowAnyException();
    }
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aSmallDirectoryMayGetCellsOnlyIfItHasATextIndex(boolean hasText, @TempDir Path folder) {
    CollectionSchema plain = books(IndexType.AUTO);
    Path root = folder.resolve("books");
    TestDirectory directory =
        new TestDirectory(
            root,
            hasText ? plain.withTextField(TextField.of("text", TextAnalyzer.ENGLISH)) : plain);
    directory.publishWith(IndexRevision.CELLS, directory.segment(books(0, 10)));

    assertThat(DirectoryVersion.mayNeedCells(FileSystemDirectory.openReadOnly(root)))
        .isEqualTo(hasText);
  }

  @Test
  void aSearchDoesItsOwnWorkWhileAllHelpersWaitForAStore() {
    ExecutorService helpers = Attachments.searchers(1);
    Semaphore store = new Semaphore(0);
    try {
      helpers.execute(store::acquireUninterruptibly);
      List<Thread> workers = new CopyOnWriteArrayList<>();

      new SharedWork("a search", helpers, 8).each(0, 100, i -> workers.add(Thread.currentThread()));

      assertThat(workers).hasSize(100).containsOnly(Thread.currentThread());
    } finally {
      store.release();
      helpers.shutdown();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HNSW", "IVF"})
  void readsAsAnExactCollectionWithTheSameRecords(IndexType index) {
    String name = "all_" + index;
    TestDirectory directory = new TestDirectory(lake.resolve(name), books(index));
    directory.publish(
        directory.without(directory.segment(books(0, 1500)), 3, 700),
        directory.segment(books(1500, 2100)));
    VectorCollection exact =
        new ExactDatabase().createCollection(CollectionSpec.of(name, books(index)));
    exact.upsert(books(0, 2100));
    exact.delete(List.of(RecordId.of(3), RecordId.of(700)));

    VectorCollection attached = client.attachCollection(name, directory.location());

    Filter old = FilterParser.parse("year < 9 OR text LIKE '%77%'");
    // The second of the filtered searches finds the rows of each segment in the filter cache.
    for (SearchRequest request :
        List.of(
            NEAR,
            NEAR.withQuery(vector(3)).returning(Projection.ALL),
            NEAR.where(old),
            NEAR.where(old).in(SearchMode.EXACT),
            NEAR.groupBy("year", 2),
            NEAR.withQuery(Examples.of(RecordId.of(1600))))) {
      assertThat(records(attached.search(request))).isEqualTo(records(exact.search(request)));
    }
    List<DenseVector> queries = IntStream.range(-20, 0).mapToObj(TestDirectory::vector).toList();
    assertThat(attached.searchEach(NEAR, queries).stream().map(AttachmentTest::records))
        .isEqualTo(exact.searchEach(NEAR, queries).stream().map(AttachmentTest::records).toList());
    FusedRequest fused =
        FusedRequest.of(5, FusedBranch.of("v", vector(-1), 20), FusedBranch.of("v", vector(-2), 20))
            .in(SearchMode.EXACT);
    assertThat(attached.searchFused(fused).neighbors().stream().map(FusedNeighbor::record))
        .isEqualTo(
            exact.searchFused(fused).neighbors().stream().map(FusedNeighbor::record).toList());
    List<RecordId> ids = List.of(RecordId.of(2000), RecordId.of(3), RecordId.of(4));
    assertThat(attached.get(ids, Projection.ALL)).isEqualTo(exact.get(ids, Projection.ALL));
    assertThat(attached.count(Optional.of(old))).isEqualTo(exact.count(Optional.of(old)));
    assertThat(attached.facets(FacetRequest.of("year")))
        .isEqualTo(exact.facets(FacetRequest.of("year")));
    assertThat(scan(attached, ScanRequest.ALL))
        .isEqualTo(Pages.all(exact, PageRequest.first(3000)));
    PageRequest first = PageRequest.first(900).orderedBy(SortField.descending("year"));
    assertThat(Pages.all(attached, first)).isEqualTo(Pages.all(exact, first));
    assertThat(attached.statistics().records()).isEqualTo(2098);
    assertThat(attached.attachment())
        .contains(new Attachment(directory.location(), 1, Optional.empty()));
    assertThat(client.collection(name).shards().get(0).contents().segments())
        .extracting(SegmentStatistics::id)
        .containsExactly(1L, 2L);
    assertThat(attached.reading(LATEST).search(NEAR).statistics().read()).isPresent();
    assertThat(client.collectionNames()).contains(name);
  }

  @Test
  @Tag("slow")
  void searchesByTextWithTheModelThatTheDirectoryNames() {
    CollectionSchema plain =
        new CollectionSchema(
            IdType.INT64, List.of(VectorField.of("v", 384, Metric.COSINE)), List.of());
    Map<String, String> model = Map.of(EmbeddingModel.property("v"), "all-MiniLM-L6-v2");
    TestDirectory directory =
        new TestDirectory(
            lake.resolve("texts"), plain.withLayout(plain.layout().withProperties(model)));
    directory.publish();
    VectorCollection attached =
        client.attachCollection("texts", directory.location()).reading(LATEST);
    List<DenseVector> known =
        attached.embed("v", List.of(new TextQuery("a ship"), new TextQuery("a cat")));
    directory.publish(
        directory.segment(
            IntStream.range(0, 2)
                .mapToObj(id -> VectorRecord.of(RecordId.of(id), "v", known.get(id)))
                .toList()));

    assertThat(records(attached.search(SearchRequest.nearest("v", new TextQuery("a kitten"), 1))))
        .extracting(VectorRecord::id)
        .containsExactly(RecordId.of(1));
  }

  @Test
  void filtersAndHighlightsByItsTextIndex() {
    CollectionSchema schema =
        new CollectionSchema(
                IdType.INT64,
                List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)),
                List.of(new Attribute("body", ScalarType.STRING)))
            .withTextField(TextField.of("body", TextAnalyzer.ENGLISH));
    TestDirectory directory = new TestDirectory(lake.resolve("worded"), schema);
    directory.publish(
        directory.segment(
            IntStream.range(0, 200)
                .mapToObj(id ->
                    VectorRecord.of(RecordId.of(id), "v", DenseVector.of((float) id))
                        .withAttributes(Map.of("body", id % 4 == 0 ? "red foxes" : "a hen")))
                .toList()));
    VectorCollection attached = client.attachCollection("worded", directory.location());
    SearchRequest fox = SearchRequest.nearest("body", MatchQuery.of("fox").highlighted(), 1);

    assertThat(attached.count(Optional.of(FilterParser.parse("body NOT MATCH 'fox'"))))
        .isEqualTo(150);
    assertThat(attached.search(fox).neighbors().get(0).highlights())
        .isEqualTo(Map.of("body", List.of(new Highlight(4, 9))));
  }

  @Test
  void followsNewVersionsAndKeepsTheirSegmentsOpen() {
    TestDirectory directory = directory("grows");
    ShippedSegment first = directory.segment(books(0, 1000));
    directory.publish(first);
    VectorCollection attached = client.attachCollection("grows", directory.location());
    PageRequest rest = Pages.read(attached, PageRequest.first(10), record -> {}).orElseThrow();
    assertThat(scan(attached, ScanRequest.ALL)).hasSize(1000);
    double fetched = metric(node, "vicinal_lake_fetched_bytes_total");

    directory.publish(directory.without(first, 5, 10), directory.segment(books(1000, 1010)));

    assertThat(attached.count(Optional.empty())).isEqualTo(1000);
    assertThat(attached.reading(ReadOptions.bounded(Duration.ofDays(1))).count(Optional.empty()))
        .isEqualTo(1000);
    assertThat(Pages.all(attached, rest))
        .hasSize(999)
        .first()
        .extracting(VectorRecord::id)
        .isEqualTo(RecordId.of(11));
    assertThat(scan(attached, ScanRequest.ALL)).hasSize(1008);
    assertThat(metric(node, "vicinal_lake_fetched_bytes_total") - fetched)
        .isLessThan(first.bytes() / 4.0);
    assertThat(metric(node, "vicinal_collection_sequence_number{collection=\"grows\"}"))
        .isEqualTo(2);

    directory.publish(first);
    assertThat(attached.reading(ReadOptions.DEFAULT.after(3)).count(Optional.empty()))
        .isEqualTo(1000);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> attached.reading(ReadOptions.DEFAULT.after(4)).count(Optional.empty()),
        "the latest is 3");

    CollectionSchema other =
        new CollectionSchema(IdType.STRING, List.of(VectorField.of("w", 2, Metric.DOT)), List.of());
    TestDirectory overwritten = new TestDirectory(lake.resolve("grows"), other);
    overwritten.publishAs(
        4,
        overwritten.segment(List.of(VectorRecord.of(RecordId.of("a"), "w", DenseVector.of(1, 2)))));
    assertRefused(
        ErrorCode.UNAVAILABLE, () -> attached.reading(LATEST).search(NEAR), "other columns");
    assertThat(client.collection("grows").schema()).isEqualTo(other);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> Pages.all(client.collection("grows"), rest),
        "cursor has expired");
  }

  @Test
  void servesTheOldVersionWhileTheNewOneIsDamaged() throws IOException {
    TestDirectory directory = directory("damaged");
    ShippedSegment first = directory.segment(books(0, 10));
    directory.publish(first);
    VectorCollection attached = client.attachCollection("damaged", directory.location());
    ShippedSegment second = directory.segment(books(10, 20));
    Path rows = directory.file(second, SegmentFiles.ROWS);
    Path aside = Files.move(rows, folder.resolve("aside"));
    directory.publish(first, directory.segment(books(20, 30)), second);
    String failing = "vicinal_collection_attachment_failing{collection=\"damaged\"}";

    assertRefused(
        ErrorCode.DAMAGED_FILE,
        () -> attached.reading(LATEST).search(NEAR),
        "latest version",
        rows.toString());

    assertThat(attached.count(Optional.empty())).isEqualTo(10);
    JsonNode described = node.get("/v1/collections/damaged").json().path("attachment");
    assertThat(described.path("version").asInt()).isEqualTo(1);
    assertThat(described.path("failure").asText()).contains(rows.toString());
    assertThat(metric(node, failing)).isEqualTo(1);

    Files.move(aside, rows);
    attached.awaitLatest();
    assertThat(attached.count(Optional.empty())).isEqualTo(30);
    assertThat(metric(node, failing)).isZero();
  }

  @Test
  void readsTheNextVersionWhenAFileHasGoneAndFailsIfThereIsNone() throws IOException {
    TestDirectory directory = directory("cleaned");
    ShippedSegment first = directory.segment(books(0, 1500));
    directory.publish(first);
    VectorCollection attached = client.attachCollection("cleaned", directory.location());
    Path rows = directory.file(first, SegmentFiles.ROWS);
    Files.delete(rows);
    SearchRequest whole = NEAR.withQuery(vector(700)).returning(Projection.ALL);

    assertRefused(
        ErrorCode.DAMAGED_FILE, () -> attached.search(whole), "version 1", rows.toString());
    assertRefused(ErrorCode.DAMAGED_FILE, () -> scan(attached, ScanRequest.ALL), rows.toString());

    directory.publish(directory.segment(books(700, 701)));
    assertThat(records(attached.search(whole))).isEqualTo(books(700, 701));
  }

  @Test
  void refusesEveryChangeAndLeavesTheDirectoryWhenItIsDropped() throws IOException {
    TestDirectory directory = directory("fixed");
    Path manifest = directory.publish(directory.segment(books(0, 10)));
    RemoteCollection attached = client.attachCollection("fixed", directory.location());

    for (Runnable change :
        List.<Runnable>of(
            () -> attached.upsert(books(0, 1)),
            () -> attached.deleteWhere(FilterParser.parse("id < 0")),
            () -> attached.createSnapshot("now", Optional.empty()),
            attached::flush,
            attached::compact,
            () -> client.collection("fixed@now"),
            () -> client.restoreCollection("fixed@now", "copy", Existing.KEPT),
            () -> client.renameCollection("fixed", "other"),
            () -> client.addAttributes("fixed", List.of(new Attribute("n", ScalarType.INT32))),
            () -> client.updateSchema("fixed", List.of(new SchemaChange.Drop("year"))))) {
      assertRefused(
          ErrorCode.INVALID_ARGUMENT, change::run, "is attached from", "Write a new version");
    }
    assertThat(node.post("/v1/aliases", "{'alias': 'a', 'collection': 'fixed'}").body())
        .contains("is attached from");
    assertRefused(
        ErrorCode.COLLECTION_EXISTS,
        () -> client.createCollection(CollectionSpec.of("fixed", BOOKS)));
    assertRefused(
        ErrorCode.COLLECTION_EXISTS, () -> client.attachCollection("fixed", directory.location()));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> client.attachCollection("a b", directory.location()),
        "a b");

    client.dropCollection("fixed");

    assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> attached.search(NEAR));
    assertThat(manifest).exists();
    assertThat(node.get("/metrics").body()).doesNotContain("\"fixed\"");
    assertThat(Files.readString(folder.resolve("audit/administration.jsonl")))
        .contains("attach-collection", "\"location\":\"" + directory.location(), "drop-collection");
  }

  @Test
  void takesAPathLiterally() throws IOException {
    TestDirectory directory = directory("c++ 100% a%20b@c");
    directory.publish(directory.segment(books(0, 10)));

    VectorCollection attached = client.attachCollection("literal", directory.location());

    assertThat(scan(attached, ScanRequest.ALL)).isEqualTo(books(0, 10));
    assertThat(attached.attachment().orElseThrow().location()).isEqualTo(directory.location());
    assertThat(Files.readString(folder.resolve("audit/administration.jsonl")))
        .contains(directory.location());
  }

  @Test
  void attachesOnlyDirectoriesBelowItsLocations() throws IOException {
    TestDirectory beside = new TestDirectory(folder.resolve("the lake-2"), BOOKS);
    beside.publish();
    Files.createSymbolicLink(lake.resolve("link"), folder.resolve("the lake-2"));
    Files.createDirectory(lake.resolve("empty"));

    Map.of(
            beside.location(),
            "is outside this node's lake.locations",
            "file:" + lake + "/link",
            "links to a folder outside",
            "file:" + lake + "/../the lake-2",
            "expected s3://",
            "file:" + lake + "/%2e%2e/the lake-2",
            "expected s3://",
            "file:" + folder + "/the%20lake/empty",
            "write a space, not %20",
            "file:" + lake + "/empty",
            "no manifest",
            "file:" + lake + "/absent",
            "no folder",
            "s3://id:hush@bucket/a",
            "'***@bucket/a'")
        .forEach((location, reason) ->
            assertRefused(
                ErrorCode.INVALID_ARGUMENT, () -> client.attachCollection("no", location), reason));

    assertThat(client.collectionNames()).doesNotContain("no");
    assertThat(Files.readString(folder.resolve("audit/administration.jsonl")))
        .doesNotContain("hush");
  }

  @Test
  @Tag("slow")
  void startsWithoutItsDirectoryAndRecoversByPolling() throws IOException {
    TestDirectory directory = directory("away");
    ShippedSegment segment = directory.segment(books(0, 10));
    directory.publish(segment);
    String attach = "{'name': 'away', 'location': '" + directory.location() + "'}";
    String key = "encryption.key=file:" + Files.writeString(folder.resolve("key"), "5a".repeat(32));
    try (TestNode first = start("restarts", key)) {
      assertThat(first.post("/v1/attachments", attach).status()).isEqualTo(201);
    }
    try (TestNode narrowed = TestNode.start(folder.resolve("restarts"), key)) {
      assertThat(narrowed.get("/v1/collections/away").body()).contains("lake.locations");
    }
    Path aside = Files.move(lake.resolve("away"), folder.resolve("away"));

    try (TestNode again = start("restarts", key, "lake.poll-interval=20ms")) {
      assertThat(again.get("/readyz").status()).isEqualTo(200);
      assertThat(again.get("/v1/collections/away").status()).isEqualTo(503);
      assertThat(metric(again, "vicinal_collections_unreadable")).isEqualTo(1);
      Files.move(aside, lake.resolve("away"));
      directory.publish(directory.without(segment, 0));
      await().until(() -> again.get("/metrics").body().contains("records{collection=\"away\"} 9"));

      try (Stream<Path> pages = Files.list(folder.resolve("restarts/lake-cache"))) {
        assertThat(pages.filter(file -> file.toFile().length() > 0))
            .hasSizeGreaterThan(1)
            .allSatisfy(file ->
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .doesNotContain("00070007"));
      }
      try (TestNode second =
          start("second", "lake.cache-directory=" + folder.resolve("restarts/lake-cache"))) {
        assertThat(second.post("/v1/attachments", attach).body()).contains("lake.cache-directory");
      }
    }
  }
}
