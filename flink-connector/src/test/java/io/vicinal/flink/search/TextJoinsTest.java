package io.vicinal.flink.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Fusion;
import io.vicinal.api.IdType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.compat.FlinkRelease;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.types.DataType;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keyword and hybrid joins, compared with single searches of the Java client. */
final class TextJoinsTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final List<String> BODIES =
      List.of(
          "Whales of the Arctic",
          "A whale hunt ends in a storm",
          "Sailing in storms",
          "How to bake bread",
          "Orcas and dolphins");

  private static MockEndpoint endpoint;
  private static TestNode node;
  private static VectorCollection articles;
  private TableEnvironment sql;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    endpoint = MockEndpoint.start();
    Path models = endpoint.rerankerFolder(directory.resolve("models/lengths")).getParent();
    node = TestNode.start(directory.resolve("node"), Map.of("reranking.models", "" + models));
    CollectionSchema schema =
        new CollectionSchema(
            IdType.STRING,
            List.of(
                VectorField.of("v", 2, Metric.EUCLIDEAN),
                VectorField.of("meaning", 384, Metric.COSINE)),
            List.of(
                new Attribute("body", ScalarType.STRING), new Attribute("n", ScalarType.INT32)));
    Map<String, String> model =
        Map.of(EmbeddingModel.property("meaning"), SentenceEmbedder.BUILT_IN);
    schema =
        schema
            .withLayout(schema.layout().withProperties(model))
            .withTextField(TextField.of("body", TextAnalyzer.ENGLISH));
    articles = node.create(new CollectionSpec("articles", schema, 2));
    for (int n = 0; n < BODIES.size(); n++) {
      articles.upsert(
          List.of(
              new VectorRecord(
                  RecordId.of("a" + n),
                  Map.of("v", DenseVector.of(n, 0), "meaning", meaning(BODIES.get(n))),
                  Map.of("body", BODIES.get(n), "n", n))));
    }
  }

  private static DenseVector meaning(String text) {
    return articles.embed("meaning", List.of(new TextQuery(text))).get(0);
  }

  @AfterAll
  static void stop() {
    node.close();
    endpoint.close();
  }

  @BeforeEach
  void declare() {
    sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
    sql.getConfig().set("parallelism.default", "1");
    sql.executeSql("CREATE FUNCTION search_now AS '" + VicinalSearch.class.getName() + "'");
    sql.executeSql("CREATE FUNCTION search_later AS '" + VicinalAsyncSearch.class.getName() + "'");
    sql.executeSql(
        """
        CREATE VIEW q AS SELECT n, NULLIF(words, '') AS words,
          CASE WHEN x >= 0 THEN CAST(ARRAY[x, 0] AS ARRAY<FLOAT>) END AS v
        FROM (VALUES (0, 'whale AND "storms', 4), (1, 'whales', -1), (2, ' ', 1), (3, '', -1),
          (4, 'the', -1)) AS given (n, words, x)\
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"search_now", "search_later"})
  void joinsByKeywordsWithinTheFiltersOfMapAndRow(String function) {
    List<Row> expected = new ArrayList<>();
    Map.of(0, "whale AND \"storms", 1, "whales")
        .forEach((n, text) ->
            articles
                .search(
                    SearchRequest.nearest("body", MatchQuery.of(text), 2)
                        .where(FilterParser.parse("n <> 2 AND n >= " + n)))
                .neighbors()
                .forEach(hit ->
                    expected.add(
                        Row.of(n, hit.record().id().toString(), (double) hit.distance()))));

    assertThat(join(function, ", 'filter': 'n <> 2'", "q.words, 2, 'n >= ?', q.n"))
        .hasSize(3)
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void anOperatorNarrowsTheMatchesOfAConstantText() {
    assertThat(
            rows(
                "SELECT id FROM TABLE(search_now(%s, 'storm whales', 9))"
                    .formatted(map(", 'operator': 'all'"))))
        .containsExactly(Row.of("a1"));
  }

  @Test
  void findsMisspelledAndUnfinishedWords() {
    String search = "SELECT id FROM TABLE(search_now(%s, 'strom wh', 9))";
    String keys = ", 'operator': 'all', 'prefix': 'true'";

    assertThat(rows(search.formatted(map(keys)))).isEmpty();
    assertThat(rows(search.formatted(map(keys + ", 'fuzzy': 'true'"))))
        .containsExactly(Row.of("a1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"search_now", "search_later"})
  void fusesTheTextAndTheVectorThatARowHas(String function) {
    FusedBranch nothing = FusedBranch.of("body", MatchQuery.of(""), 4);
    List<Row> expected = new ArrayList<>();
    expected.addAll(
        fused(0, Fusion.WEIGHTED, words("whale AND \"storms").weighted(3), near(4).weighted(2)));
    expected.addAll(fused(1, Fusion.WEIGHTED, words("whales").weighted(3), nothing));
    expected.addAll(fused(2, Fusion.WEIGHTED, nothing, near(1).weighted(2)));
    String keys =
        ", 'field': 'v', 'fusion': 'weighted', 'text-weight': 3, 'vector-weight': 2,"
            + " 'candidates': 4";

    assertThat(join(function, keys, "q.words, q.v, 3, 'n >= ?', 0"))
        .hasSize(8)
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void limitsTheDistancesOfEachRanking() {
    FusedBranch nothing = FusedBranch.of("body", MatchQuery.of(""), 4);
    List<Row> expected = new ArrayList<>(fused(0, Fusion.RRF, nothing, near(4).within(1)));
    expected.addAll(fused(2, Fusion.RRF, nothing, near(1).within(1)));
    String keys = ", 'field': 'v', 'text-max-distance': -1000, 'vector-max-distance': 1";

    assertThat(join("search_now", keys, "q.words, q.v, 3"))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void letsTheNodeEmbedTheText() {
    List<Row> expected = new ArrayList<>();
    Map.of(0, "whale AND \"storms", 1, "whales", 4, "the")
        .forEach((n, text) ->
            expected.addAll(
                fused(
                    n,
                    new Fusion.ReciprocalRank(5),
                    words(text),
                    FusedBranch.of("meaning", meaning(text), 4))));

    assertThat(
            join(
                "search_now", ", 'field': 'meaning', 'constant': 5, 'candidates': 4", "q.words, 3"))
        .containsExactlyInAnyOrderElementsOf(expected)
        .extracting(row -> row.getField(0) + " " + row.getField(1))
        .as("orcas are found for whales")
        .contains("1 a4");
  }

  /**
   * The model prefers the texts that are as long as the query. The queries have 17, 6 and 3
   * characters, and the articles 20, 28, 17, 17 and 18.
   */
  @Test
  void reranksByTheTextOfEachRow() {
    String words = "'text-field': 'body'";
    String vectors = "'rerank-field': 'body', 'field': ";

    assertThat(reranked(words, "q.words, 1")).containsExactly("0 a2 -10.0", "1 a0 4.0");
    assertThat(reranked(words + ", 'field': 'v'", "q.words, q.v, 1, 'n <> 2'"))
        .containsExactly("0 a3 -10.0", "1 a0 4.0");
    assertThat(reranked(vectors + "'v', 'rerank-candidates': 2", "q.words, q.v, 2"))
        .containsExactly("0 a3 -10.0", "0 a4 -9.0");
    assertThat(reranked(vectors + "'meaning', 'rerank-min-score': 9.5", "q.words, 3"))
        .containsExactly("0 a2 -10.0", "0 a3 -10.0");
  }

  private List<String> reranked(String keys, String arguments) {
    String map =
        "{'uri': '%s', 'collection': 'articles', 'columns': 'id STRING', %s, %s}"
            .formatted(node.uri(), "'rerank-model': 'lengths'", keys)
            .replace('\'', '"');
    String join =
        "SELECT q.n, a.id, a.score FROM q, LATERAL TABLE(search_now('%s', %s)) AS a"
            .formatted(map, arguments);
    return rows(join).stream()
        .map(row -> row.getField(0) + " " + row.getField(1) + " " + row.getField(2))
        .sorted()
        .toList();
  }

  @Test
  void skipsOnlyTheTextsThatAreTooLong() throws InterruptedException {
    List<String> texts = List.of("bread", "ox ".repeat(5000), "orca", "x".repeat(40_000), "sail");
    LookupExecutor<SearchArguments, ?> skipping = open(Map.of("invalid-queries", "skip"));
    LookupExecutor<SearchArguments, ?> failing = open(Map.of());
    try {
      var answers = texts.stream().map(text -> skipping.askForLater(query(text))).toList();

      assertThat(answers)
          .extracting(answer -> ids(answer.join()))
          .containsExactly("[a3]", "[]", "[a4]", "[]", "[a2]");
      assertThatThrownBy(() -> failing.ask(query(texts.get(1))))
          .hasMessageContaining("5000 tokens");
      assertThatThrownBy(() -> failing.ask(query(texts.get(3))))
          .hasMessageContaining("40000 characters");
    } finally {
      skipping.close();
      failing.close();
    }
  }

  @Test
  void refusesAFieldWithoutATextIndexOrAModelBeforeTheFirstSearch() {
    assertThatThrownBy(() -> open(Map.of("text-field", "n", "invalid-queries", "skip")))
        .hasMessageContaining("'n'");
    assertThatThrownBy(() -> open(Map.of("field", "v", "invalid-queries", "skip")))
        .hasMessageContaining("Pass a vector after the text");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          , 'field': 'v'                   | q.v, 1          | pass the text before the vector
          , 'fusion': 'rrf'                | q.words, 1      | name a vector 'field' too
          , 'operator': 'any'              | q.words, q.v, 1 | no key 'field'
          , 'operator': 'some'             | q.words, 1      | key 'operator'
          , 'field': 'v', 'text-weight': 0 | q.words, q.v, 1 | the text weight is 0.0
          , 'rerank-candidates': 5         | q.words, 1      | name the model too
          , 'rerank-model': 'lengths'      | q.v, 1          | pass the text before the vector
          """)
  void refusesAMapThatDoesNotFitTheCall(String keys, String arguments, String error) {
    assertThatThrownBy(() -> sql.explainSql(joinText("search_now", keys, arguments)))
        .hasStackTraceContaining(error);
  }

  private static FusedBranch words(String text) {
    return FusedBranch.of("body", MatchQuery.of(text), 4);
  }

  private static FusedBranch near(float x) {
    return FusedBranch.of("v", DenseVector.of(x, 0), 4);
  }

  /** The rows of query n. */
  private static List<Row> fused(int n, Fusion fusion, FusedBranch... branches) {
    return articles.searchFused(FusedRequest.of(3, branches).by(fusion)).neighbors().stream()
        .map(hit -> Row.of(n, hit.record().id().toString(), (double) (float) (0 - hit.score())))
        .toList();
  }

  private List<Row> join(String function, String keys, String arguments) {
    assumeTrue(function.equals("search_now") || FlinkRelease.running().isAtLeast(2, 2));
    return rows(joinText(function, keys, arguments));
  }

  private static String joinText(String function, String keys, String arguments) {
    return "SELECT q.n, a.id, a.score FROM q, LATERAL TABLE(%s(%s, %s)) AS a"
        .formatted(function, map(keys), arguments);
  }

  /** The map in JSON, with further keys in single quotes. */
  private static String map(String keys) {
    String json =
        "{'uri': '%s', 'collection': 'articles', 'columns': 'id STRING', 'text-field': 'body' %s}"
            .formatted(node.uri(), keys);
    return "'" + json.replace('\'', '"') + "'";
  }

  private List<Row> rows(String query) {
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }

  private static LookupExecutor<SearchArguments, ?> open(Map<String, String> keys)
      throws InterruptedException {
    Map<String, String> map =
        new HashMap<>(Map.of("uri", node.uri(), "collection", "articles", "text-field", "body"));
    map.putAll(keys);
    DataType result =
        DataTypes.ROW(
            DataTypes.FIELD("id", DataTypes.STRING()),
            DataTypes.FIELD("score", DataTypes.DOUBLE()));
    LookupExecutor<SearchArguments, ?> executor =
        SearchSignature.executor(map, QueryShape.TEXT, SearchSignature.rows(result), null);
    try {
      executor.open(new FunctionContext(null, null, null));
    } catch (VicinalException e) {
      executor.close();
      throw e;
    }
    return executor;
  }

  private static SearchArguments query(String text) {
    return new SearchArguments(1, text, null, null, List.of());
  }

  private static String ids(Collection<RowData> rows) {
    return rows.stream().map(row -> row.getString(0)).toList().toString();
  }
}
