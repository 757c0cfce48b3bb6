package io.vicinal.server.rerank;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Highlight;
import io.vicinal.api.IdType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.Rerank;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedDatabase;
import io.vicinal.server.TestNode;
import io.vicinal.server.cli.Outcome;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Reranking on a node, by a model that prefers the texts that are as long as the query. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RerankTest {

  private static final Rerank BY_BODY = Rerank.of("lengths", "body");
  private static final MatchQuery SIX_LETTERS = MatchQuery.of("ox zzz");
  private static final SearchRequest NEAREST = SearchRequest.nearest("v", DenseVector.of(0f), 3);

  private static final CollectionSpec SPEC =
      new CollectionSpec(
          "notes",
          new CollectionSchema(
                  IdType.INT64,
                  List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)),
                  List.of(
                      new Attribute("body", ScalarType.STRING),
                      new Attribute("shelf", ScalarType.INT64)))
              .withTextField(TextField.of("body", TextAnalyzer.STANDARD)),
          3);

  private final MockEndpoint endpoint = MockEndpoint.start();
  private final TestNode node;
  private final RemoteDatabase database;
  private final VectorCollection notes;

  /** The record n is at n, and its text has n + 2 characters. The record 0 has no text. */
  RerankTest(@TempDir Path data) throws IOException {
    endpoint.rerankerFolder(data.resolve("models/lengths"), "'max_texts': 4");
    node = TestNode.start(data.resolve("node"), "reranking.models=" + data.resolve("models"));
    database = node.connect();
    notes = database.createCollection(SPEC);
    for (long id = 0; id < 10; id++) {
      Map<String, Object> values = new HashMap<>(Map.of("shelf", id / 3));
      if (id > 0) {
        values.put("body", "ox" + "!".repeat((int) id));
      }
      notes.upsert(
          List.of(
              new VectorRecord(RecordId.of(id), Map.of("v", DenseVector.of((float) id)), values)));
    }
  }

  @AfterAll
  void stop() {
    database.close();
    node.close();
    endpoint.close();
  }

  private static String shown(VectorRecord record, double value) {
    return ((RecordId.Int64) record.id()).value() + ":" + (int) value;
  }

  private static List<String> hits(SearchResult result) {
    return result.neighbors().stream().map(hit -> shown(hit.record(), hit.distance())).toList();
  }

  private static List<String> hits(FusedResult result) {
    return result.neighbors().stream().map(hit -> shown(hit.record(), hit.score())).toList();
  }

  @Test
  void pagesThroughTheCandidatesInTheOrderOfTheModel() {
    Rerank five = BY_BODY.withQuery("sixsix").withCandidates(5);

    assertThat(hits(notes.search(NEAREST.rerank(five)))).containsExactly("4:-10", "3:-9", "2:-8");
    assertThat(hits(notes.search(NEAREST.withK(2).offset(3).rerank(five))))
        .containsExactly("1:-7", "0:-5");
    assertThat(hits(notes.search(NEAREST.rerank(five.withMinScore(9)))))
        .containsExactly("4:-10", "3:-9");
    assertThat(hits(notes.search(NEAREST.within(2).rerank(five)))).startsWith("2:-8");
    assertThat(hits(notes.search(NEAREST.mmr(0, 10).rerank(five.withCandidates(3)))))
        .containsExactlyInAnyOrder("0:-5", "9:-5", "4:-10");
  }

  @Test
  void returnsOnlyTheFieldsThatWereAskedFor() {
    SearchRequest request =
        SearchRequest.nearest("body", SIX_LETTERS.highlighted(), 1).rerank(BY_BODY);

    Neighbor best = notes.search(request.returning(Projection.of("shelf"))).neighbors().get(0);

    assertThat(best.record().attributes()).isEqualTo(Map.of("shelf", 1L));
    assertThat(best.highlights().get("body")).containsExactly(new Highlight(0, 2));
    assertThat(
            node.post(
                    "/v1/collections/notes/search",
                    "{'match': 'ox zzz', 'k': 1,"
                        + " 'rerank': {'model': 'lengths', 'field': 'body', 'candidates': 50}}")
                .json()
                .at("/results/0/neighbors")
                .toString())
        .isEqualTo("[{\"id\":4,\"distance\":-10.0}]");
  }

  @Test
  void ranksAGroupByItsBestRecord() {
    Rerank rerank = BY_BODY.withQuery("eight888");
    FusedRequest hybrid = hybrid(2).groupBy("shelf", 3).rerank(rerank.withMinScore(9));

    SearchResult found = notes.search(NEAREST.withK(2).groupBy("shelf", 3).rerank(rerank));

    assertThat(hits(found)).containsExactly("6:-10", "7:-9", "8:-8", "5:-9", "4:-8", "3:-7");
    assertThat(found.groups())
        .extracting(group -> group.value().orElseThrow())
        .containsExactly(2L, 1L);
    assertThat(hits(notes.searchFused(hybrid))).containsExactly("6:10", "7:9", "5:9");
    assertThat(notes.searchFused(hybrid).groups())
        .extracting(FusedGroup::score)
        .containsExactly(10d, 9d);
  }

  private static FusedRequest hybrid(int k) {
    return FusedRequest.of(
        k, FusedBranch.of("body", SIX_LETTERS, 10), FusedBranch.of("v", DenseVector.of(0f), 10));
  }

  @Test
  void reranksAFusedListAndEachSearchOfABatch() {
    SearchRequest reranked = NEAREST.withK(1).rerank(BY_BODY.withQuery("sixsix").withCandidates(2));

    FusedResult fused = notes.searchFused(hybrid(2).rerank(BY_BODY));
    List<SearchResult> batch =
        notes.searchAll(
            List.of(reranked, NEAREST.withK(1), reranked.withQuery(DenseVector.of(9f))));

    assertThat(hits(fused)).containsExactly("4:10", "3:9");
    assertThat(fused.neighbors().get(0).branches().get(1).orElseThrow().distance()).isEqualTo(4);
    assertThat(batch.stream().flatMap(result -> hits(result).stream()))
        .containsExactly("1:-7", "0:0", "8:-6");
  }

  @Test
  void reranksOnTheCommandLine() {
    String out =
        Outcome.of(
                "search",
                "notes",
                "--match=ox zzz",
                "-k1",
                "--rerank=lengths",
                "--rerank-field=body",
                "--node=" + node.node().restUri())
            .out();

    assertThat(out).contains("-10", "ox!!!!");
  }

  @Test
  void namesWhatIsWrongWithARequest(@TempDir Path folder) {
    SearchRequest words = SearchRequest.nearest("body", SIX_LETTERS, 3);
    ErrorCode invalid = ErrorCode.INVALID_ARGUMENT;

    assertRefused(invalid, () -> notes.search(NEAREST.rerank(BY_BODY)), "no 'query'", "no text");
    assertRefused(invalid, () -> words.offset(48).rerank(BY_BODY), "is 50", "51 or more");
    assertRefused(invalid, () -> hybrid(1).groupBy("shelf", 21).rerank(BY_BODY), "1000 texts");
    assertRefused(
        invalid,
        () -> notes.search(words.rerank(Rerank.of("lengths", "shelf"))),
        "'shelf'",
        "string");
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> notes.search(words.rerank(Rerank.of("../lengths", "body"))),
        "reranking.models",
        "[lengths]");
    try (EmbeddedDatabase embedded = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      VectorCollection local = embedded.createCollection(CollectionSpec.of("notes", SPEC.schema()));
      assertRefused(invalid, () -> local.search(words.rerank(BY_BODY)), "only a node");
      assertRefused(invalid, () -> local.searchFused(hybrid(1).rerank(BY_BODY)), "only a node");
    }
  }

  @Test
  void failsInsteadOfReturningTheOrderOfTheFirstStage() {
    endpoint.thenResponds(503, "{'error': 'loading'}", Map.of());

    TestNode.Answer answer =
        node.post(
            "/v1/collections/notes/search",
            "{'match': 'ox', 'k': 1, 'rerank': {'model': 'lengths', 'field': 'body'}}");

    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.body()).contains("Cannot rerank with model 'mock'", "loading");
  }
}
