package io.vicinal.core;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.memory.IndexChoice;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.Demand;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.testkit.FullRunSource;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Collections whose segments have inverted files, by choice or for lack of memory. */
class IvfCollectionTest {
  private static final int DIMENSION = 16;
  private static final VectorField FIELD =
      new VectorField("v", DIMENSION, Metric.COSINE, HnswParameters.of(4, 16, 64)).asNullable();

  private final Path folder;

  IvfCollectionTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static CollectionSchema schema(VectorField field) {
    return new CollectionSchema(
        IdType.STRING,
        List.of(field),
        List.of(
            new Attribute("text", ScalarType.STRING), new Attribute("group", ScalarType.INT32)));
  }

  private static DenseVector vector(int seed) {
    return EngineFixture.vector(DIMENSION, new SplittableRandom(seed));
  }

  private static VectorRecord book(int id) {
    return new VectorRecord(
        RecordId.of("book-" + id),
        id % 100 == 0 ? Map.of() : Map.of("v", vector(id)),
        Map.of("text", "text-" + id, "group", id % 50));
  }

  private static void load(EmbeddedCollection books, int from, int to) {
    books.upsert(IntStream.range(from, to).mapToObj(IvfCollectionTest::book).toList());
    books.flush();
  }

  private static void assertFinds(EmbeddedCollection books, int id, Way way) {
    SearchResult found =
        books.search(SearchRequest.nearest("v", vector(id), 3).returning(Projection.ALL).explain());

    assertThat(found.neighbors().get(0).record()).isEqualTo(book(id));
    assertThat(ways(found)).containsOnly(way);
  }

  private static List<Way> ways(SearchResult found) {
    return found.statistics().explanation().orElseThrow().segments().stream()
        .map(each -> each.plan().way())
        .toList();
  }

  private static void awaitWay(EmbeddedCollection books, Way way) {
    SearchRequest request = SearchRequest.nearest("v", vector(1), 3).explain();
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(ways(books.search(request))).containsOnly(way));
  }

  @ParameterizedTest
  @CsvSource("true")
  @FullRunSource("false")
  void servesEveryKindOfSearchAfterDeletesAndARestart(boolean encrypted) {
    DatabaseOptions options =
        DatabaseOptions.DEFAULT.withEncryption(encrypted ? TestKeys.under(1) : Encryption.NONE);
    CollectionSchema schema = schema(FIELD.with(IndexType.IVF));
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
      EmbeddedCollection books = database.createCollection(CollectionSpec.of("books", schema));
      load(books, 0, 9000);
      load(books, 9000, 12_000);
      books.delete(IntStream.range(0, 1000).mapToObj(id -> RecordId.of("book-" + 7 * id)).toList());
    }

    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
      EmbeddedCollection books = database.collection("books");
      assertThat(books.schema()).isEqualTo(schema);
      assertFinds(books, 8999, Way.POSTINGS);
      assertFinds(books, 11_001, Way.POSTINGS);
      SearchRequest wide = SearchRequest.nearest("v", vector(7), 3).withEf(1000);
      for (SearchRequest request :
          List.of(
              wide,
              wide.offset(2),
              wide.within(0.25f),
              wide.groupBy("group", 2),
              wide.mmr(0.5, 6),
              wide.where(FilterParser.parse("\"group\" < 2")),
              wide.where(FilterParser.parse("\"group\" >= 20")),
              wide.where(FilterParser.parse("text = 'text-8'")))) {
        assertThat(books.search(request).neighbors())
            .as("%s", request)
            .isEqualTo(books.search(request.in(SearchMode.EXACT)).neighbors());
      }
    }
  }

  @Test
  void changesItsKindOfIndexWhileItServes() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection books =
          database.createCollection(CollectionSpec.of("books", schema(FIELD)));
      load(books, 0, 3000);
      load(books, 3000, 6000);

      database.alterCollection("books", present -> schema(FIELD.with(IndexType.IVF)));
      awaitWay(books, Way.POSTINGS);
      assertFinds(books, 5999, Way.POSTINGS);

      // The segments stay in the first schema, which still says IVF.
      List<Attribute> added = List.of(new Attribute("year", ScalarType.INT32));
      database.addAttributes("books", added);
      database.alterCollection(
          "books", present -> schema(FIELD.with(IndexType.HNSW)).withAttributes(added));
      awaitWay(books, Way.GRAPH_WALK);
      assertThat(books.count(Optional.empty())).isEqualTo(6000);
    }
  }

  /** How often some work logs that auto leaves graphs. */
  private static long changesOfIndex(Runnable work) {
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(IndexChoice.class);
    logged.start();
    logger.addAppender(logged);
    try {
      work.run();
    } finally {
      logger.detachAppender(logged);
    }
    return logged.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.contains("changes from graphs to inverted files"))
        .count();
  }

  @Test
  void autoLeavesGraphsOnlyInALargeCollectionThatOutgrowsTheHeapAndStaysSo() {
    MemoryBudget budget = MemoryBudget.ofHeap(256 << 20);
    DatabaseOptions options = DatabaseOptions.DEFAULT.withStorage(StorageOptions.within(budget));
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
      EmbeddedCollection few = database.createCollection(CollectionSpec.of("few", schema(FIELD)));
      EmbeddedCollection books =
          database.createCollection(CollectionSpec.of("books", schema(FIELD)));
      load(few, 0, 3000);
      load(books, 0, 50_000);
      assertThat(budget.demand().wanted()).isGreaterThan(50_000L * DIMENSION * Float.BYTES);
      awaitWay(books, Way.GRAPH_WALK);

      Demand others = new Demand(0, 0, budget.limit(MemoryPart.SEALED));
      Runnable outgrow =
          () -> {
            budget.addDemand(others);
            awaitWay(books, Way.POSTINGS);
          };

      assertThat(changesOfIndex(outgrow)).isOne();
      awaitWay(few, Way.GRAPH_WALK);
      budget.addDemand(Demand.NONE.minus(others));
    }

    Runnable goOn =
        () -> {
          try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
            EmbeddedCollection books = database.collection("books");
            load(books, 50_000, 53_000);
            assertFinds(books, 52_001, Way.POSTINGS);
          }
        };
    assertThat(changesOfIndex(goOn)).as("in a shard that has lists").isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"v.ivf", "rows.arrow"})
  void damageIsAnErrorAndNeverOtherNeighbors(String name) throws IOException {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      load(
          database.createCollection(CollectionSpec.of("books", schema(FIELD.with(IndexType.IVF)))),
          0,
          8000);
    }
    Path path = folder.resolve("collection-1/data/segment-1").resolve(name);

    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT);
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      EmbeddedCollection books = database.collection("books");
      // Among the codes, and among the vectors.
      file.seek(file.length() / 2);
      file.writeLong(0x0123_4567_89ab_cdefL);

      assertRefused(
          ErrorCode.DAMAGED_FILE,
          () ->
              IntStream.range(1, 8000)
                  .filter(id -> id % 100 != 0)
                  .forEach(id -> assertFinds(books, id, Way.POSTINGS)),
          name);
    }
  }

  @Test
  void takesAnUploadedInvertedFileOnlyForAFieldThatAsksForOne() {
    CollectionSpec listed = CollectionSpec.of("books", schema(FIELD.with(IndexType.IVF)));
    try (BufferAllocator allocator = new RootAllocator();
        SegmentBuilder builder = new SegmentBuilder(listed, allocator);
        SegmentUpload upload = SegmentUpload.begin(FaultyDirectory.create())) {
      builder.add(List.of(book(1), book(2)));
      StorageDirectory built = FileSystemDirectory.open(builder.seal(folder, Runnable::run, 1));
      for (String name : built.list()) {
        try (ReadableFile file = built.open(name)) {
          ByteBuffer bytes = ByteBuffer.allocate((int) file.length());
          file.read(0, bytes);
          upload.append(name, bytes.flip());
        }
      }

      assertThat(SegmentCopies.isUpgraded(built)).isTrue();
      assertThat(upload.verify(listed, 1, allocator).rowsByShard()).containsOnlyKeys(0);
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> upload.verify(CollectionSpec.of("books", schema(FIELD)), 1, allocator),
          "'v' has an inverted file");
    }
  }

  @Test
  void refusesListsWhereTheyCannotServe() {
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> VectorField.of("v", 2, Metric.MANHATTAN).with(IndexType.IVF),
        "'v'",
        "manhattan",
        "index auto or hnsw");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> FIELD.with(Storage.MEMORY).with(IndexType.IVF),
        "storage memory");
  }
}
