package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.server.Node;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.testkit.MockEndpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The search functions with a model that prefers the texts that are as long as the query. */
@ExtendWith(SparkFixture.Extension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RerankedJoinTest {
  private final MockEndpoint endpoint = MockEndpoint.start();
  private final Node node;
  private final SparkSession session;

  /** The note n is at n. Its body has n + 2 characters, and its title 9 − n. */
  RerankedJoinTest(SparkFixture spark, @TempDir Path folder) throws Exception {
    Path models = endpoint.rerankerFolder(folder.resolve("models/lengths")).getParent();
    List<Setting> settings =
        Map.of(
                "data.directory", "" + folder.resolve("node"),
                "rest.port", "0",
                "flight.port", "0",
                "search.warm-up", "0s",
                "reranking.models", "" + models)
            .entrySet()
            .stream()
            .map(each -> new Setting(each.getKey(), each.getValue(), "the test"))
            .toList();
    node = Node.start(NodeConfiguration.of(Settings.of(settings)));
    session = spark.interpretingSession();
    // Outside a query, Spark looks for a catalog in the settings of the active session.
    SparkSession.setActiveSession(session);
    session.conf().set("spark.sql.catalog.ranking", VicinalCatalog.class.getName());
    session.conf().set("spark.sql.catalog.ranking.uri", node.flightUri());
    Map<String, String> properties =
        Map.of("text.body.analyzer", "standard", "vector.v.metric", "euclidean");
    Dataset<Row> notes =
        session.sql(
            """
            SELECT id, array(CAST(id AS FLOAT)) AS v, 'ox' || repeat('!', CAST(id AS INT)) AS body,
              repeat('t', 9 - CAST(id AS INT)) AS title FROM range(9)\
            """);
    notes.writeTo("ranking.notes").options(properties).create();
    String directory = folder.resolve("directory").toString();
    notes.write().format("vicinal").options(properties).save(directory);
    session.read().format("vicinal").load(directory).createOrReplaceTempView("directory");
    session.sql(
        """
        CREATE TEMP VIEW renamed AS SELECT id, v, body AS title, title AS body
        FROM ranking.notes\
        """);
    session.sql(
        """
        CREATE TEMP VIEW q AS SELECT * FROM VALUES (2, 'ox a', array(0F)), (3, 'ox abcde', NULL),
          (4, NULL, array(0F)), (5, ' ', array(0F)) AS t(n, words, v)\
        """);
  }

  @AfterAll
  void stop(SparkFixture spark) {
    SparkSession.setActiveSession(spark.session());
    node.close();
    endpoint.close();
  }

  private List<String> join(String call) {
    return session
        .sql(
            "SELECT concat_ws(' ', q.n, t.id, t._distance) FROM q, LATERAL %s, %s) t"
                .formatted(call, "rerank_model => 'lengths'"))
        .collectAsList()
        .stream()
        .map(row -> row.getString(0))
        .toList();
  }

  @Test
  void reranksTheCandidatesOfEachFunctionByTheTextOfEachRow() {
    String vectors = "vector_search('ranking.notes', q.v, 1, query_text => q.words, ";

    assertThat(join("keyword_search('ranking.notes', q.words, 1"))
        .containsExactlyInAnyOrder("2 2 -10.0", "3 6 -10.0");
    assertThat(join("hybrid_search('ranking.notes', q.words, q.v, 5, rerank_min_score => 10"))
        .containsExactlyInAnyOrder("2 2 -10.0", "3 6 -10.0");
    assertThat(join(vectors + "rerank_column => 'title', rerank_candidates => 4"))
        .containsExactly("2 3 -8.0");
    assertThat(
            join(vectors + "rerank_column => 'body', rerank_candidates => 1, filter => 'id <> 0'"))
        .containsExactly("2 1 -9.0");
  }

  @Test
  void sendsTheQueriesOfManyPartitionsFromFourTasks() {
    Dataset<Row> joined =
        session.sql(
            """
            SELECT t.id FROM range(0, 20, 1, 20) r, LATERAL keyword_search(
              'ranking.notes', 'ox ' || r.id, 1, rerank_model => 'lengths') t\
            """);

    assertThat(joined.javaRDD().getNumPartitions()).isEqualTo(4);
  }

  @Test
  void readsTheColumnThatAViewMeans() {
    assertThat(join("keyword_search('renamed', q.words, 1, 'title', rerank_column => 'BODY'"))
        .containsExactlyInAnyOrder("2 5 -10.0", "3 1 -10.0");
  }

  @Test
  void givesThePlaceOfAnExcludedRecordToAnotherCandidate() {
    assertThat(
            join(
                "vector_search('ranking.notes', q.v, 1, filter => 'id <> q.n - 2',"
                    + " query_text => q.words, rerank_column => 'body', rerank_candidates => 1"))
        .containsExactly("2 1 -9.0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          keyword_search('directory', 'ox' | The model runs on the nodes
          keyword_search('ranking.notes', 'ox', 51 | expected 51 or more
          keyword_search('ranking.notes', 'ox', rerank_column => 'id' | [body, title]
          vector_search('ranking.notes', q.v, query_text => 'a' | 'rerank_column'
          vector_search('ranking.notes', q.v, rerank_column => 'body' | 'query_text'
          hybrid_search('ranking.notes', 'a', q.v, max_distance => 0 | 'rerank_min_score'
          """)
  void saysWhatIsWrong(String call, String message) {
    assertThatThrownBy(() -> join(call)).hasMessageContaining(message);
  }

  @Test
  void refusesATextThatNothingWouldRead() {
    assertThatThrownBy(() ->
            session.sql(
                "SELECT * FROM vector_search('ranking.notes', array(1), query_text => 'a')"))
        .hasMessageContaining("without 'rerank_model'");
  }
}
