package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Existing;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.RecordId;
import io.vicinal.api.WriterClaim;
import io.vicinal.client.RemoteCollection;
import io.vicinal.core.key.Keys;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.sync.CollectionSync;
import io.vicinal.spark.sync.LakeTable;
import io.vicinal.spark.sync.SyncMetrics;
import io.vicinal.spark.sync.SyncOptions;
import io.vicinal.spark.sync.SyncOutcome;
import io.vicinal.spark.table.SystemProcedures;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A collection that follows a table, whatever its format. */
@ExtendWith(SparkFixture.Extension.class)
final class SyncTest {
  private static final AtomicInteger COLLECTIONS = new AtomicInteger();
  private static final String V = "array(1f, 2f)";

  private final SparkFixture spark;
  private final SparkSession session;
  private final MemoryLake lake;
  private final String name = "synced_" + COLLECTIONS.incrementAndGet();

  SyncTest(SparkFixture spark) {
    this.spark = spark;
    this.session = spark.interpretingSession();
    this.lake = new MemoryLake(session);
  }

  @AfterEach
  void dropCollection() {
    spark.sql("DROP TABLE IF EXISTS vec." + name);
  }

  @Test
  void writesOnlyWhatChangedAndAddsColumnsDespiteTheOrphansOfAKilledDriver() {
    commit("K, `a.b`, v, x, y", "('a', 1, V, 7, NULL), ('a', 2, V, 1, 1), ('b', 1, V, 2, 2)");
    assertThat(sync(Map.of("primary-key", "k, a.b", "shards", "2"))).isEqualTo("load +3 -0");
    assertThat(sync()).isEqualTo("none +0 -0");
    RemoteCollection collection = spark.database().collection(name);
    WriterClaim killed =
        collection
            .staging()
            .claim(collection.schema().layout().properties().getOrDefault("sync.writer", ""));
    collection
        .staging()
        .ownedBy(new PartOwner(killed.writer() + "-" + killed.epoch()))
        .stage(List.of(new Mutation.Delete(RecordId.of("[\"a\",2]"))), Duration.ofHours(1));

    commit(
        "K, m, `a.b`, v, x, y",
        "('a', NULL, 1, V, NULL, 7), ('a', NULL, 2, V, 1, 1), ('c', map(1, 2), 1, V, 2, 2)");

    assertThat(sync()).isEqualTo("update +2 -1");
    assertEqualToLake();
  }

  @Test
  void reloadsAndSaysWhyWhereChangesDoNotSuffice() {
    spark.sql(
        "CREATE TABLE vec."
            + name
            + " (id INT, v ARRAY<FLOAT>, n INT) TBLPROPERTIES"
            + " ('vector.v.dimension' = '2', 'vector.v.metric' = 'dot')");
    commit("id, v, n", "(1, V, 1), (2, V, 2)");
    assertThat(sync()).isEqualTo("load +2 -0");
    spark.database().collection(name).createSnapshot("first", Optional.empty());

    commit("id, v, n", "(2, V, 3)");
    lake.expireHistory();
    assertThat(sync()).startsWith("reload +1 -0: the version of the last sync has expired");
    lake.dropAndCreate();
    commit("id, v, n, added", "(5, V, 5, 5)");
    assertThat(sync()).isEqualTo("reload +1 -0: the source was replaced by another table");
    spark.database().restoreCollection(name + "@first", name, Existing.REPLACED);
    assertThat(sync()).startsWith("reload +1");
    assertEqualToLake();

    commit("id, v, n", "(5, array(1f), 'five')");
    assertThat(sync())
        .startsWith("reload +1 -0: column 'n' was redefined as STRING")
        .endsWith("without its snapshots");
    assertEqualToLake();
    assertThat(spark.database().collection(name).schema().vectorField("v").metric())
        .isEqualTo(Metric.DOT);
    spark.sql("TRUNCATE TABLE vec." + name);
    assertThat(sync()).isEqualTo("reload +1 -0: the collection is empty");
    commit("id, renamed", "(5, V)");
    assertThatThrownBy(this::sync).hasMessageContaining("would lose its properties [vector.v.*]");
  }

  @Test
  void followsRenamesDropsAndWideningsAndKeepsItsSnapshots() {
    commit("id, v, a, b, gone", "(1, V, 1, 2, 3), (2, V, 1, 2, 3)");
    sync(Map.of("vector.v.metric", "dot", "columns", "id, v, A, b, gone"));
    spark.database().collection(name).createSnapshot("monday", Optional.empty());

    for (String rename : List.of("a x", "b a", "x b", "id key", "v w")) {
      lake.rename(
          rename.substring(0, rename.indexOf(' ')), rename.substring(rename.indexOf(' ') + 1));
    }
    commit("key, w, b, a", "(1L, V, 1L, 2), (5000000000, V, 7L, 8)");

    assertThat(sync()).isEqualTo("update +1 -1");
    assertEqualToLake();
    assertThat(session.table("vec." + name).schema().catalogString())
        .isEqualTo(lake.latest().schema().catalogString());
    assertThat(spark.database().collection(name).schema().vectorField("w").metric())
        .isEqualTo(Metric.DOT);
    assertThat(spark.rows("SELECT a, gone FROM vec." + name + " VERSION AS OF 'monday'"))
        .hasToString("[[1,3], [1,3]]");
    assertThat(sync()).isEqualTo("none +0 -0");
  }

  @Test
  @Tag("slow") // reloadsAndSaysWhyWhereChangesDoNotSuffice has the common reasons for a reload.
  void reloadsIfAColumnThatWasLeftOutTakesAListedName() {
    commit("id, v, a, b", "(1, V, 1, 2)");
    sync(Map.of("columns", "id, v, a"));
    commit("id, v, b", "(1, V, 2)");
    lake.rename("b", "a");

    assertThat(sync())
        .isEqualTo("reload +1 -0: the new column 'a' may have values in unchanged rows");
    assertEqualToLake();
  }

  @Test
  // followsRenamesDropsAndWideningsAndKeepsItsSnapshots also aligns columns with the source.
  @Tag("slow")
  void undoesTheRenamesAndDropsOfAStatement() {
    commit("id, v, a, b", "(1, V, 1, 2)");
    sync();

    spark.sql("ALTER TABLE vec." + name + " RENAME COLUMN a TO x");
    assertThat(sync()).isEqualTo("update +0 -0");
    spark.sql("ALTER TABLE vec." + name + " DROP COLUMN b");
    spark.sql("ALTER TABLE vec." + name + " ADD COLUMN b INT");
    assertThat(sync())
        .isEqualTo("reload +1 -0: the new column 'b' may have values in unchanged rows");
    assertThat(session.table("vec." + name).columns()).containsExactly("id", "v", "a", "b");
    assertEqualToLake();
  }

  @Test
  void followsARenameFromTheHashesOfRelease020() {
    commit("id, v, a", "(1, V, 1)");
    sync();
    String hashes =
        Stream.of("`id`id int", "`v`v array<float>", "`a`a int")
            .map(column -> Long.toHexString(Keys.hash(column.getBytes(StandardCharsets.UTF_8))))
            .collect(Collectors.joining(","));
    spark.sql("ALTER TABLE vec." + name + " UNSET TBLPROPERTIES ('sync.field-ids')");
    spark.sql(
        "ALTER TABLE vec." + name + " SET TBLPROPERTIES ('sync.column-ids' = '" + hashes + "')");
    assertThat(sync()).isEqualTo("none +0 -0");

    lake.rename("a", "b");
    assertThat(sync()).isEqualTo("update +0 -0");
    assertThat(spark.rows("SELECT b FROM vec." + name)).hasToString("[[1]]");
  }

  @Test
  void commitsNothingOfAVersionWithADuplicateKeyOrAnInvalidRow() {
    commit("id, v, n", "(1L, V, 1), (2L, V, 2)");
    sync();

    commit("id, v, n", "(1L, V, 1), (1L, V, 9), (3L, V, 3)");
    assertThatThrownBy(this::sync).hasMessageContaining("several rows with the key [id] = [1]");
    commit("id, v, n", "(1L, V, 1), (2L, NULL, 2), (NULL, V, 0), (3L, V, 3)");
    assertThatThrownBy(this::sync).hasStackTraceContaining("RefusedRowException");

    assertThat(sync(Map.of("onError", "skip"))).isEqualTo("update +1 -1");
    assertThat(spark.rows("SELECT id FROM vec." + name + " ORDER BY id")).hasToString("[[1], [3]]");
  }

  @Test
  void aNewDimensionKeepsTheRecordsUntilAReload() {
    Map<String, String> skip = Map.of("on-error", "skip");
    commit("id, v", "(1, V), (2, V), (3, V)");
    sync();
    commit("id, v", "(1, V), (2, V), (3, array(1f))");
    assertThat(run(lake::open, skip)).isEqualTo(new SyncOutcome("update", null, 1, 0, 1, 0, 1));

    commit("id, v", "(1, array(1f)), (2, array(1f)), (3, array(1f))");
    assertThatThrownBy(this::sync).hasMessageContainingAll("dimension 1; expected 2", "'reload'");
    assertThatThrownBy(() -> sync(skip)).hasMessageContaining("'vector.v.dimension' = 1");
    assertThat(session.table("vec." + name).count()).isEqualTo(2);

    try (Warnings early = Warnings.of(SystemProcedures.class)) {
      spark.sql("CALL vec.system.create_snapshot('" + name + "', 'monday')");
      assertThat(early.messages()).singleElement().asString().contains("A sync deletes snapshot");
    }
    assertThat(sync(Map.of("reload", "true", "vector.v.dimension", "1")))
        .endsWith("without its snapshots");
    assertEqualToLake();
  }

  @Test
  @Tag("slow") // aNewDimensionKeepsTheRecordsUntilAReload has the same refusal in an update.
  void aReloadThatNobodyAskedForKeepsTheRecordsBesideANewDimension() {
    Map<String, String> options = Map.of("on-error", "skip", "vector.v.dimension", "2");
    commit("id, v, n", "(1, V, 0), (2, V, 0), (3, V, 0)");
    sync(options);

    commit("id, v", "(1, V), (2, array(1f)), (3, array(1f))");
    assertThatThrownBy(() -> sync(options)).hasMessageContaining("'vector.v.dimension' = 1");
    assertThat(session.table("vec." + name).count()).isEqualTo(3);

    assertThat(sync(Map.of("on-error", "skip", "vector.v.dimension", "2", "reload", "true")))
        .startsWith("reload +1 ");
  }

  @Test
  // commitsNothingOfAVersionWithADuplicateKeyOrAnInvalidRow also refuses a null vector.
  @Tag("slow")
  void aNullVectorNamesTheOptionsThatAllowIt() {
    commit("id, v", "(1, V)");
    sync();
    commit("id, v", "(1, V), (2, NULL)");

    assertThatThrownBy(this::sync)
        .hasMessageStartingWith("record 2 has a null in 'v'")
        .hasMessageContaining("the options 'vector.v.nullable' and 'reload' set to true");
    assertThat(sync(Map.of("vector.v.nullable", "true", "reload", "true"))).startsWith("reload +2");
    commit("id, v", "(1, V), (2, NULL), (3, NULL)");
    assertThat(sync()).isEqualTo("update +1 -0");
    assertEqualToLake();
  }

  @Test
  void embedsOnlyChangedTextsAlsoInAReload() {
    commit("id, body, n, secret", "(1, 'a cat', 1, 0), (2, 'a dog', 2, 0), (3, NULL, 3, 0)");
    assertThat(run(lake::open, Map.of("embed", "Body", "columns", "id, body, n")).embedded())
        .isEqualTo(2);

    commit("id, body, n, secret", "(1, 'a cat', 7, 0), (2, 'a ship', 2, 0), (3, NULL, 3, 1)");
    assertThat(run(lake::open, Map.of())).isEqualTo(new SyncOutcome("update", null, 1, 2, 0, 1, 0));
    commit("id, body, n, secret", "(1, 'a cat', 7, 0), (2, 'a ship', 2, 0), (3, 'rain', 3, 1)");
    lake.expireHistory();
    assertThat(run(lake::open, Map.of()).embedded()).isEqualTo(1);

    spark.sql(
        "ALTER TABLE vec."
            + name
            + " SET TBLPROPERTIES ('sync.model' = '0"
            + ",0".repeat(15)
            + "')");
    assertThat(run(lake::open, Map.of()).embedded()).isEqualTo(3);

    Dataset<Row> stored = session.table("vec." + name);
    assertThat(stored.columns()).containsExactly("id", "body", "n", "embedding");
    assertThat(stored.where("embedding = vec.embed(body)").collectAsList()).hasSize(3);

    lake.rename("body", "text");
    spark.sql("ALTER TABLE vec." + name + " RENAME COLUMN embedding TO e");
    commit("id, text, n, secret", "(1, 'a cat', 8, 0), (2, 'a boat', 2, 0), (3, 'rain', 3, 1)");
    assertThat(run(lake::open, Map.of())).isEqualTo(new SyncOutcome("update", null, 3, 2, 0, 1, 0));
    assertThat(spark.rows("SELECT id FROM vec." + name + " WHERE e = vec.embed(text)")).hasSize(3);
  }

  @Test
  @Tag("slow") // DocumentSyncTest also embeds through an endpoint that hangs up or refuses a text.
  void embedsInBatchesThroughAnEndpointThatOnlyTheCallNames(@TempDir Path models)
      throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String folder = endpoint.folder(models.resolve("hosted"), "'max_texts': 2").toString();
      commit("id, body", "(0, NULL)" + "123456789".replaceAll("\\d", ", ($0, 'text $0')"));
      endpoint.thenEmbeds().thenHangsUp();

      assertThat(sync(Map.of("embed", "body", "embed-model", folder))).isEqualTo("load +10 -0");

      List<List<String>> answered = new ArrayList<>(endpoint.inputs());
      answered.remove(1);
      assertThat(answered).allMatch(texts -> texts.size() <= 2).hasSizeLessThan(9);
      assertThat(answered.stream().flatMap(List::stream)).hasSize(9).doesNotHaveDuplicates();
      String embedded =
          "SELECT id FROM vec.%s WHERE embedding = vec.embed(body, '%s')".formatted(name, folder);
      assertThat(spark.rows(embedded)).hasSize(9);
      assertThat(sync(Map.of("embed-model", folder))).isEqualTo("none +0 -0");
      assertThatThrownBy(this::sync).hasMessageContainingAll("model 'hosted@", "'embed-model'");
      endpoint.thenHangsUp();
      assertThatThrownBy(() -> spark.rows("SELECT vec.embed('a query', '" + folder + "')"))
          .hasMessageContaining("Cannot embed with model 'mock'");

      endpoint.refusesTextsWith("taboo");
      commit("id, body", "(1, 'text 1'), (2, 'a taboo'), (3, 'new')");
      assertThatThrownBy(() -> sync(Map.of("embed-model", folder)))
          .hasMessageContaining("record 2: Cannot embed");
      sync(Map.of("embed-model", folder, "on-error", "skip"));
      assertThat(spark.rows("SELECT id FROM vec." + name + " ORDER BY id"))
          .hasToString("[[1], [3]]");
    }
  }

  @Test
  @Tag("slow") // Loads the built-in model in the node and in the tasks.
  void goesOnThroughAChangeOfModel(@TempDir Path models) throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String folder = endpoint.folder(models.resolve("hosted")).toString();
      Map<String, String> old = Map.of("embed", "body", "embed-model", folder);
      commit("id, body", "(1, 'a cat'), (2, 'a ship')");
      sync(old);

      String change =
          "CALL vec.system.change_model('%s', 'all-MiniLM-L6-v2', k => '1')".formatted(name);
      assertThat(spark.rows(change).toString())
          .startsWith("[[embedding,embedding_2,all-MiniLM-L6-v2,embedding_2,2,");
      commit("id, body", "(1, 'a cat'), (2, 'a ship'), (3, 'a pump')");
      assertThat(sync(old)).isEqualTo("update +1 -0");
      assertThat(sync(Map.of("embed-model", folder, "reload", "true"))).doesNotContain("replaced");
      String search =
          "SELECT id FROM vector_search('vec.%s', vec.embed('a pump', '%s'), 1)"
              .formatted(name, folder);
      assertThat(spark.rows(search)).hasToString("[[3]]");

      Map<String, String> replacing =
          Map.of("embed-model", folder, "reload", "true", "vector.embedding.metric", "dot");
      assertThatThrownBy(() -> sync(replacing)).hasMessageContaining("discard its change of model");

      Map<String, String> reload = Map.of("embed-model", folder, "reload", "true");

      spark.sql("ALTER TABLE vec." + name + " DROP COLUMN embedding");
      assertThatThrownBy(() -> spark.rows(search)).hasMessageContaining("model was changed");
      commit("id, body", "(1, 'a cat'), (2, 'a boat'), (3, 'a pump')");
      assertThatThrownBy(() -> sync(old)).hasMessageContaining("was changed to the model");
      assertThatThrownBy(() -> sync(reload)).hasMessageContaining("not 'body' with 'hosted@");
      assertThatThrownBy(() -> sync(Map.of("embed", "id", "embed-model", "all-MiniLM-L6-v2")))
          .hasMessageContainingAll("not 'id'", "vicinal.embedding.embedding_2.source");
      assertThat(sync(Map.of("embed-model", "all-MiniLM-L6-v2"))).isEqualTo("update +1 -0");
      assertThat(spark.rows("SELECT id FROM vec." + name + " WHERE size(embedding_2) = 384"))
          .hasSize(3);
    }
  }

  @ParameterizedTest
  @CsvSource({"NULL, true", "array(1f), false"})
  // keepsDoublesBesideAnEmbeddingUnlessAPropertyMakesThemVectors also has a second array.
  @Tag("slow")
  void indexesTheOnlyArrayBesideAnEmbeddingUnlessItsLengthsDiffer(String second, boolean indexed) {
    commit("id, body, Image", "(1, 'a cat', V), (2, NULL, " + second + ")");
    sync(Map.of("embed", "body", "vector.embedding.metric", "dot"));
    commit("id, body, Image", "(1, 'a cat', V), (2, NULL, V)");

    assertThat(sync()).isEqualTo("update +1 -0");
    assertThat(spark.database().collection(name).schema().findVectorField("Image").isPresent())
        .isEqualTo(indexed);
  }

  @Test
  void keepsDoublesBesideAnEmbeddingUnlessAPropertyMakesThemVectors() {
    commit("id, body, location", "(1, 'a cat', array(0.1d, 0.2d))");

    sync(Map.of("embed", "body"));
    assertThat(storedLocation()).containsExactly(0.1, 0.2);

    sync(Map.of("reload", "true", "vector.location.metric", "euclidean"));
    assertThat(storedLocation()).containsExactly((double) 0.1f, (double) 0.2f);
  }

  private List<Double> storedLocation() {
    return session.table("vec." + name).select("location").first().getList(0);
  }

  @Test
  void takesOverOtherRecordsOnlyByAReloadThatSucceeds() {
    spark.sql("CREATE TABLE vec." + name + " AS SELECT 9 AS id, " + V + " AS v");
    commit("id, v", "(1, V), (2, NULL)");
    assertThatThrownBy(() -> sync(Map.of("reload", "true"))).hasStackTraceContaining("record 2");
    commit("id, v", "(1, V)");

    assertThatThrownBy(this::sync)
        .hasMessageContaining("has records of its own; to replace its records with those of lake");
    assertThat(sync(Map.of("reload", "true"))).isEqualTo("load +1 -0");
    assertThat(sync()).isEqualTo("none +0 -0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(2, V)", "('of another type', V)"})
  void aSyncThatIsOvertakenCommitsNothing(String row) {
    commit("id, v", "(1, V)");
    sync();
    commit("id, v", row);
    Supplier<LakeTable> overtaken =
        () -> {
          LakeTable older = lake.open();
          commit("id, v", "(3, V)");
          sync();
          return older;
        };

    assertThatThrownBy(() -> run(overtaken, Map.of())).hasMessageContaining("by somebody else");
    assertEqualToLake();
    assertThatThrownBy(() -> sync(Map.of("shards", "2")))
        .hasMessageContaining("differs in [shards]; to rebuild it, set the option 'reload'");
  }

  @Test
  void goesOnWithItsOptionsAfterASplit() {
    commit("id, v", "(1, V)");
    sync(Map.of("shards", "1"));
    SparkFixture.split(spark.restUri(), name, 2);
    commit("id, v", "(1, V), (2, V)");

    assertThat(sync(Map.of("shards", "1"))).isEqualTo("update +1 -0");
    assertThat(spark.database().collection(name).spec().shards()).isEqualTo(2);
  }

  @Test
  @Tag("slow") // This checks the wording of nine errors, each of which takes a call of its own.
  void refusesBadInputWithItsRemedy() {
    commit("doc, v", "(1, V)");
    assertThatThrownBy(this::sync)
        .hasMessageContaining("ALTER TABLE lake SET TBLPROPERTIES ('primary-key' = 'COLUMNS')");
    assertThatThrownBy(() -> sync(Map.of("primary-key", "doc", "embed", "v")))
        .hasMessageContaining("of type ARRAY<FLOAT>; expected a STRING");
    spark.sql("CREATE TABLE vec." + name + " AS SELECT 9 AS id, array(1f) AS v");

    assertThatThrownBy(() -> spark.sql("CALL vec.system.sync('vec." + name + "', 'c')"))
        .hasMessageContaining("without a change feed; expected an Iceberg or Delta table");
    assertThatThrownBy(() -> spark.sql("CALL vec.system.sync('t', 'c', map('embedd', 1))"))
        .hasMessageContaining("option 'embedd' of sync is unknown");
    assertThatThrownBy(() -> spark.sql("CALL vec.system.sync('t', 'c', every => 'often')"))
        .hasMessageContaining("expected an interval such as");
    for (String source : List.of("absent", "/data/docs", "")) {
      assertThatThrownBy(() -> TableSync.of(session, source, "vec.default.c").run())
          .hasMessageContaining("source '" + source + "' is not a table");
    }
    assertThatThrownBy(() -> TableSync.of(session, "t", "c"))
        .hasMessageContaining("expected CATALOG.NAME");
    assertThat(SyncMetrics.of("vec", "c").metricRegistry().counter("failures").getCount())
        .isEqualTo(4);
  }

  private void commit(String columns, String values) {
    lake.commit(columns, values.replace("V", V));
  }

  private String sync() {
    return sync(Map.of());
  }

  private String sync(Map<String, String> options) {
    SyncOutcome done = run(lake::open, options);
    return "%s +%d -%d".formatted(done.action(), done.upserted(), done.deleted())
        + (done.reason() == null ? "" : ": " + done.reason());
  }

  private SyncOutcome run(Supplier<LakeTable> source, Map<String, String> options) {
    return CollectionSync.run(
        source,
        new ConnectionSettings(spark.uri(), null, 30, 10),
        name,
        SyncOptions.of(options, CaseInsensitiveStringMap.empty()));
  }

  private void assertEqualToLake() {
    assertThat(session.table("vec." + name).collectAsList())
        .containsExactlyInAnyOrderElementsOf(lake.latest().collectAsList());
  }
}
