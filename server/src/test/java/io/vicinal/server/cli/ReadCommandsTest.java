package io.vicinal.server.cli;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Highlight;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Neighbor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.TestNode;
import io.vicinal.server.cli.convention.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Browsing and searching by text on a node with keys: by command, over REST and over Flight. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReadCommandsTest {
  private static final List<String> TITLES =
      List.of("A man eats pasta", "Stocks fell\nsharply", "A dog barks");

  private final TestNode node;
  private final String admin;
  private final String reader;

  ReadCommandsTest(@TempDir Path data) {
    node = TestNode.start(data);
    node.post(
        "/v1/collections",
        """
        {'name': 'news', 'shards': 2, 'attributes': {'title': 'string', 'tags': 'list<string>'},
         'text': {'title': {'analyzer': 'english'}},
         'vectors': {'v': {'dimension': 384, 'metric': 'cosine'},
                     'plain': {'dimension': 1, 'metric': 'euclidean'},
                     'other': {'dimension': 1, 'metric': 'dot', 'nullable': true}},
         'properties': {'embedding.v.model': 'all-MiniLM-L6-v2', 'embedding.other.model': 'e5@1'}}
        """);
    try (RemoteDatabase database = node.connect()) {
      VectorCollection news = database.collection("news");
      List<DenseVector> vectors = news.embed("v", TITLES.stream().map(TextQuery::new).toList());
      for (int id = 0; id < TITLES.size(); id++) {
        news.upsert(
            List.of(
                new VectorRecord(
                    RecordId.of(id),
                    Map.of("v", vectors.get(id), "plain", DenseVector.of((float) id)),
                    Map.of(
                        "title",
                        TITLES.get(id),
                        "tags",
                        List.of("a", "a", "b", "c").subList(0, 2 * id)))));
      }
    }
    node.post(
        "/v1/collections",
        """
        {'name': 'shop', 'primaryKey': ['SKU'], 'columns': ['Day', 'SKU', 'v', 'Qty', 'a,b'],
         'attributes': {'Qty': 'int32', 'Day': 'date', 'a,b': 'string'},
         'vectors': {'v': {'dimension': 1, 'metric': 'euclidean'}}}
        """);
    node.post(
        "/v1/collections/shop/records",
        """
        {'records': [{'id': 1, 'vectors': {'v': [1]}, 'attributes': {'Qty': 5}},
                     {'id': 2, 'vectors': {'v': [2]}, 'attributes': {'Day': '2026-01-31'}}]}
        """);
    node.post("/v1/collections/shop/snapshots", "{'name': 'monday'}");
    String at = "--node=" + node.node().restUri();
    admin = Outcome.of("keys", "create", "ops", "--role=admin", at).out().strip();
    reader =
        Outcome.of("keys", "create", "app", "--role=read", at, "--api-key=" + admin).out().strip();
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Test
  void searchesByTextVectorAndRecord() {
    assertThat(run("search", "--field=v", "--text=an Italian meal", "-k1").out()).contains("pasta");
    assertThat(
            run("search", "--field=plain", "--vector=-0.5", "--filter=id > 0", "--fields=title")
                .out()
                .lines())
        .containsExactly(
            "id  distance  title",
            "1   1.5       Stocks fell\\nsharply",
            "2   2.5       A dog barks");
    assertThat(
            json(run("search", "--field=plain", "--like=2", "--exact", "--json"))
                .findValuesAsText("id"))
        .containsExactly("1", "0");
    assertThat(run("search", "--text=a", "--like=2").code()).isEqualTo(ExitCodes.USAGE);
  }

  @Test
  void marksMatchesAndSearchesByOneTextInBothWays() {
    assertThat(run("search", "--match=sharply fell", "--highlight").out())
        .contains("Stocks [fell]\\n[sharply]");
    assertThat(run("search", "--match=stcoks sh", "--fuzzy", "--prefix", "--highlight").out())
        .contains("[Stocks] fell\\n[sharply]");
    assertThat(run("search", "--match=barking", "--highlight", "--fields=id").out())
        .contains("6..11");
    assertThat(run("search", "--hybrid=barking puppy", "--field=v", "--highlight").out().lines())
        .satisfiesExactly(
            head -> assertThat(head).startsWith("id  score"),
            best -> assertThat(best).contains("A dog [barks]"),
            other -> assertThat(other).doesNotContain("dog"),
            other -> assertThat(other).doesNotContain("dog"));
    assertThat(run("search", "--hybrid=dog").err()).contains("name one of [v, other]");
    assertThat(run("search", "--text=dog", "--highlight").code()).isEqualTo(ExitCodes.USAGE);
  }

  @Test
  void aHybridSearchFromOneTextIsThatOfItsVectorAndHasHighlightsOverFlight() {
    try (RemoteDatabase database =
        RemoteDatabase.connect(ConnectionOptions.of(node.node().flightUri()).withApiKey(reader))) {
      VectorCollection news = database.collection("news");
      MatchQuery barking = MatchQuery.of("barking puppy").highlighted();
      FusedRequest hybrid = FusedRequest.ofText("title", "v", barking, 2);
      Map<String, List<Highlight>> barks = Map.of("title", List.of(new Highlight(6, 11)));

      assertThat(news.searchFused(hybrid).neighbors())
          .isEqualTo(news.searchFused(hybrid.resolve(news)).neighbors())
          .map(FusedNeighbor::highlights)
          .containsExactly(barks, Map.of("title", List.of()));
      assertThat(news.search(SearchRequest.nearest("title", barking, 2)).neighbors())
          .map(Neighbor::highlights)
          .containsExactly(barks);
    }
  }

  @Test
  void getsRecordsAndPages() {
    Outcome first = run("get", "--order-by=title:DESC", "--limit=2", "--json");
    String next = json(first).path("next").asText();

    assertThat(json(first).findValuesAsText("id")).containsExactly("1", "0");
    assertThat(first.err()).contains("--cursor " + next);
    assertThat(
            json(run("get", "--order-by=title:desc", "--fields=id", "--cursor=" + next, "--json")))
        .hasToString("{\"records\":[{\"id\":2}],\"complete\":true}");
    assertThat(run("get", "2", "7").err()).contains("1 of 2");
    assertThat(run("get", "2", "--fields=all").out()).contains("A dog barks", "...");
    assertThat(run("get", "2", "--limit=1").code()).isEqualTo(ExitCodes.USAGE);
  }

  @ParameterizedTest
  @CsvSource({"shop", "shop@monday"})
  void aTableHasTheDeclaredOrderAndTheKeyOnce(String name) {
    Outcome shown = runOn(name, "get");

    assertThat(shown.out().lines())
        .as(shown.err())
        .containsExactly(
            "SKU  Day         Qty   a,b",
            "1    NULL        5     NULL",
            "2    2026-01-31  NULL  NULL");
  }

  @Test
  void takesQuotedNamesAndShowsThemInTheirOrder() {
    Outcome shown = runOn("shop", "get", "--fields=\"a,b\",v", "--order-by=\"a,b\":desc,SKU:desc");

    assertThat(shown.out().lines())
        .as(shown.err())
        .containsExactly("SKU  a,b   v", "2    NULL  [2.0]", "1    NULL  [1.0]");
  }

  @Test
  void namesTheDirectionsOfAnOrder() {
    Outcome refused = runOn("shop", "get", "--order-by=Qty:descending");

    assertThat(refused.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(refused.err()).contains("'Qty:descending'; expected FIELD, FIELD:asc or FIELD:desc");
  }

  @Test
  void saysWhyThePrimaryKeyHasNoFacet() {
    assertThat(run("count", "--by=id").err()).contains("a facet of 'id', the primary key, would");
    assertThat(runOn("shop", "count", "--by=SKU").err()).contains("'SKU', the primary key");
  }

  @Test
  void anIdIsNeverAFileOfArguments(@TempDir Path folder) throws IOException {
    Outcome shown = run("get", "@" + Files.writeString(folder.resolve("ids"), "1"));

    assertThat(shown.out()).isEmpty();
    assertThat(shown.err()).contains("@");
  }

  @Test
  void countsARecordOnceForEachElementOfAList() {
    assertThat(run("count", "--filter=title LIKE '%ks%'").out().strip()).isEqualTo("2");
    assertThat(run("count", "--by=tags", "--limit=2").out().lines())
        .containsExactly("value  count", "a      2", "b      1", "NULL   1");
    assertThat(json(run("count", "--by=tags", "--json")).at("/facets/0/missing").asInt())
        .isEqualTo(1);
  }

  @Test
  void aReaderSearchesByTextOverFlightAndWritesNothing() {
    try (RemoteDatabase database =
        RemoteDatabase.connect(ConnectionOptions.of(node.node().flightUri()).withApiKey(reader))) {
      VectorCollection news = database.collection("news");
      SearchRequest puppy = SearchRequest.nearest("v", new TextQuery("a noisy puppy"), 1);
      Filter none = FilterParser.parse("FALSE");

      assertThat(news.search(puppy).neighbors().get(0).record().id()).isEqualTo(RecordId.of(2));
      assertThat(news.search(puppy.groupBy("title", 1)).groups().get(0).value())
          .contains("A dog barks");
      assertRefused(ErrorCode.FORBIDDEN, () -> news.deleteWhere(none), "write");
      assertRefused(
          ErrorCode.FORBIDDEN,
          () -> news.patchWhere(none, RecordPatch.setting(Map.of("title", ""))),
          "write");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "records/delete | {} | 'ids' and 'filter'",
        "records/delete | {'filter': null} | 'ids' and 'filter'",
        "records/delete | {'ids': [1], 'filter': 'TRUE'} | 'ids' and 'filter'",
        "records/delete | {'filter': ' '} | TRUE to change every record",
        "records/delete | {'filter': 'titel IS NULL'} | titel",
        "records/patch | {'filter': '', 'patch': {}} | TRUE to change every record",
        "records/patch | {'filter': 'TRUE', 'patch': {'id': 1}} | unknown key 'id'",
        "records/patch | {'filter': 'TRUE', 'patch': {'attributes': {'id': 1}}} | primary key",
        "records/patch | {'filter': 'FALSE', 'patch': {'vectors': {'v': [1]}}} | expected 384",
        "scan | {'orderBy': [{'field': 'tags'}]} | no order",
        "scan | {'cursor': 'page-2'} | previous page",
        "facets | {'fields': []} | expected 1..32",
        "search | {'field': 'v', 'k': 1, 'text': ' '} | not blank",
        "search | {'field': 'plain', 'k': 1, 'text': 'a'} | embedding.plain.model",
        "embed | {'field': 'other', 'texts': ['a']} | embedding.models"
      })
  void refusesBadInputWithTheRemedy(String route, String body, String remedy) {
    TestNode.Answer answer =
        node.send(
            node.request("POST", "/v1/collections/news/" + route, body.replace('\'', '"'))
                .header("Authorization", "Bearer " + admin)
                .build());

    assertThat(answer.status()).as(answer.body()).isEqualTo(400);
    assertThat(answer.body()).contains(remedy);
  }

  private Outcome run(String command, String... arguments) {
    return runOn("news", command, arguments);
  }

  private Outcome runOn(String collection, String command, String... arguments) {
    return Outcome.of(
        Stream.concat(
                Stream.of(
                    command, collection, "--node=" + node.node().restUri(), "--api-key=" + reader),
                Stream.of(arguments))
            .toArray(String[]::new));
  }

  private static JsonNode json(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return Json.read(outcome.out(), JsonNode.class, "output");
  }
}
