package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Existing;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.model.ModelChange;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.MockEndpoint;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes between models of one dimension, so that only the results show a wrong field. */
class ChangeModelCommandTest {
  private static final String PROMPT = "new ";
  private static final List<String> TITLES =
      List.of("Up", "Heat", "Alien", "Brazil", "Vertigo", "Rashomon");

  private static MockEndpoint endpoint;
  private static TestNode node;
  private static RemoteDatabase database;
  private static String first;
  private static String second;

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    endpoint = MockEndpoint.start();
    first = modelIn(endpoint.folder(data.resolve("models/first")));
    second =
        modelIn(
            endpoint.folder(
                data.resolve("models/second"),
                "'document_prompt': 'new ', 'query_prompt': 'new ', 'max_text_bytes': 100"));
    endpoint.folder(data.resolve("models/twin@1"), "'document_prompt': 'one '");
    endpoint.folder(data.resolve("models/twin@2"), "'document_prompt': 'two '");
    node = TestNode.start(data.resolve("node"), "embedding.models=" + data.resolve("models"));
    database = node.connect();
  }

  @AfterAll
  static void stop() {
    database.close();
    node.close();
    endpoint.close();
  }

  @Test
  void textsFollowTheSwitchAndVectorsStay() {
    RemoteCollection films = create("films");
    int before = endpoint.inputs().size();
    assertThat(done("change-model films --estimate " + second)).contains("6 texts");
    assertThat(films.currentSchema()).isEqualTo(films.schema());

    assertThat(done("change-model films --prepare " + second))
        .contains("results: 1.000", "use 'v'");
    assertThat(endpoint.inputs().stream().skip(before).flatMap(List::stream)).hasSameSizeAs(TITLES);
    assertSearchesWith("", films);
    assertThat(run("alter films --drop v --yes").err()).contains("not switched to 'v_2'");

    assertThat(films.changeModel(ModelChangeRequest.to(second)).activeField()).isEqualTo("v_2");
    assertSearchesWith(PROMPT, films);
    assertFindsHeat("films", vectorKey(""));
    assertFindsHeat("films", "'field': 'v', 'text': 'Heat'");
    assertThat(post("films/embed", "{'texts': ['Heat']}").json().at("/vectors/0/1").asInt())
        .isEqualTo("Heat".length());
    String like = "{'k': 5, 'recommend': {'positive': [1]}%s}";
    assertThat(neighbors("films", like.formatted("")))
        .isEqualTo(neighbors("films", like.formatted(", 'field': 'v_2'")));

    done("change-model films --undo");
    assertSearchesWith("", films);
    done("change-model films " + second);
    done("alter films --drop v --yes");
    assertSearchesWith(PROMPT, films);
    assertThat(node.post("/v1/collections/films/search", "{'k': 1, " + vectorKey("") + "}").body())
        .contains("name the field 'v_2'");
    assertFindsHeat("films", "'field': 'v_2', " + vectorKey(PROMPT));

    assertThat(done("change-model films " + first)).contains("use 'v_3'");
    assertSearchesWith("", films);
  }

  @Test
  void anUndoFindsTheTextsThatWerePatchedInAFieldWithoutASource() {
    create("stale");
    setProperty("stale", "vicinal.embedding.v.source", Optional.empty());
    done("change-model stale --source title " + second);
    patch("stale", 0, "Ran");
    // The node lacks the old model for a while.
    setProperty("stale", "vicinal.embedding.v.backfill", Optional.of("manual"));
    setProperty("stale", "embedding.v.model", Optional.of("absent"));
    patch("stale", 1, "Jaws");
    assertThat(run("change-model stale --undo").err()).contains("no vector for 1 of");
    setProperty("stale", "embedding.v.model", Optional.of(first));

    done("change-model stale --undo");

    assertThat(database.collection("stale").schema().layout().properties())
        .containsEntry("vicinal.embedding.v.backfill", "manual");

    assertThat(
            database
                .collection("stale")
                .get(List.of(RecordId.of(0), RecordId.of(1)), Projection.ALL))
        .map(film -> film.vectors().get("v"))
        .containsExactly(
            DenseVector.of(MockEndpoint.vector("Ran")),
            DenseVector.of(MockEndpoint.vector("Jaws")));
  }

  @Test
  void anUpsertThatResendsTheFormerVectorLeavesNoStaleOneInTheOldField() {
    create("resent");
    setProperty("resent", "vicinal.embedding.v.backfill", Optional.of("manual"));
    setProperty("resent", "vicinal.embedding.v.mode", Optional.of("lenient"));
    RemoteCollection earlier = database.collection("resent");
    done("change-model resent " + second);
    RemoteCollection films = database.collection("resent");

    // An edit, its retry, and a second edit of the same copy.
    for (String title : List.of("Ran", "Ran", "Jaws")) {
      assertThat(upsert(earlier, title, vectorOf("Up"))).contains(vectorOf(title));
    }
    DenseVector own = DenseVector.of(7, 8, 9);
    assertThat(upsert(films.withModels(Map.of("v", first)), "Own", own)).contains(own);
    assertThat(upsert(films, "Own", own)).as("with an unchanged text").contains(own);

    for (String attempt : List.of("an edit in an outage", "its retry")) {
      endpoint.thenResponds(503, "{}", Map.of());
      // With the new field's vector, only the old model is called.
      films
          .withModels(Map.of("v_2", second))
          .upsert(
              List.of(
                  new VectorRecord(
                      RecordId.of(0), Map.of("v", own, "v_2", own), Map.of("title", "Down"))));
      assertThat(films.get(List.of(RecordId.of(0)), Projection.of("v")).get(0).vectors())
          .as(attempt)
          .isEmpty();
    }
    assertThatThrownBy(() -> upsert(films.withModels(Map.of("v", second)), "Ran", own))
        .hasMessageContaining(second);
    assertThat(upsert(films.withModels(Map.of("v", first)), "Own", own)).contains(own);

    setProperty("resent", "embedding.v.model", Optional.of("absent"));
    assertThat(upsert(films, "Ran", own)).isEmpty();
    assertThat(upsert(films, "Heat", vectorOf("Heat"))).contains(vectorOf("Heat"));
  }

  @Test
  void confirmsTheSourceOfTheOldFieldInOneCall() {
    createWithRequiredVector("sampled", vectorOf("Up"));
    List<String> titles = List.of("Sample", "Another sample");
    for (String title : titles) {
      database
          .collection("sampled")
          .upsert(
              List.of(
                  new VectorRecord(
                      RecordId.of(titles.indexOf(title)),
                      Map.of("v", vectorOf(title)),
                      Map.of("title", title))));
    }

    done("change-model sampled --source title " + second);

    assertThat(endpoint.inputs()).contains(titles);
  }

  @Test
  void anOldFieldOfAnotherTextKeepsItsVectorsAndRefusesAnUndo() {
    VectorRecord film = createWithRequiredVector("foreign", DenseVector.of(-7, 8, -9));
    done("change-model foreign --source title " + second);

    patch("foreign", 0, "Ran");

    assertThat(database.collection("foreign").get(List.of(film.id()), Projection.of("v")))
        .map(VectorRecord::vectors)
        .containsExactly(film.vectors());
    assertThat(run("change-model foreign --undo").err()).contains("no source", "v_2.switched");
  }

  @Test
  void aPatchCannotLeaveAStaleVectorInAnOldFieldThatIsNotNullable() {
    createWithRequiredVector("required", DenseVector.of(MockEndpoint.vector("Up")));
    endpoint.thenResponds(503, "{}", Map.of());
    done("change-model required --source title " + second);
    AtomicBoolean isDown = new AtomicBoolean(true);
    endpoint.refuses(texts -> texts.contains("Late") && isDown.getAndSet(false), 503, "{}");
    patch("required", 0, "Late");
    assertThat(isDown).isFalse();
    isDown.set(true);
    endpoint.refuses(texts -> texts.contains("Later") && isDown.getAndSet(false), 503, "{}");
    assertThatThrownBy(() -> upsert(database.collection("required"), "Later", vectorOf("Up")))
        .hasMessageContaining("Try again later");
    assertThat(upsert(database.collection("required"), "Later", vectorOf("Up")))
        .contains(vectorOf("Later"));
    endpoint.refuses(texts -> texts.contains("Banned"), 400, "{}");

    patch("required", 0, "Heat");
    assertThatThrownBy(() -> patch("required", 0, "Banned")).hasMessageContaining("drop the field");

    assertThatThrownBy(() -> upsert(database.collection("required"), "Banned", vectorOf("Heat")))
        .hasMessageContaining("drop the field");
    done("change-model required --undo");
    assertFindsHeat("required", "'text': 'Heat'");
  }

  @Test
  void aDeclarationTakesALabelThatOnlyOneModelHas() {
    String field = "{'metric': 'dot', 'dimension': 3, 'source': 'title', 'model': '%s'}";
    String create = "{'name': 'short', 'attributes': {'title': 'string'}, 'vectors': {'v': %s}}";

    assertThat(node.post("/v1/collections", create.formatted(field.formatted("twin"))).body())
        .contains("has several", "twin@1@", "twin@2@");
    assertThat(node.post("/v1/collections", create.formatted(field.formatted("first"))).body())
        .contains(first);
    String add =
        "{'changes': [{'op': 'add', 'path': ['w'], 'vector': %s}]}"
            .formatted(field.formatted("second"));
    assertThat(post("short/schema", add).body()).contains(second);
    CollectionSchema altered =
        database
            .alterCollection("short", new EmbeddingSource("w", "title", "first")::applyTo)
            .schema();
    assertThat(altered.layout().properties()).containsEntry("embedding.w.model", first);
    setProperty("short", "vicinal.embedding.w.mode", Optional.of("lenient"));
    setProperty("short", "embedding.w.model", Optional.of("second"));
    assertThat(database.collection("short").schema().layout().properties())
        .containsEntry("embedding.w.model", second);
  }

  @Test
  void aSwapOfNamesIsNoChangeOfModel() {
    create("swapped");
    done("change-model swapped " + second);
    CollectionSchema before = database.collection("swapped").schema();

    RemoteCollection swapped =
        database.updateSchema(
            "swapped",
            List.of(
                new SchemaChange.Rename(List.of("v"), "x"),
                new SchemaChange.Rename(List.of("v_2"), "v"),
                new SchemaChange.Rename(List.of("x"), "v_2")));

    assertThat(ModelChange.warning(before, swapped)).isEmpty();
    assertSearchesWith(PROMPT, swapped);
  }

  @Test
  void anUpsertKeepsTheNewVectorOfAnUnchangedText() {
    create("unchanged");
    done("change-model unchanged " + second);
    RemoteCollection films = database.collection("unchanged");
    // The node's cache of recent texts cannot supply this vector.
    DenseVector stored = DenseVector.of(7, 8, 9);
    films
        .withModels(Map.of("v_2", second))
        .upsert(
            List.of(
                new VectorRecord(RecordId.of(0), Map.of("v_2", stored), Map.of("title", "Up"))));

    films.upsert(List.of(film(0, "Up"), film(1, "Ran")));

    assertThat(films.get(List.of(RecordId.of(0), RecordId.of(1)), Projection.ALL))
        .map(film -> film.vectors().get("v_2"))
        .containsExactly(stored, DenseVector.of(MockEndpoint.vector(PROMPT + "Ran")));
  }

  @Test
  void aSyncTakesTheSourceOfTheNewField() {
    create("synced");
    database.updateSchema(
        "synced",
        List.of(
            new SchemaChange.Add(new Attribute("body", ScalarType.STRING)),
            new SchemaChange.SetProperty("sync.embed", Optional.of("title")),
            new SchemaChange.SetProperty("sync.embed-into", Optional.of("v"))));

    done("change-model synced --source body " + second);
    done("alter synced --drop v --yes");

    assertThat(database.collection("synced").schema().layout().properties())
        .containsEntry("sync.embed", "body");
  }

  @Test
  void anEstimateIsNoJobOfTheKindThatBlocksAChange() {
    create("estimated");
    String request = "{'mode': 'estimate', 'model': '" + second + "'}";

    assertThat(post("estimated/change-model?wait=false", request).json().get("kind").asText())
        .isEqualTo("estimate");
    done("change-model estimated " + second);
  }

  @Test
  void snapshotsAndRenamesKeepTheChoice() {
    RemoteCollection films = create("kept");
    films.createSnapshot("before", Optional.empty());
    done("change-model kept " + second);
    films.createSnapshot("switched", Optional.empty());
    done("alter kept --rename v:old --rename v_2:young --yes");
    assertSearchesWith(PROMPT, database.collection("kept"));
    done("alter kept --drop old --yes");

    assertSearchesWith(PROMPT, database.collection("kept@switched"));
    assertSearchesWith("", database.collection("kept@before"));
    database.restoreCollection("kept@before", "kept", Existing.REPLACED);
    assertSearchesWith("", database.collection("kept"));
    assertFindsHeat("kept", vectorKey(""));
    done("change-model kept " + second);
    assertSearchesWith(PROMPT, database.collection("kept"));
  }

  @Test
  void aFailedChangeDoesNotSwitchAndCanBeRepeated() {
    RemoteCollection films = create("failed");
    films.upsert(List.of(film(9, "Taboo")));
    endpoint.refusesTextsWith(PROMPT + "Taboo");
    assertThat(run("change-model failed " + second).err()).contains("refuses", "record 9");
    films.delete(List.of(RecordId.of(9)));
    assertSearchesWith("", films);
    assertThat(run("change-model failed " + first).err()).contains("has not ended");

    assertThat(run("change-model failed -k 1 --min-overlap 1 " + second).err())
        .contains("the overlap is 0.");
    assertSearchesWith("", films);
    done("change-model failed -k 1 --min-overlap 1 --query Heat --query Up " + second);
    assertSearchesWith(PROMPT, films);
  }

  @Test
  void refusesBeforeAnythingChanges() {
    RemoteCollection films = create("refused");
    Map.of(
            "absent",
            "lacks the model 'absent'",
            first,
            "already has the model",
            second + " --source year",
            "expected a string column",
            second + " --new-field title",
            "there is a column 'title'",
            second + " --min-overlap 2",
            "expected 0 to 1",
            second + " --query=",
            "not blank",
            "--undo",
            "no old field")
        .forEach((options, error) ->
            assertThat(run("change-model refused " + options).err()).contains(error));
    films.createSnapshot("monday", Optional.empty());
    assertThat(run("change-model refused@monday " + second).err()).contains("snapshot");
    assertThat(films.currentSchema()).isEqualTo(films.schema());
  }

  @Test
  void aTextPassesOverAnIncompleteFieldAndAnEarlierHandleOverAnUnrelatedOne() {
    RemoteCollection films = create("added");
    List<SchemaChange> changes = new ArrayList<>();
    changes.add(new SchemaChange.Add(VectorField.of("w", 3, Metric.DOT).asNullable()));
    changes.addAll(new EmbeddingSource("w", "title", second).changes());
    changes.add(
        new SchemaChange.SetProperty("vicinal.embedding.w.backfill", Optional.of("manual")));
    database.updateSchema("added", changes);
    assertSearchesWith("", films);

    post("added/backfill", "{'field': 'w'}");
    assertHybridWith("", films);
    done("change-model added --field v " + second);
    assertHybridWith(PROMPT, films);
  }

  @Test
  @Tag("slow") // It is a rare interleaving; snapshotsAndRenamesKeepTheChoice also renames.
  void aChangeFollowsARenamedTextColumn() {
    RemoteCollection films = create("retitled");
    films.upsert(LongStream.range(10, 200).mapToObj(id -> film(id, "Reel " + id)).toList());
    setProperty("retitled", "vicinal.embedding.v_2.backfill-rate", Optional.of("1"));
    String change = startJob("retitled/change-model", "{'model': '" + second + "'}");
    awaitJob(change, "filled 'v_2'");

    database.updateSchema(
        "retitled",
        List.of(
            new SchemaChange.Rename(List.of("title"), "name"),
            new SchemaChange.SetProperty(
                "vicinal.embedding.v_2.backfill-rate", Optional.of("100000"))));

    awaitJob(change, "activeField");
    assertThat(films.currentSchema().layout().properties())
        .containsEntry("vicinal.embedding.v_2.switched", "true");
  }

  @Test
  void aBackfillThatWaitsForAnUndoSucceedsAlthoughTheFieldIsManual() {
    create("awaited");
    setProperty("awaited", "vicinal.embedding.v.backfill", Optional.of("manual"));
    setProperty("awaited", "vicinal.embedding.v.backfill-rate", Optional.of("1"));
    setProperty("awaited", "vicinal.embedding.v.mode", Optional.of("lenient"));
    done("change-model awaited " + second);
    setProperty("awaited", "embedding.v.model", Optional.of("absent"));
    database
        .collection("awaited")
        .upsert(LongStream.range(10, 200).mapToObj(id -> film(id, "Take " + id)).toList());
    setProperty("awaited", "embedding.v.model", Optional.of(first));
    awaitJob(startJob("awaited/change-model", "{'mode': 'undo'}"), "filled 'v'");
    String waiter = startJob("awaited/backfill", "{'field': 'v'}");
    awaitJob(waiter, "running");

    setProperty("awaited", "vicinal.embedding.v.backfill-rate", Optional.empty());

    awaitJob(waiter, "succeeded");
  }

  @Test
  void oneCancelStopsARepeatedChangeAndItsWaiters() {
    RemoteCollection films = create("cancelled");
    films.upsert(LongStream.range(10, 200).mapToObj(id -> film(id, "Film " + id)).toList());
    database.updateSchema(
        "cancelled",
        List.of(
            new SchemaChange.SetProperty("vicinal.embedding.v_2.backfill-rate", Optional.of("1"))));
    String request = "{'model': '" + second + "'}";
    String change = startJob("cancelled/change-model", request);
    awaitJob(change, "filled 'v_2'");
    String waiter = startJob("cancelled/backfill", "{'field': 'v_2'}");
    awaitJob(waiter, "running");

    assertThat(startJob("cancelled/change-model", request)).isEqualTo(change);
    assertThat(startJob("cancelled/backfill", "{'field': 'v_2'}")).isEqualTo(waiter);
    assertThat(run("change-model cancelled --undo").err()).contains("jobs cancel " + change);
    assertThat(run("change-model cancelled -k 2 " + second).err()).contains(change);
    done("change-model cancelled --estimate " + second);
    node.post("/v1/jobs/" + change + "/cancel", "");

    awaitJob(change, "JOB_CANCELLED");
    awaitJob(waiter, "JOB_CANCELLED");
    assertThat(films.currentSchema().layout().properties())
        .containsEntry("vicinal.embedding.v_2.backfill", "manual");
    assertSearchesWith("", films);
  }

  @Test
  void fillsAnEarlierTransactionThatCommitsJustBeforeTheSwitch() {
    RemoteCollection films = create("late");
    Staging staging = films.staging();
    StagedPart part =
        staging.stage(List.of(new Mutation.Upsert(film(9, "Late"))), Duration.ofMinutes(5));
    // The job embeds this query between its backfill and the switch.
    endpoint.refuses(
        texts -> {
          if (texts.contains(PROMPT + "Commit")) {
            staging.commit(staging.claim("late"), 1, List.of(part), CommitMode.APPEND);
          }
          return false;
        },
        400,
        "");

    post("late/change-model", "{'model': '" + second + "', 'queries': ['Commit']}");

    assertThat(neighbors("late", "{'k': 10, 'text': 'Late'}")).hasSize(TITLES.size() + 1);
  }

  @Test
  void movesDocumentsWithoutASourceToAModelThatReadsFewerTokens() {
    String definition =
        """
        {'name': 'manuals', 'primaryKey': ['doc', 'n'], 'partitionKey': 'doc',
         'vectors': {'v': {'metric': 'euclidean', 'dimension': 3}},
         'attributes': {'doc': 'string', 'n': 'int64', 'body': 'string'},
         'properties': {'chunking.text': 'body', 'chunking.vector': 'v', 'embedding.v.model': '%s'}}
        """
            .formatted(first);
    assertThat(node.post("/v1/collections", definition).status()).isEqualTo(201);
    String upsert = "{'changes': [{'upsert': {'id': '%s', 'attributes': {'body': '%s'}}}]}";
    String lengthy = upsert.formatted("a", "Prime the pump with clean water. ".repeat(6));
    post("manuals/documents", lengthy);

    assertThat(done("change-model manuals " + second)).contains("about 1 texts are longer");
    post("manuals/documents", upsert.formatted("b", "Heat"));
    assertFindsHeat("manuals", vectorKey(""));
    done("alter manuals --drop v --yes");
    post("manuals/documents", lengthy);

    assertFindsHeat("manuals", "'text': 'Heat'");
    try (RecordCursor chunks = database.collection("manuals").scan(ScanRequest.ALL)) {
      assertThat(chunks)
          .toIterable()
          .hasSizeGreaterThan(2)
          .allSatisfy(chunk ->
              assertThat(chunk.vectors())
                  .isEqualTo(
                      Map.of(
                          "v_2",
                          DenseVector.of(
                              MockEndpoint.vector(PROMPT + chunk.attributes().get("body"))))));
    }
  }

  @Test
  @Tag("slow") // Starts a cluster.
  void needsTheModelOnEveryNodeAndSwitchesThemAll(@TempDir Path data) throws IOException {
    endpoint.folder(data.resolve("a/models/shared"));
    endpoint.folder(data.resolve("b/models/shared"));
    endpoint.folder(data.resolve("a/models/own"), "'document_prompt': 'own '");
    String members =
        "a=127.0.0.1:%s,b=127.0.0.1:%s".formatted(TestPorts.reserve(), TestPorts.reserve());
    Function<String, TestNode> member =
        name ->
            TestNode.start(
                data.resolve(name + "/node"),
                "cluster.node=" + name,
                "cluster.members=" + members,
                "embedding.models=" + data.resolve(name + "/models"));
    CompletableFuture<TestNode> starting = CompletableFuture.supplyAsync(() -> member.apply("b"));
    try (TestNode one = member.apply("a");
        TestNode other = starting.join()) {
      String films = "/v1/collections/films";
      one.post(
          "/v1/collections",
          "{'name': 'films', 'vectors': {'v': {'dimension': 1, 'metric': 'dot'}},"
              + " 'attributes': {'title': 'string'}}");
      one.post(
          films + "/records",
          "{'records': [{'id': 1, 'vectors': {'v': [1]}, 'attributes': {'title': 'Up'}}]}");

      assertThat(one.post(films + "/change-model", "{'model': 'own', 'source': 'title'}").body())
          .contains("node 'b' lacks 'own@");
      assertThat(one.post(films + "/change-model", "{'model': 'shared', 'source': 'title'}").body())
          .contains("activeField", "v_2");
      assertThat(other.post(films + "/search", "{'text': 'Up', 'k': 1}").body())
          .contains("neighbors");
    }
  }

  /** Each search by text is embedded with that prompt, and finds the vector of the same model. */
  private static void assertSearchesWith(String prompt, RemoteCollection films) {
    assertFindsHeat(films.name(), "'text': 'Heat'");
    assertThat(endpoint.inputs()).last().isEqualTo(List.of(prompt + "Heat"));
    assertThat(
            films
                .search(SearchRequest.ofText(films.schema(), "Up", 1))
                .neighbors()
                .get(0)
                .distance())
        .isZero();
    assertThat(endpoint.inputs()).last().isEqualTo(List.of(prompt + "Up"));
    post(films.name() + "/search/fused", "{'k': 1, 'text': 'Vertigo'}");
    assertThat(endpoint.inputs()).last().isEqualTo(List.of(prompt + "Vertigo"));
    assertHybridWith(prompt, films);
  }

  private static void assertHybridWith(String prompt, RemoteCollection films) {
    assertThat(
            films
                .searchFused(FusedRequest.ofText(films.schema(), MatchQuery.of("Brazil"), 1))
                .neighbors())
        .hasSize(1);
    assertThat(endpoint.inputs()).last().isEqualTo(List.of(prompt + "Brazil"));
  }

  private static void assertFindsHeat(String name, String keys) {
    assertThat(neighbors(name, "{'k': 1, " + keys + "}").at("/0/distance").asDouble(-1)).isZero();
  }

  private static JsonNode neighbors(String name, String search) {
    return post(name + "/search", search).json().findValue("neighbors");
  }

  private static String vectorKey(String prompt) {
    return "'vector': " + Arrays.toString(MockEndpoint.vector(prompt + "Heat"));
  }

  private static RemoteCollection create(String name) {
    String definition =
        """
        {'name': '%s', 'shards': 2, 'attributes': {'title': 'string', 'year': 'int32'},
         'vectors': {'v': {'metric': 'euclidean', 'dimension': 3,
                           'source': 'title', 'model': '%s'}},
         'properties': {'text.title.analyzer': 'english'}}
        """
            .formatted(name, first);
    assertThat(node.post("/v1/collections", definition).status()).isEqualTo(201);
    RemoteCollection films = database.collection(name);
    films.upsert(TITLES.stream().map(title -> film(TITLES.indexOf(title), title)).toList());
    return films;
  }

  private static VectorRecord createWithRequiredVector(String name, DenseVector vector) {
    String definition =
        """
        {'name': '%s', 'attributes': {'title': 'string'}, 'properties': {'embedding.v.model': '%s'},
         'vectors': {'v': {'metric': 'euclidean', 'dimension': 3}}}
        """
            .formatted(name, first);
    node.post("/v1/collections", definition);
    VectorRecord film =
        new VectorRecord(RecordId.of(0), Map.of("v", vector), Map.of("title", "Up"));
    database.collection(name).upsert(List.of(film));
    return film;
  }

  /** Returns the vector that the record has in {@code v} afterwards. */
  private static Optional<DenseVector> upsert(
      RemoteCollection films, String title, DenseVector vector) {
    RecordId id = RecordId.of(0);
    films.upsert(List.of(new VectorRecord(id, Map.of("v", vector), Map.of("title", title))));
    return Optional.ofNullable(films.get(List.of(id), Projection.ALL).get(0).vectors().get("v"));
  }

  private static DenseVector vectorOf(String text) {
    return DenseVector.of(MockEndpoint.vector(text));
  }

  private static void patch(String collection, long id, String title) {
    database.collection(collection).write(List.of(new Mutation.Patch(film(id, title))));
  }

  private static void setProperty(String collection, String key, Optional<String> value) {
    database.updateSchema(collection, List.of(new SchemaChange.SetProperty(key, value)));
  }

  private static VectorRecord film(long id, String title) {
    return new VectorRecord(RecordId.of(id), Map.of(), Map.of("title", title));
  }

  private static String startJob(String path, String body) {
    return post(path + "?wait=false", body).json().get("id").asText();
  }

  private static void awaitJob(String id, String text) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(node.get("/v1/jobs/" + id).body()).contains(text));
  }

  private static TestNode.Answer post(String path, String body) {
    TestNode.Answer answer = node.post("/v1/collections/" + path, body);
    assertThat(answer.status()).as(answer.body()).isLessThan(300);
    return answer;
  }

  private static Outcome run(String command) {
    return Outcome.of(
        ("collections " + command + " --node=" + node.node().restUri()).split(" ", -1));
  }

  private static String done(String command) {
    Outcome outcome = run(command);
    assertThat(outcome.code()).as(command + ": " + outcome.err()).isZero();
    return outcome.out();
  }

  private static String modelIn(Path folder) {
    try (SentenceEmbedder embedder = SentenceEmbedder.open(folder.toString(), 1)) {
      return embedder.model().name();
    }
  }
}
