package io.vicinal.server.backfill;

import static io.vicinal.server.backfill.Films.eventually;
import static io.vicinal.server.backfill.Films.film;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.backfill.VectorFill;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.backfill.FillRequest;
import io.vicinal.server.TestNode;
import io.vicinal.server.text.DocumentModels;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backfills on one node, with a model whose vectors are known. */
class BackfillTest {
  private static MockEndpoint endpoint;
  private static TestNode node;
  private static RemoteDatabase database;
  private static String model;

  private int earlierRequests;

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    endpoint = MockEndpoint.start().refusesTextsWith("poison");
    model = Films.modelIn(endpoint.folder(data.resolve("models/mock"), "'max_texts': 16"));
    node = TestNode.start(data.resolve("node"), "embedding.models=" + data.resolve("models"));
    database = node.connect();
  }

  @BeforeEach
  void countRequests() {
    earlierRequests = endpoint.inputs().size();
  }

  @AfterAll
  static void stop() {
    database.close();
    node.close();
    endpoint.close();
  }

  @Test
  void fillsANewFieldByItselfAndEmbedsEqualTextsOnce() {
    Films films = films("itself").create("", 300, id -> id == 0 ? " " : "film " + id % 100);

    assertThat(films.addField()).contains("vicinal.embedding.w.incomplete");

    eventually(films::assertFilled);
    assertThat(sent()).hasSize(100).doesNotHaveDuplicates();
    assertThat(node.get("/v1/jobs").body()).contains("filled 'w' in 299 of 299 records");
  }

  @ParameterizedTest
  @ValueSource(strings = "versionField")
  @FullRunSource("partitionKey")
  void writesAVectorOnlyForAnUnchangedTextThatLacksOne(String role) {
    Films films =
        manual(
            films(role.toLowerCase(Locale.ROOT)).create("'" + role + "': 'year',", 4, id -> "Up"));
    RemoteCollection earlier = films.open();
    earlier.upsert(List.of(film(2, "Up")));
    earlier.delete(List.of(RecordId.of(3)));
    // The shards map the guard to the schema of their last write.
    films.post("schema", "{'changes': [{'op': 'add', 'path': ['note'], 'type': 'string'}]}");
    films.open().upsert(LongStream.range(10, 20).mapToObj(id -> film(id, "")).toList());
    List<VectorRecord> expected = films.records();
    DenseVector vector = DenseVector.of(7, 8, 9);
    List<VectorFill> fills =
        LongStream.range(0, 4)
            .mapToObj(id -> new VectorFill(RecordId.of(id), id == 0 ? "Former" : "Up", vector))
            .toList();

    assertThatThrownBy(() ->
            earlier.fillVectors(FillRequest.of(new EmbeddingSource("w", "title", "other"), fills)))
        .hasMessageContaining("the model 'other'");
    assertThat(
            earlier
                .fillVectors(FillRequest.of(new EmbeddingSource("w", "title", model), fills))
                .upserted())
        .isOne();

    VectorRecord filled = film(1, "Up");
    expected.set(
        expected.indexOf(filled),
        new VectorRecord(
            filled.id(), Map.of("v", DenseVector.of(1, 2), "w", vector), filled.attributes()));
    assertThat(films.records()).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void changesNothingElseInChunks() {
    String definition =
        """
        {'name': 'chunks', 'shards': 2, 'primaryKey': ['doc', 'n'], 'partitionKey': 'doc',
         'vectors': {'v': {'metric': 'dot', 'dimension': 3, 'source': 'title', 'model': '%s',
                           'splitter': {'tokens': 16, 'overlap': 0}}},
         'attributes': {'doc': 'string', 'n': 'int64', 'title': 'string'}}
        """
            .formatted(model);
    node.post("/v1/collections", definition);
    Films films = films("chunks");
    for (String id : List.of("a", "b", "c")) {
      films.post(
          "documents",
          "{'changes': [{'upsert': {'id': '%s', 'attributes': {'title': '%s'}}}]}"
              .formatted(id, "Prime the pump with clean water first. ".repeat(3)));
    }
    List<VectorRecord> before = films.records();
    Set<String> columns = Projection.ALL.allFields(films.open().schema());

    assertThat(manual(films).open().backfill("w").filled())
        .isEqualTo(before.size())
        .isGreaterThan(3);

    films.assertFilled();
    assertThat(films.records())
        .map(each -> each.only(columns))
        .containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void namesARefusedTextAndIsCompleteOnceItIsGone() {
    Films films = manual(films("refused").create("", 40, id -> id == 7 ? "poison" : "film " + id));

    BackfillResult result = films.open().backfill("w");

    assertThat(List.of(result.filled(), result.refused())).containsExactly(39L, 1L);
    assertThat(result.refusals()).singleElement().asString().startsWith("record 7: ");
    assertThat(films.isComplete()).isFalse();
    films.open().delete(List.of(RecordId.of(7)));
    eventually(films::assertFilled);
  }

  @Test
  void waitsOutAnOutageAndKeepsTheVectorsOfAFailedJob() {
    Films films = manual(films("outage").create("", 48, id -> "film " + id));
    endpoint
        .thenResponds(503, "busy", Map.of())
        .thenEmbeds()
        .thenResponds(200, "{'data': []}", Map.of());

    assertThatThrownBy(() -> films.open().backfill("w")).isInstanceOf(VicinalException.class);

    eventually(films::assertFilled);
    assertThat(sent()).as("with those of the two failed requests").hasSize(48 + 2 * 16);
  }

  @Test
  void staysStoppedAfterACancel() {
    Films films = manual(films("cancelled").create("", 100, id -> "film " + id));
    assertThat(films.open().estimateBackfill("w").tokens()).isBetween(100L, 1000L);
    assertThat(sent()).isEmpty();
    String job = films.startJob(1);
    assertThat(films.startJob(1)).isEqualTo(job);
    eventually(() -> assertThat(films.open().estimateBackfill("w").rows()).isEqualTo(36));

    node.post("/v1/jobs/" + job + "/cancel", "");

    eventually(() -> assertThat(films.runner()).contains("manual"));
    assertThat(films.isComplete()).isFalse();
    assertThat(films.open().backfill("w", 1_000_000).filled()).isEqualTo(36);
    films.assertFilled();
  }

  @Test
  void fillsATransactionThatWasStagedBeforeTheFieldExisted() {
    Films films = films("late").create("", 0, id -> "");
    Staging staging = films.open().staging();
    List<Mutation> late =
        LongStream.range(0, 1001)
            .<Mutation>mapToObj(id -> new Mutation.Upsert(film(id, "film " + id % 20)))
            .toList();
    StagedPart part = staging.stage(late, Duration.ofMinutes(5));
    films.set("backfill-rate", "1");
    assertThat(films.addField()).doesNotContain("incomplete");

    staging.commit(staging.claim("late"), 1, List.of(part), CommitMode.APPEND);

    eventually(() -> assertThat(sent()).isNotEmpty());
    assertThat(films.isComplete()).as("so that searches stay with the field").isTrue();
    films.set("backfill-rate", "1000000");
    eventually(films::assertFilled);
  }

  @Test
  @Tag("slow") // waitsOutAnOutageAndKeepsTheVectorsOfAFailedJob also resumes a failed job.
  void fillsALenientSourceOnRequestAndResumesIt() {
    Films films = withUnfilledField("lenient").set("backfill", "manual");
    assertThatThrownBy(() -> films.open().backfill("w"))
        .hasMessageContainingAll("w.source", "w.mode");
    films.set("mode", "lenient").set("source", "year");
    assertThatThrownBy(() -> films.open().backfill("w")).hasMessageContaining("'year' has lapsed");
    films.set("source", "title");
    List<VectorFill> stale =
        List.of(new VectorFill(RecordId.of(0), "Former", DenseVector.of(7, 8, 9)));
    films.open().fillVectors(FillRequest.of(new EmbeddingSource("w", "title", model), stale));
    assertThat(films.open().estimateBackfill("w").rows()).isEqualTo(3);

    endpoint.thenResponds(200, "{'data': []}", Map.of());
    films.startJob(1000);

    eventually(films::assertFilled);
  }

  @Test
  void aLenientWriteWaitsOutARateLimitAndIsBackfilledAfterAnOutage() {
    Films films = films("limited").create("", 0, id -> "");
    films.addField();
    films.set("mode", "lenient");
    String path = "/v1/collections/limited/records";
    String write =
        "{'records': [{'id': 1, 'vectors': {'v': [1, 2]}, 'attributes': {'title': '%s'}}]}";

    endpoint.thenResponds(429, "{}", Map.of("retry-after-ms", "10"));
    assertThat(node.post(path, write.formatted("Up")).header("x-vicinal-warning")).isEmpty();
    films.assertFilled();

    endpoint.thenResponds(503, "{}", Map.of());
    assertThat(node.post(path, write.formatted("Heat")).header("x-vicinal-warning"))
        .contains("without a new vector in [w]");
    eventually(films::assertFilled);
  }

  @Test
  void findsTheGapsOfALenientSourceInItsRecordsAndOnlyPausesForACancel() {
    // As after a restart, this node has not seen the endpoint fail a write.
    Films films = withUnfilledField("forgotten").set("backfill-rate", "1");
    films.open().upsert(LongStream.range(3, 100).mapToObj(id -> film(id, "film " + id)).toList());
    films.set("mode", "lenient").set("source", "title");
    eventually(() -> assertThat(films.open().estimateBackfill("w").rows()).isLessThan(100));

    node.post("/v1/jobs/" + films.startJob(1) + "/cancel", "");

    eventually(() -> assertThat(films.runner()).contains("paused"));
    films.set("backfill", "manual");
  }

  @Test
  @Tag("slow") // staysStoppedAfterACancel also keeps a field manual after a cancel.
  void aCompleteFieldStaysManualAfterACancelAndAfterASuccess() {
    Films films = withUnfilledField("asked").set("backfill", "manual");
    films.open().upsert(LongStream.range(3, 100).mapToObj(id -> film(id, "film " + id)).toList());
    films.set("mode", "lenient").set("source", "title");

    node.post("/v1/jobs/" + films.startJob(1) + "/cancel", "");
    eventually(() -> assertThat(films.runner()).contains("manual"));

    assertThat(films.open().backfill("w", 1_000_000).filled()).isPositive();
    assertThat(films.runner()).contains("manual");
  }

  @Test
  void takesAFieldBackFromALostDriverAndAfterAPause(@TempDir Path data) {
    CollectionSchema schema = manual(films("leased").create("", 0, id -> "")).open().schema();
    BackfillProperties properties = new BackfillProperties("w");
    try (ShardedDatabase own = ShardedDatabase.open(data, ShardedOptions.DEFAULT)) {
      Function<String, Optional<String>> runnerOf =
          name -> properties.runner(own.collection(name).schema());
      Map.of("lost", "spark:1", "resting", "paused", "kept", "manual")
          .forEach((name, runner) -> {
            own.createCollection(CollectionSpec.of(name, schema));
            own.updateSchema(name, List.of(properties.setRunner(Optional.of(runner))));
            properties.renew(own, name, "spark:1", 1);
          });
      own.updateSchema("kept", present -> List.of(properties.claim(present, "spark:2")));
      properties.renew(own, "kept", "spark:2", 1);
      assertThat(runnerOf.apply("kept")).contains("spark:2");
      new BackfillClaim(own, "lost", "w").expire("spark:1");
      assertThat(runnerOf.apply("lost")).as("renewed meanwhile").contains("spark:1");

      Backfills backfills = new Backfills(own, feature -> true, DocumentModels.NONE, () -> false);
      BackfillWatch watch = BackfillWatch.start(own, backfills, Duration.ZERO);
      try (watch) {
        eventually(() ->
            assertThat(List.of("lost", "resting", "kept"))
                .map(runnerOf)
                .isEqualTo(List.of(Optional.empty(), Optional.empty(), Optional.of("manual"))));
      }
    }
  }

  @Test
  void aFieldThatHadItsModelServesTextsWhileItIsFilled() {
    Films films = withUnfilledField("serving").set("backfill", "manual").set("source", "title");

    assertThat(films.post("search", "{'text': 'Up', 'k': 1}").toString()).contains("neighbors");
    assertThat(films.open().backfill("w").filled()).isEqualTo(3);
  }

  @Test
  void aRenamedFieldHasAlwaysHadItsSourceButANewFieldOfItsNameHasNot() {
    CollectionSchema schema = manual(films("always").create("", 0, id -> "")).open().schema();
    EmbeddingSource source = new EmbeddingSource("w", "title", model);
    List<SchemaChange> changes = new ArrayList<>();
    changes.add(new SchemaChange.Rename("w", "x"));
    changes.add(new SchemaChange.Add(schema.vectorField("w")));
    changes.addAll(source.changes());
    SchemaHistory first = SchemaHistory.of(schema);

    SchemaHistory history = first.with(first.current().after(changes));

    assertThat(history.hasAlwaysHad(new EmbeddingSource("x", "title", model))).isTrue();
    assertThat(history.hasAlwaysHad(source)).isFalse();
  }

  @Test
  void theMarkFollowsARenameAndEndsWithTheSource() {
    Films films = manual(films("renamed").create("", 1, id -> "Up"));

    films.post("schema", "{'changes': [{'op': 'rename', 'path': ['w'], 'name': 'x'}]}");
    assertThat(EmbeddingSource.isComplete(films.open().schema(), "x")).isFalse();
    assertThat(films.post("schema", "{'changes': [{'op': 'drop', 'path': ['title']}]}").toString())
        .doesNotContain("incomplete");
  }

  @Test
  void refusesAtOnceUntilAllNodesAreUpgraded(@TempDir Path data) {
    try (ShardedDatabase mixed = ShardedDatabase.open(data, ShardedOptions.DEFAULT)) {
      Backfills backfills =
          new Backfills(mixed, feature -> feature.version() < 17, DocumentModels.NONE, () -> false);
      BackfillRequest request = new BackfillRequest("w", null, null);

      assertThatThrownBy(() -> backfills.start("films", request))
          .hasMessageContaining("needs format version 17");
      assertThatThrownBy(() -> backfills.estimate("films", "w"))
          .hasMessageContaining("needs format version 17");
      assertThat(backfills.mayStartUnasked()).isFalse();
    }
  }

  @Test
  void refusesBadRequests() {
    Films films = manual(films("bad").create("", 1, id -> "Up"));

    Map.of(
            "{}",
            "field",
            "{'field': 'x'}",
            "UNKNOWN_FIELD",
            "{'field': 'v'}",
            "has no source",
            "{'field': 'w', 'rate': 0}",
            "rate is 0")
        .forEach((body, error) ->
            assertThat(node.post("/v1/collections/bad/backfill", body).body()).contains(error));
    assertThatThrownBy(() -> films.set("backfill-rate", "fast")).hasMessageContaining("per second");
    assertThat(films.runner()).contains("manual");
  }

  private static Films films(String name) {
    return new Films(node, database, name, model);
  }

  /** As an earlier release leaves it: {@code w} has a model, but no source and no vectors. */
  private static Films withUnfilledField(String name) {
    Films films = films(name).create("", 3, id -> "film " + id);
    database.updateSchema(
        name,
        List.of(
            new SchemaChange.Add(VectorField.of("w", 3, Metric.DOT).asNullable()),
            new SchemaChange.SetProperty("embedding.w.model", Optional.of(model))));
    return films;
  }

  private static Films manual(Films films) {
    films.set("backfill", "manual").addField();
    return films;
  }

  private List<String> sent() {
    return endpoint.inputs().stream().skip(earlierRequests).flatMap(List::stream).toList();
  }
}
