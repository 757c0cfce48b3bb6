package io.vicinal.server.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.server.TestNode;
import io.vicinal.server.TestNode.Answer;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes of text and of documents over REST, with a model whose vectors can be told in advance. */
class DocumentRoutesTest {
  private static MockEndpoint endpoint;
  private static TestNode node;
  private static String model;
  private static String older;
  private static String newer;

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    endpoint = MockEndpoint.start();
    Path folder =
        endpoint.folder(
            data.resolve("models/hosted"),
            "'max_texts': 2",
            "'document_prompt': 'passage: ', 'query_prompt': 'query: '");
    model = modelIn(folder);
    older = modelIn(endpoint.folder(data.resolve("models/older")));
    newer =
        modelIn(
            endpoint.folder(
                data.resolve("models/newer"), "'document_prompt': 'new ', 'query_prompt': 'new '"));
    node = TestNode.start(data.resolve("node"), "embedding.models=" + folder.getParent());
  }

  private static String modelIn(Path folder) {
    try (SentenceEmbedder embedder = SentenceEmbedder.open(folder.toString(), 1)) {
      return embedder.model().name();
    }
  }

  @AfterAll
  static void stop() {
    node.close();
    endpoint.close();
  }

  @Test
  void embedsAColumnWithThePromptForDocuments() {
    String path = create("titles", "'embedding.v.model': '" + model + "'");
    String record = "{'id': ['a', 0], 'attributes': {'body': 'Pumps'}}";

    assertOk(node.post(path + "/records", "{'embed': {'v': 'body'}, 'records': [" + record + "]}"));

    assertThat(scan(path).at("/0/vectors/v"))
        .map(JsonNode::floatValue)
        .containsExactly(1f, 14f, MockEndpoint.vector("passage: Pumps")[2]);
    assertThat(node.post(path + "/records", "{'embed': {'v': 'text'}, 'records': []}").body())
        .contains("Cannot embed 'text' into 'v'", "[doc, body]");
    assertThat(node.post(path + "/documents", "{'changes': []}").body()).contains("chunking.text");
  }

  @Test
  void warnsOfAnotherModelOnlyForAFieldThatHasVectors() {
    String path = create("remodeled", "'embedding.v.model': 'first'");
    String change =
        "{'changes': [{'op': 'set-property', 'name': 'embedding.v.model', 'value': '%s'}]}";
    String write =
        "{'embed': {'v': 'body'}, 'records': [{'id': ['a', 0], 'attributes': {'body': 'Pumps'}}]}";

    TestNode.Answer empty = node.post(path + "/schema", change.formatted(older));
    assertOk(node.post(path + "/records", write));
    TestNode.Answer filled = node.post(path + "/schema", change.formatted(newer));

    assertOk(empty);
    assertThat(empty.header("x-vicinal-warning")).isEmpty();
    assertThat(filled.header("x-vicinal-warning")).contains("'remodeled'", "change-model");
    assertThat(distanceOfPumps(path)).isPositive();

    assertThat(node.post(path + "/schema", change.formatted(older)).header("x-vicinal-warning"))
        .contains("the model '" + newer + "'. If that model made stored vectors");
    String second = create("remodeled-2", "'embedding.v.model': '" + newer + "'");
    assertOk(node.post(second + "/records", write));
    for (String collection : List.of("remodeled", "remodeled-2")) {
      String alias = "{'alias': 'live', 'collection': '%s'}".formatted(collection);
      assertThat(node.post("/v1/aliases", alias).status()).isLessThan(300);
      assertThat(distanceOfPumps("/v1/collections/live")).isZero();
    }

    assertOk(node.post(path + "/schema", change.formatted(newer)));
    assertOk(node.post(path + "/records", write));
    assertThat(distanceOfPumps(path)).isZero();
  }

  /** It is zero if the stored text and the query are embedded by the same model. */
  private static double distanceOfPumps(String path) {
    Answer found = node.post(path + "/search", "{'text': 'Pumps', 'k': 1}");
    assertOk(found);
    return found.json().findValue("distance").doubleValue();
  }

  @Test
  void anOutageWritesNothingAndLosesNoVector() {
    String path =
        create(
            "outage",
            "'chunking.text': 'body', 'chunking.tokens': '16', 'embedding.v.model': '%s'"
                .formatted(model));
    String text = IntStream.range(0, 40).mapToObj(i -> "word" + i).collect(Collectors.joining(" "));
    String write =
        "{'changes': [{'upsert': {'id': 'a', 'attributes': {'body': '%s'}}}]}".formatted(text);

    endpoint.thenResponds(503, "{'error': 'loading'}", Map.of());
    assertThat(node.post(path + "/documents", write).status()).isEqualTo(503);
    assertThat(scan(path)).isEmpty();

    int before = endpoint.requests().size();
    endpoint.thenEmbeds().thenResponds(429, "{'error': 'later'}", Map.of());
    assertOk(node.post(path + "/documents", write));

    int chunks = scan(path).size();
    assertThat(chunks).isGreaterThan(2);
    assertThat(endpoint.requests()).hasSize(before + (chunks + 1) / 2 + 1);
  }

  @Test
  void tellsItsClientThePauseOfTheEndpointUnlessItHasVectorsToLose() {
    String path =
        create(
            "quota",
            "'chunking.text': 'body', 'chunking.tokens': '16', 'embedding.v.model': '%s'"
                .formatted(model));
    String text = IntStream.range(0, 40).mapToObj(i -> "term" + i).collect(Collectors.joining(" "));
    String write =
        "{'changes': [{'upsert': {'id': 'a', 'attributes': {'body': '%s'}}}]}".formatted(text);
    int before = endpoint.requests().size();

    endpoint.thenResponds(429, "{}", Map.of("retry-after-ms", "1100"));
    HttpHeaders told = node.post(path + "/documents", write).response().headers();
    assertThat(told.firstValue("Retry-After")).contains("2");
    assertThat(told.firstValue("x-vicinal-retry-after-ms")).contains("1100");

    endpoint.thenEmbeds().thenResponds(429, "{}", Map.of("retry-after-ms", "50"));
    await().until(() -> node.post(path + "/documents", write).status() == 200);
    assertThat(endpoint.requests()).hasSize(before + (scan(path).size() + 1) / 2 + 2);
  }

  @Test
  void namesTheRecordOrDocumentWhoseTextIsRefused() {
    String named = "'embedding.v.model': '" + model + "'";
    String records = create("refused-records", named);
    String documents = create("refused-documents", "'chunking.text': 'body', " + named);
    String both =
        "{'id': %s, 'attributes': {'body': 'fine'}}%s{'id': %s, 'attributes': {'body': 'taboo'}}";
    endpoint.refusesTextsWith("taboo");

    Answer ofRecords =
        node.post(
            records + "/records",
            "{'embed': {'v': 'body'}, 'records': [%s]}"
                .formatted(both.formatted("['a', 0]", ", ", "['b', 7]")));
    Answer ofDocuments =
        node.post(
            documents + "/documents",
            "{'changes': [{'upsert': %s}]}"
                .formatted(both.formatted("'a'", "}, {'upsert': ", "'manual-7'")));

    assertThat(ofRecords.json().get("detail").asText()).startsWith("record [\"b\",7]: Cannot");
    assertThat(ofDocuments.body()).contains("INVALID_RECORD", "document manual-7: Cannot embed");
    assertThat(scan(records)).isEmpty();
    assertThat(scan(documents)).isEmpty();
  }

  @Test
  @Tag("slow") // It loads the built-in model for the wording of one error.
  void namesItsModelsWhereTheBuiltInOneDoesNotFit() {
    String path = create("unnamed", "'chunking.text': 'body'");
    String write = "{'changes': [{'upsert': {'id': 'a', 'attributes': {'body': 'Pumps'}}}]}";

    assertThat(node.post(path + "/documents", write).body())
        .contains("has dimension 3", "embedding.v.model", model);
  }

  @Test
  void namesTheDocumentThatHasAnUnknownAttribute() {
    String path = create("misspelled", "'chunking.text': 'body'");
    String write =
        "{'changes': [{'delete': 'a'}, {'upsert': {'id': 'b', 'attributes': {'bdoy': 'Pumps'}}}]}";

    assertThat(node.post(path + "/documents", write).body())
        .contains("changes[1]: no attribute 'bdoy'");
  }

  @Test
  void replacesAndRemovesDocumentsOfOwnChunks() {
    String path = create("own", "");

    assertOk(replace(path, "a", "['a', 0]", "['a', 1]", "['a', 7]"));
    assertOk(replace(path, "b", "['b', 0]"));
    assertOk(replace(path, "a", "['a', 1]"));
    assertThat(replace(path, "a", "['b', 3]").body()).contains("is of another");
    assertThat(scan(path).findValues("id"))
        .map(JsonNode::toString)
        .containsExactly("[\"a\",1]", "[\"b\",0]");

    assertOk(replace(path, "a"));
    assertThat(scan(path).findValues("id")).map(JsonNode::toString).containsExactly("[\"b\",0]");
  }

  private static Answer replace(String path, String document, String... ids) {
    List<String> chunks =
        Stream.of(ids).map("{'id': %s, 'vectors': {'v': [1, 2, 3]}}"::formatted).toList();
    return node.post(
        path + "/records/write",
        "{'changes': [{'replace': {'document': '%s', 'chunks': %s}}]}".formatted(document, chunks));
  }

  private static String create(String name, String properties) {
    String definition =
        """
        {'name': '%s', 'primaryKey': ['doc', 'n'], 'partitionKey': 'doc', 'shards': 2,
         'vectors': {'v': {'dimension': 3, 'metric': 'euclidean'}},
         'attributes': {'doc': 'string', 'n': 'int64', 'body': 'string'}, 'properties': {%s}}
        """
            .formatted(name, properties);
    assertThat(node.post("/v1/collections", definition).status()).isEqualTo(201);
    return "/v1/collections/" + name;
  }

  private static JsonNode scan(String path) {
    return node.post(path + "/scan", "{}").json().at("/records");
  }

  private static void assertOk(Answer answer) {
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
  }
}
