package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.Expiry;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.document.Chunk;
import io.vicinal.api.internal.document.Chunker;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.functions.FolderModel;
import io.vicinal.spark.interop.SparkRelease;
import io.vicinal.spark.sync.CollectionSync;
import io.vicinal.spark.sync.DirectorySync;
import io.vicinal.spark.sync.SyncOptions;
import io.vicinal.spark.sync.SyncOutcome;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.MockEndpoint;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A collection or a directory that has the chunks of a table of documents. */
@ExtendWith(SparkFixture.Extension.class)
final class DocumentSyncTest {
  private static final AtomicInteger COLLECTIONS = new AtomicInteger();

  private final SparkFixture spark;
  private final SparkSession session;
  private final MemoryLake lake;
  private final Path folder;
  private final MockEndpoint endpoint = MockEndpoint.start();
  private final String name = "documents_" + COLLECTIONS.incrementAndGet();
  private final Map<String, Row> documents = new TreeMap<>();
  private String model;
  private Target target = Target.COLLECTION;
  private int revision;

  enum Target {
    COLLECTION,
    DIRECTORY
  }

  DocumentSyncTest(SparkFixture spark, @TempDir Path folder) throws IOException {
    this.spark = spark;
    this.session = spark.interpretingSession();
    this.lake = new MemoryLake(session);
    this.folder = folder;
    this.model = endpoint.folder(folder.resolve("hosted")).toString();
  }

  @AfterEach
  void stop() {
    endpoint.close();
    spark.sql("DROP TABLE IF EXISTS vec." + name);
  }

  @ParameterizedTest
  @EnumSource(names = "COLLECTION")
  @FullRunSource("DIRECTORY")
  void hasTheChunksOfItsDocumentsAfterRandomEditsAndFailures(Target kind) {
    target = kind;
    Seed.ofRun().run(this::play);
  }

  private void play(RandomGenerator random) {
    put("long", paragraphs(50, "first"));
    put("blank", " ");
    put("stop words", "the and of");
    IntStream.range(0, 8).forEach(i -> put("d" + i, paragraphs(random.nextInt(6), "p" + i)));
    commit();
    assertThat(load("chunking.start", "from", "chunking.end", "to", "shards", "2").action())
        .isEqualTo("load");
    assertChunked(32);

    put("long", paragraphs(50, "first").replace("first 20.", "first 20, edited."));
    commit();
    int requests = endpoint.inputs().size();
    long embedded = sync().embedded();
    assertThat(endpoint.inputs().stream().skip(requests).mapToLong(List::size).sum())
        .isEqualTo(embedded)
        .isBetween(1L, 3L);

    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> readUntil(isDone));
    try {
      for (int round = 0; round < Sample.of(1, 12); round++) {
        editAndSync(random, round);
      }
    } finally {
      isDone.set(true);
    }
    reader.join();
    assertThat(sync().action()).isEqualTo("none");
  }

  private void editAndSync(RandomGenerator random, int round) {
    documents.remove(List.copyOf(documents.keySet()).get(random.nextInt(documents.size())));
    for (int i = 0; i < 4; i++) {
      put("d" + random.nextInt(10), paragraphs(random.nextInt(8), "p" + random.nextInt(3)));
    }
    put("news", "Round " + round + " has a text that nobody has embedded.");
    lake.commit(frame().union(session.sql("SELECT NULL, 'It has no key.', 0")));
    assertThatThrownBy(this::sync).hasMessageContaining("null");
    endpoint.thenHangsUp();
    assertThat(sync("on-error", "skip"))
        .extracting(SyncOutcome::action, SyncOutcome::skipped)
        .containsExactly("update", 1L);
    commit();
    sync();
    assertChunked(32);
  }

  @Test
  void namesOrSetsAsideADocumentWhoseTextIsRefused() {
    endpoint.refusesTextsWith("taboo");
    put("a", "Whales.");
    put("b", "Storms, and a taboo.");
    put("c", "Harbors.");
    commit();
    assertThatThrownBy(this::load).hasMessageContaining("document b: Cannot embed");

    String letters = folder.resolve("letters").toString();
    assertThat(load("on-error", "deadletter", "dead-letter-path", letters).skipped()).isOne();

    assertThat(session.read().json(letters).select("key", "column").collectAsList())
        .hasToString("[[b,body]]");
    documents.remove("b");
    assertChunked(32);
  }

  /** A directory's readers have one manifest, so only those of a collection are watched. */
  private void readUntil(AtomicBoolean isDone) {
    while (target == Target.COLLECTION && !isDone.get()) {
      Map<Object, Set<Object>> revisions = new HashMap<>();
      try (RecordCursor chunks = spark.database().collection(name).scan(ScanRequest.ALL)) {
        chunks.forEachRemaining(chunk ->
            revisions
                .computeIfAbsent(chunk.attributes().get("Doc"), any -> new HashSet<>())
                .add(chunk.attributes().get("revision")));
      }
      assertThat(revisions.values()).isNotEmpty().allMatch(each -> each.size() == 1);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow") // Some twenty jobs.
  void followsItsColumnsItsSizesAndItsModel(Target kind) throws IOException {
    target = kind;
    put("a", paragraphs(9, "whale"));
    put("b", "Storms.");
    commit();
    load("text.body.analyzer", "english");

    lake.rename("body", "text");
    lake.rename("Doc", "url");
    lake.commit(lake.latest().selectExpr("*", "if(url = 'a', 5, NULL) AS added"));
    assertThat(sync().embedded()).isZero();
    assertChunked(32);
    assertThat(read().where("added = 5").select("url").distinct().collectAsList())
        .hasToString("[[a]]");

    SyncOutcome resized = sync("chunking.tokens", "16");
    assertThat(resized.reason()).isEqualTo("the properties 'chunking.*' have changed");
    assertThat(resized.embedded()).isPositive().isLessThan(resized.upserted());
    assertChunked(16);
    assertThat(sync().action()).isEqualTo("none");

    model = endpoint.folder(folder.resolve("other"), "'document_prompt': 'd: '").toString();
    SyncOutcome remodeled = sync();
    assertThat(remodeled.reason()).startsWith("the model");
    assertThat(read().selectExpr("embedding[1] - length(text)").distinct().collectAsList())
        .hasToString("[[3.0]]");
    assertThat(sync().action()).isEqualTo("none");
    read().createOrReplaceTempView(name);
    assertThat(session.sql("SELECT url FROM keyword_search('" + name + "', 'storm')").first())
        .hasToString("[b]");
    assertThatThrownBy(() -> run(Map.of())).hasMessageContaining("model 'other@");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow") // Some ten jobs.
  void cutsAnotherColumnOnceItIsNamed(Target kind) {
    target = kind;
    put("a", paragraphs(5, "whale"));
    put("b", "Storms.");
    lake.commit(frame().selectExpr("*", "upper(body) AS loud"));
    load("chunking.start", "from", "chunking.end", "to");

    assertThat(sync("embed", "loud").action()).isEqualTo("reload");
    assertCoversSource("loud", "from", "to", "Doc");

    lake.commit(lake.latest().selectExpr("Doc", "body", "revision", "lower(loud) AS soft"));
    assertThat(sync("embed", "soft").action()).isEqualTo("reload");
    assertCoversSource("soft", "from", "to", "Doc");
    assertThat(sync().action()).isEqualTo("none");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow") // Some ten jobs.
  void keepsItsEmbeddingsWhenTheOffsetsGetOtherColumns(Target kind) {
    target = kind;
    put("a", paragraphs(5, "whale"));
    commit();
    load();

    assertThat(sync("chunking.start", "from", "chunking.end", "to").embedded()).isZero();
    assertCoversSource("body", "from", "to", "Doc");
    assertThat(sync("chunking.start", "first", "chunking.end", "last").embedded()).isZero();
    assertCoversSource("body", "first", "last", "Doc");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow") // Some twenty jobs.
  void leavesNoChunkBehindUnderOtherKeysOrAfterItsHistoryExpires(Target kind) {
    target = kind;
    String collation = SparkRelease.running().isAtLeast("4.0") ? " COLLATE UTF8_LCASE" : "";
    String[] columns = {
      "Doc" + collation + " AS Doc", "date'1582-10-10' AS day", "tinyint(1) AS part", "body"
    };
    List.of("short", "null", "gone", "moved", "stays").forEach(doc -> put(doc, paragraphs(4, doc)));
    lake.commit(frame().selectExpr(columns));
    load("primary-key", "doc, day, part", "chunking.start", "from", "chunking.end", "to");

    documents.remove("gone");
    lake.commit(frame().selectExpr(columns));
    sync();
    assertCoversSource("body", "from", "to", "Doc", "day", "part");

    put("short", paragraphs(1, "short"));
    put("null", "");
    put("MOVED", Objects.requireNonNull(documents.remove("moved")).getString(1));
    lake.commit(frame().selectExpr(columns));
    SyncOutcome edited = sync();
    assertCoversSource("body", "from", "to", "Doc", "day", "part");
    assertThat(edited.action()).isEqualTo("update");

    documents.remove("short");
    lake.commit(frame().selectExpr(columns));
    lake.commit(frame().selectExpr(columns).where("Doc <> 'null'"));
    lake.expireHistory();
    assertThat(sync())
        .extracting(SyncOutcome::action, SyncOutcome::embedded)
        .containsExactly("reload", 0L);
    assertCoversSource("body", "from", "to", "Doc", "day", "part");

    assertThatThrownBy(() -> sync("primary-key", "doc")).hasMessageContaining("'reload'");
    sync("primary-key", "doc", "reload", "true");
    assertCoversSource("body", "from", "to", "Doc");
  }

  @Test
  @Tag("slow") // SyncTest.embedsOnlyChangedTextsAlsoInAReload also renames the column of the texts.
  void followsASwapOfTheChunkedColumnsName() {
    put("a", paragraphs(3, "whale"));
    lake.commit(frame().selectExpr("*", "'A heading' AS heading"));
    load();

    lake.rename("heading", "spare");
    lake.rename("body", "heading");
    lake.rename("spare", "body");
    lake.commit(lake.latest());

    assertThat(sync())
        .extracting(SyncOutcome::action, SyncOutcome::embedded)
        .containsExactly("update", 0L);
    assertThat(read().where("body = 'A heading' AND embedding[1] = length(heading)").count())
        .isGreaterThan(1)
        .isEqualTo(read().count());
  }

  @Test
  // SyncTest.embedsOnlyChangedTextsAlsoInAReload also keeps embeddings through a reload.
  @Tag("slow")
  void keepsTheEmbeddingsOfRenamedColumnsThroughAReloadAndAReplacement() {
    put("a", paragraphs(3, "whale"));
    commit();
    load();

    lake.rename("body", "content");
    lake.commit(lake.latest());
    lake.expireHistory();
    assertThat(sync())
        .extracting(SyncOutcome::action, SyncOutcome::embedded)
        .containsExactly("reload", 0L);

    lake.rename("content", "prose");
    lake.rename("Doc", "url");
    lake.commit(lake.latest().selectExpr("url", "prose", "string(revision) AS revision"));
    SyncOutcome replaced = sync();
    assertThat(replaced.reason()).contains("the collection was replaced");
    assertThat(replaced.embedded()).isZero();
    assertChunked(32);
  }

  @ParameterizedTest
  @EnumSource(names = "COLLECTION")
  @FullRunSource("DIRECTORY")
  void findsAnInvalidRowBeforeItEmbedsAny(Target kind) {
    target = kind;
    String rows =
        "SELECT string(id) AS Doc, concat('Text ', id) AS body, %s AS note FROM range(0, %s, 1, 1)";
    lake.commit(session.sql(rows.formatted("IF(id = 299, CAST(X'C3' AS STRING), 'fine')", 300)));
    assertThatThrownBy(this::load).hasMessageContainingAll("299", "'note'");
    assertThat(embeddedTexts()).isZero();

    lake.commit(session.sql(rows.formatted("'fine'", 1)));
    load();
    lake.commit(session.sql(rows.formatted("IF(id = 299, CAST(X'C3' AS STRING), 'fine')", 300)));
    assertThatThrownBy(this::sync).hasMessageContainingAll("299", "'note'");
    assertThat(embeddedTexts()).isOne();
  }

  /** A sync has no state outside its target, so the next call stands for a new application. */
  @ParameterizedTest
  @EnumSource(names = "DIRECTORY")
  @FullRunSource("COLLECTION")
  void keepsWhatAFailedLoadOrUpdateHasEmbedded(Target kind) throws IOException {
    target = kind;
    model = endpoint.folder(folder.resolve("small"), "'max_texts': 4").toString();
    session.conf().set("spark.sql.shuffle.partitions", 1);
    for (String text : List.of("Text ", "Text changed ")) {
      String rows =
          "SELECT string(id) AS Doc, concat('%s', id) AS body FROM range(0, 24, 1, 1)"
              .formatted(text);
      lake.commit(session.sql(rows));
      long before = embeddedTexts();
      endpoint.thenEmbeds().thenEmbeds().thenResponds(404, "{}", Map.of());
      assertThatThrownBy(() -> load("write-tasks", "1")).hasMessageContaining("404");
      assertThat(embeddedTexts() - before).isEqualTo(12);

      assertThat(load().embedded()).isEqualTo(24);

      // Only the four texts of the failed request were sent twice.
      assertThat(embeddedTexts() - before).isEqualTo(24 + 4);
      assertThat(read().select("body", "embedding").collectAsList())
          .hasSize(24)
          .allSatisfy(row ->
              assertThat(row.<Float>getList(1).get(2))
                  .isEqualTo(MockEndpoint.vector(row.getString(0))[2]));
    }
    assertThat(hasCheckpoint()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = "COLLECTION")
  @FullRunSource("DIRECTORY")
  void withoutACheckpointItSavesNothingAndDiscardsAnEarlierOne(Target kind) throws IOException {
    target = kind;
    prepareEightTexts();
    assertThat(failSecondRequest("embed-checkpoint", "false")).isEqualTo(8);
    assertThat(failSecondRequest()).isEqualTo(8);

    load("embed-checkpoint", "false");

    assertThat(embeddedTexts()).isEqualTo(3 * 8);
    assertThat(hasCheckpoint()).isFalse();
  }

  @Test
  void aReloadOrAnotherDeploymentTakesNoVectorsOfAFailedSync() throws IOException {
    prepareEightTexts();
    assertThat(failSecondRequest()).isEqualTo(8);
    assertThat(failSecondRequest("reload", "true")).isEqualTo(8);
    model =
        endpoint
            .folder(folder.resolve("shorter/small"), "'max_texts': 4", "'max_text_bytes': 999")
            .toString();
    assertThat(failSecondRequest()).isEqualTo(8);

    try (MockEndpoint other = MockEndpoint.start()) {
      model = other.folder(folder.resolve("moved/small")).toString();
      load();
      assertThat(other.inputs().stream().flatMap(List::stream))
          .filteredOn(text -> text.startsWith("Text"))
          .hasSize(8);
    }
  }

  @ParameterizedTest
  @CsvSource("PT4M, 4")
  @FullRunSource("P1D, 8")
  void aTaskReplacesALostCheckpointOnlyIfThatWasDueToExpire(String within, int sentByRetry)
      throws IOException {
    prepareEightTexts();
    load();
    spark.sql(
        "ALTER TABLE vec.%s SET TBLPROPERTIES ('vicinal.purge-within' = '%s')"
            .formatted(name, within));
    AtomicInteger requests = new AtomicInteger();
    endpoint.refuses(
        texts -> {
          if (requests.incrementAndGet() == 1) {
            spark.database().dropEmbeddingCheckpoint(name);
          }
          return requests.get() == 2;
        },
        404,
        "{}");
    assertThatThrownBy(() -> load("write-tasks", "1", "reload", "true"))
        .hasMessageContaining("404");

    load("reload", "true");

    assertThat(embeddedTexts()).isEqualTo(2 * 8 + sentByRetry);
  }

  private void prepareEightTexts() throws IOException {
    model = endpoint.folder(folder.resolve("small"), "'max_texts': 4").toString();
    session.conf().set("spark.sql.shuffle.partitions", 1);
    lake.commit(
        session.sql("SELECT string(id) AS Doc, 'Text ' || id AS body FROM range(0, 8, 1, 1)"));
  }

  /** Returns the number of texts that the failed load has sent. */
  private long failSecondRequest(String... options) {
    long before = embeddedTexts();
    endpoint.thenEmbeds().thenResponds(404, "{}", Map.of());
    String[] all =
        Stream.concat(Stream.of("write-tasks", "1"), Stream.of(options)).toArray(String[]::new);
    assertThatThrownBy(() -> load(all)).hasMessageContaining("404");
    return embeddedTexts() - before;
  }

  @Test
  @Tag("slow") // Loads the built-in model.
  void anUpdateWithALocalModelUsesACheckpointOnlyOnRequest() {
    model = FolderModel.BUILT_IN.folder();
    put("a", "First.");
    commit();
    load();
    // A sync that uses this checkpoint also drops it.
    spark.database().openEmbeddingCheckpoint(name, 1, Duration.ofHours(1));

    put("a", "Second.");
    commit();
    assertThat(sync().action()).isEqualTo("update");
    assertThat(hasCheckpoint()).isTrue();

    put("a", "Third.");
    commit();
    sync("embed-checkpoint", "true");
    assertThat(hasCheckpoint()).isFalse();
  }

  private boolean hasCheckpoint() {
    return target == Target.DIRECTORY
        ? Files.exists(Path.of(path(), "_vicinal-embeddings"))
        : spark.database().collection(name).purge().stagedCollections().stream()
            .anyMatch(staged -> staged.startsWith(name + "~"));
  }

  @Test
  void embedsEqualTextsOnceAndNoneForATextIndexOfADirectory() {
    target = Target.DIRECTORY;
    lake.commit(session.sql("SELECT id, concat('Text ', id % 3) AS body FROM range(0, 90, 1, 1)"));
    sync("embed", "body", "write-tasks", "1");
    assertThat(embeddedTexts()).isEqualTo(3);

    assertThat(sync("text.body.analyzer", "english").reason()).contains("text.body.analyzer");
    assertThat(sync("text.body.analyzer", "english").action()).isEqualTo("none");

    assertThat(embeddedTexts()).isEqualTo(3);
    read().createOrReplaceTempView(name);
    assertThat(session.sql("SELECT id FROM keyword_search('" + name + "', 'texts', 5)").count())
        .isEqualTo(5);
  }

  @Test
  void theFunctionEmbedsEqualTextsOfATaskOnce() {
    String query =
        "SELECT vec.system.embed(concat('Text ', id %% 3), '%s') FROM range(0, 30, 1, 1)"
            .formatted(model);
    assertThat(session.sql(query).collectAsList()).hasSize(30);
    assertThat(embeddedTexts()).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = "COLLECTION")
  @FullRunSource("DIRECTORY")
  void aRepairGivesTheChunksOfAFreshLoad(Target kind) {
    target = kind;
    List.of("shifted", "shortened", "gone", "twice", "same")
        .forEach(doc -> put(doc, paragraphs(4, doc)));
    commit();
    load("chunking.start", "from", "chunking.end", "to");
    put("shifted", paragraphs(2, "preface") + "\n\n" + paragraphs(4, "shifted"));
    put("shortened", paragraphs(1, "shortened"));
    put("new", paragraphs(2, "new"));
    put("blank", " ");
    put("null", "");
    documents.remove("gone");
    frame()
        .union(session.sql("SELECT 'twice', repeat('Longer. ', 200), 0"))
        .createOrReplaceTempView("documents");
    String repair =
        Dialect.statement(
            spark,
            "CALL vec.system.verify('documents', '%s', map('repair', 'true', 'embed-model', '%s'))"
                .formatted(kind == Target.DIRECTORY ? path() : name, model));

    assertThat(session.sql(repair).first().<Long>getAs("repaired")).isPositive();

    assertChunked(32);
    assertThat(endpoint.inputs().stream().flatMap(List::stream)).doesNotHaveDuplicates();
    ChunkDigest digest =
        new ChunkDigest(
            VectorField.of("embedding", 3, Metric.COSINE), new FolderModel(model).model().name());
    assertThat(
            read().where("embedding IS NOT NULL").select("body", Chunking.DIGEST).collectAsList())
        .allMatch(row ->
            row.getLong(1) == digest.of(row.getString(0), MockEndpoint.vector(row.getString(0))));
  }

  private long embeddedTexts() {
    return endpoint.inputs().stream()
        .flatMap(List::stream)
        .filter(text -> text.startsWith("Text "))
        .count();
  }

  @Test
  @Tag("slow") // Some ten jobs.
  void embedsTheRowsOfOnePartitionInSeveralTasks() {
    session.conf().set("spark.sql.shuffle.partitions", 1);
    session.conf().set("spark.sql.adaptive.enabled", true);
    for (String text : List.of("First ", "Second ")) {
      String rows =
          "SELECT string(id) AS Doc, concat('%s', id) AS body FROM range(0, 300, 1, 1)"
              .formatted(text);
      lake.commit(session.sql(rows));
      int before = endpoint.inputs().size();

      assertThat(sync("primary-key", "doc", "embed", "body").embedded()).isEqualTo(300);

      // One task would send the texts in the order of the rows, or in that of their keys.
      List<String> sent =
          endpoint.inputs().stream()
              .skip(before)
              .flatMap(List::stream)
              .filter(each -> each.startsWith(text))
              .toList();
      List<String> byRow = IntStream.range(0, 300).mapToObj(i -> text + i).toList();
      assertThat(sent)
          .containsExactlyInAnyOrderElementsOf(byRow)
          .isNotEqualTo(byRow)
          .isNotEqualTo(byRow.stream().sorted().toList());
    }
  }

  @Test
  void aLaterSyncOfAQueryCreatesNoTarget() {
    put("a", "Cats purr.");
    commit();
    SyncOptions later =
        SyncOptions.of(Map.of(), CaseInsensitiveStringMap.empty()).forExistingTarget();
    ConnectionSettings node = new ConnectionSettings(spark.uri(), null, 30, 10);

    assertThatThrownBy(() -> CollectionSync.run(lake::open, node, name, later))
        .hasMessageContainingAll(name, "renamed", "its new name");
    assertThatThrownBy(() -> DirectorySync.run(lake::open, path(), later))
        .hasMessageContaining("moved");
    assertThat(spark.database().collectionNames()).doesNotContain(name);
  }

  @Test
  void refusesOrRepairsAnUpdateOfAChunksText() {
    put("a", "Cats purr.");
    commit();
    load();
    String update = "UPDATE vec." + name + " SET body = 'Dogs bark loudly.'";

    assertThatThrownBy(() -> spark.sql(update))
        .hasMessageContainingAll("text of chunk", "write the whole document");
    assertChunked(32);

    spark.sql(update + ", chunk_digest = NULL");
    put("a", "Dogs bark loudly.");
    commit();
    assertThat(sync().embedded()).isOne();
    assertChunked(32);
  }

  @Test
  void refusesASourceThatHasTheColumnOfDigests() {
    lake.commit("id, body, Chunk_Digest", "(1, 'A text.', 7L)");

    assertThatThrownBy(() -> sync("chunking.text", "body"))
        .hasMessageContainingAll("a column 'chunk_digest'", "option 'columns'");
  }

  @Test
  void saysWhichJarsToAddIfThereIsNoModel() {
    lake.commit("id, body", "(1, 'A text.')");
    Thread thread = Thread.currentThread();
    ClassLoader withModel = thread.getContextClassLoader();
    thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
    try {
      assertThatThrownBy(() -> sync("chunking.text", "body"))
          .hasMessageContainingAll("io.vicinal:vicinal-embedding", "onnxruntime", "--jars");
    } finally {
      thread.setContextClassLoader(withModel);
    }
  }

  @Test
  void createsTheCollectionThatOtherWritersWould() {
    lake.commit("t, ID, body, chunk", "('x', 1, 'A text.', 2)");
    assertThatThrownBy(() -> sync("chunking.tokens", "32")).hasMessageContaining("option 'embed'");
    assertThatThrownBy(() -> sync("embed", "body", "chunking.text", "t"))
        .hasMessageContaining("expected one column");
    assertThatThrownBy(() -> sync("embed", "body", "chunking.start", "T"))
        .hasMessageContaining("each chunk gets a column 'T'");
    assertThatThrownBy(() -> sync("embed", "body", "chunking.tokens", "few"))
        .hasMessageContaining("'chunking.tokens' is 'few'");

    sync("chunking.text", "BODY", "primaryKey", "t, id");

    CollectionSchema schema = spark.database().collection(name).schema();
    Chunking chunking = Chunking.of("body", "embedding");
    assertThat(Chunking.in(schema)).contains(chunking);
    assertThat(schema)
        .isEqualTo(Chunking.withDigests(chunking.chunks(chunking.documents(schema), "_chunk")));
    assertThat(EmbeddingModel.nameIn(schema, "embedding"))
        .contains(new FolderModel(model).model().name());
  }

  @Test
  @Tag("slow") // Some ten jobs.
  void fillsACollectionThatWasCreatedForChunksAndFindsDuplicatesWithoutChunks() {
    spark.sql(
        """
        CREATE TABLE vec.%s (n BIGINT, v ARRAY<FLOAT>, Doc STRING, body STRING, revision INT)
        TBLPROPERTIES ('primary-key' = 'Doc, n', 'partition-key' = 'Doc',
          'vector.v.dimension' = '3', 'chunking.text' = 'body', 'chunking.tokens' = '32')
        """
            .formatted(name));
    spark.database().collection(name).createSnapshot("empty", Optional.empty());
    put("a", paragraphs(5, "a"));
    put("empty", "");
    commit();
    sync();
    assertThat(read().columns())
        .containsExactly("Doc", "body", "revision", "v", "n", Chunking.DIGEST);
    assertThat(read().select("Doc").distinct().collectAsList()).hasToString("[[a]]");
    long before = read().count();

    spark.sql("ALTER TABLE vec." + name + " SET TBLPROPERTIES ('chunking.tokens' = '16')");
    assertThat(sync().upserted()).isGreaterThan(before).isEqualTo(read().count());
    assertThat(spark.database().collection(name).snapshots()).hasSize(1);

    lake.commit(lake.latest().union(session.sql("SELECT 'empty', 'Not empty.', 0")));
    assertThatThrownBy(this::sync).hasMessageContaining("several rows with the key");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow") // Texts of many megabytes.
  void takesTenMegabytesAndBlamesTheRowForMore(Target kind) {
    target = kind;
    String big = paragraphs(120_000, "big");
    put("big", big);
    put("grows", paragraphs(4, "small"));
    assertThat(big.length()).isGreaterThan(10_000_000);
    commit();
    load("chunking.tokens", "128");
    assertChunked(128);

    put("grows", "x".repeat(DocumentBatch.MAX_TEXT_LENGTH + 1));
    commit();
    assertThatThrownBy(this::sync).hasMessageContainingAll("grows", "divide the document");
    String letters = folder.resolve("letters").toString();
    assertThat(sync("on-error", "deadletter", "dead-letter-path", letters))
        .extracting(SyncOutcome::action, SyncOutcome::skipped, SyncOutcome::embedded)
        .containsExactly("update", 1L, 0L);
    assertThat(session.read().json(letters).select("key", "column", "code").collectAsList())
        .hasToString("[[grows,body,TOO_LARGE]]");
    assertThat(read().select("Doc").distinct().collectAsList()).hasToString("[[big]]");

    put("grows", "Small again.");
    lake.commit(lake.latest().where("Doc = 'big'").union(frame().where("Doc = 'grows'")));
    assertThat(sync().action()).isEqualTo("update");
    assertChunked(128);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow") // Runs the built-in model.
  void isSearchedByKeywordsAndTheEmbeddingOfOneText(Target kind) {
    target = kind;
    put("pumps", paragraphs(30, "filler") + "\n\nPrime the pump with water before you start it.");
    put("pets", "The puppy barks at the postman.");
    commit();
    run(Map.of("primary-key", "doc", "chunking.text", "body", "text.body.analyzer", "english"));
    assertThat(read().count()).isGreaterThan(3);
    assertThat(read().where("embedding <> vec.embed(body)").count()).isZero();

    read().createOrReplaceTempView(name);
    String search =
        """
        SELECT n.Doc, n.body LIKE '%%pump%%' FROM VALUES ('priming pumps'), ('a dog') AS q(t),
          LATERAL hybrid_search('%s', q.t, vec.embed(q.t), 1) n ORDER BY q.t
        """
            .formatted(name);
    assertThat(session.sql(search).collectAsList()).hasToString("[[pets,false], [pumps,true]]");
    assertThat(run(Map.of()).action()).isEqualTo("none");
  }

  @Test
  void givesAnExpiryToACollectionAndRefusesItForADirectory() {
    lake.commit("id, v, at", "(1, array(1f), timestamp'2999-01-01 00:00:00')");
    Map<String, String> expiry = Map.of("expiry.column", "at", "expiry.after", "P1D");
    run(expiry);
    assertThat(Expiry.in(spark.database().collection(name).schema()).map(Expiry::column))
        .contains("at");
    spark.database().collection(name).createSnapshot("kept", Optional.empty());
    lake.commit(lake.latest().drop("at"));
    assertThatThrownBy(() -> run(Map.of())).hasMessageContainingAll("'expiry.column'", "'at'");
    assertThat(spark.database().collection(name).snapshots()).hasSize(1);

    target = Target.DIRECTORY;
    assertThatThrownBy(() -> run(expiry)).hasMessageContaining("a directory does not expire");
    assertThatThrownBy(() -> lake.latest().write().format("vicinal").options(expiry).save(path()))
        .hasMessageContaining("a directory does not expire");
  }

  private static String paragraphs(int count, String word) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            "This is about %s %d. It goes on for a while, and says little of note."
                    .formatted(word, i)
                + " More so.".repeat(i % 4))
        .collect(Collectors.joining("\n\n"));
  }

  private void put(String doc, String text) {
    documents.put(doc, RowFactory.create(doc, text.isEmpty() ? null : text, ++revision));
  }

  private Dataset<Row> frame() {
    return session.createDataFrame(
        List.copyOf(documents.values()),
        StructType.fromDDL("Doc STRING, body STRING, revision INT"));
  }

  private void commit() {
    lake.commit(frame());
  }

  private SyncOutcome load(String... options) {
    List<String> all =
        new ArrayList<>(List.of("primary-key", "doc", "embed", "Body", "chunking.tokens", "32"));
    all.addAll(List.of(options));
    return sync(all.toArray(String[]::new));
  }

  /** With the model, and with options that are each a name and a value. */
  private SyncOutcome sync(String... options) {
    Map<String, String> all = new HashMap<>(Map.of("embed-model", model));
    for (int i = 0; i < options.length; i += 2) {
      all.put(options[i], options[i + 1]);
    }
    return run(all);
  }

  private SyncOutcome run(Map<String, String> options) {
    CaseInsensitiveStringMap none = CaseInsensitiveStringMap.empty();
    return session.withActive(() ->
        target == Target.DIRECTORY
            ? DirectorySync.run(lake::open, path(), SyncOptions.ofDirectory(options, none))
            : CollectionSync.run(
                lake::open,
                new ConnectionSettings(spark.uri(), null, 30, 10),
                name,
                SyncOptions.of(options, none)));
  }

  private String path() {
    return folder.resolve("directory").toString();
  }

  private Dataset<Row> read() {
    return target == Target.DIRECTORY
        ? session.read().format("vicinal").load(path())
        : session.table("vec." + name);
  }

  /** Compares the target with what the chunker and the endpoint make of each document. */
  private void assertChunked(int tokens) {
    Chunker chunker =
        new Chunker(
            Chunking.of("body", "embedding").withTokens(tokens, tokens / 8),
            new FolderModel(model).tokenCounter());
    Dataset<Row> stored = read();
    boolean hasOffsets = List.of(stored.columns()).contains("from");
    Set<String> expected = new HashSet<>();
    for (Row document : documents.values()) {
      List<Chunk> chunks = chunker.split(document.isNullAt(1) ? "" : document.getString(1));
      for (int i = 0; i < Math.max(1, chunks.size()); i++) {
        Chunk chunk = chunks.isEmpty() ? new Chunk("", 0, 0) : chunks.get(i);
        expected.add(
            String.join(
                    "|",
                    document.getString(0),
                    document.isNullAt(1) ? "null" : chunk.text(),
                    "" + document.getInt(2),
                    chunks.isEmpty() ? "null" : Arrays.toString(MockEndpoint.vector(chunk.text())),
                    "" + i)
                + (hasOffsets ? "|" + chunk.start() + "|" + chunk.end() : ""));
      }
    }
    List<String> actual =
        stored
            .drop("added", Chunking.DIGEST)
            .withColumn("embedding", stored.col("embedding").cast("string"))
            .collectAsList()
            .stream()
            .map(row -> row.mkString("|"))
            .sorted()
            .toList();
    assertThat(actual).isEqualTo(expected.stream().sorted().toList());
  }

  /**
   * Has plain Spark compare the target with the source: each row has chunks up to the end of its
   * text and no others, which are the parts at their offsets, with their vectors and its columns.
   */
  private void assertCoversSource(String text, String start, String end, String... key) {
    Dataset<Row> source = lake.latest();
    String[] others = source.drop(text).columns();
    assertThat(read().selectExpr(others).distinct().toJSON().collectAsList())
        .containsExactlyInAnyOrderElementsOf(source.selectExpr(others).toJSON().collectAsList());

    source.createOrReplaceTempView(name + "_source");
    read().createOrReplaceTempView(name);
    String query =
        """
        SELECT %5$s FROM %1$s c JOIN %1$s_source s USING (%5$s) GROUP BY %5$s, s.%2$s
        HAVING max(c.`%4$s`) <> length(nvl(s.%2$s, '')) OR max(chunk) + 1 <> count(*)
          OR NOT every(c.%2$s <=> substr(s.%2$s, c.`%3$s` + 1, c.`%4$s` - c.`%3$s`))
          OR NOT every(int(embedding[1]) <=> length(c.%2$s))
        """
            .formatted(name, text, start, end, String.join(", ", key));
    assertThat(session.sql(query).collectAsList()).isEmpty();
  }
}
