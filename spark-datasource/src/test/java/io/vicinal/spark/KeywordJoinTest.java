package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.Fusion;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.Metric;
import io.vicinal.spark.applications.EntityMatching;
import io.vicinal.spark.applications.Neighborhood;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keyword and hybrid joins against BM25 and the fusions as their papers define them. */
@ExtendWith(SparkFixture.Extension.class)
final class KeywordJoinTest {
  private static final int K = 4;
  private static final List<Text> TARGETS = texts(90, 1);
  private static final List<Text> QUERIES =
      Stream.concat(
              texts(12, 2).stream(),
              Stream.of(
                  new Text(20, null, 0.5f),
                  new Text(21, " \t", null),
                  new Text(22, "w3 OR \"w4\" w5* ' --", null),
                  new Text(23, "unknown", null),
                  new Text(24, null, null)))
          .toList();

  private final SparkFixture spark;

  /** A row, whose vector has one component. */
  private record Text(long id, @Nullable String body, @Nullable Float place) {
    List<String> terms() {
      return body == null ? List.of() : List.of(body.split(" ", -1));
    }

    long kind() {
      return id % 3;
    }
  }

  private record Hit(long id, double score) {}

  KeywordJoinTest(SparkFixture spark) {
    this.spark = spark;
  }

  /** The directory has two segments and the collection three shards, whose statistics differ. */
  @BeforeAll
  static void createTargets(SparkFixture spark, @TempDir Path folder) {
    SparkSession session = spark.session();
    Map<String, String> properties =
        Map.of("text.body.analyzer", "whitespace", "vector.v.metric", "manhattan");
    rows(session, QUERIES).coalesce(1).createOrReplaceTempView("worded_queries");
    Dataset<Row> targets = rows(session, TARGETS);
    targets.createOrReplaceTempView("worded_plain");
    targets.write().options(properties).option("shards", 3).saveAsTable("vec.worded");
    for (String part : List.of("id < 20", "id >= 20")) {
      targets
          .where(part)
          .write()
          .format("vicinal")
          .options(properties)
          .mode("append")
          .save(folder.toString());
    }
    session
        .read()
        .format("vicinal")
        .option("nearest-batch-rows", 3)
        .load(folder.toString())
        .createOrReplaceTempView("worded_directory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"vec.worded", "worded_directory"})
  void ranksByBm25AmongTheTargetsThatPassBothFilters(String table) {
    Dataset<Row> joined =
        spark.sql(
            """
            SELECT q.id, n.id, n._distance, n.body FROM worded_queries q LEFT JOIN LATERAL
            keyword_search('%s', q.body, %d, filter => 'id < 80 AND kind = q.kind AND id <> q.id') n
            """
                .formatted(table, K));

    assertThat(SparkFixture.plan(joined)).contains("BM25", "pre-filter: id < 80");
    List<Row> rows = joined.collectAsList();
    for (Text query : QUERIES) {
      List<Hit> best = bm25(query, each -> each.id < 80 && isCandidate(query, each));
      assertFound(rows, query, best);
    }
    assertThat(rows)
        .filteredOn(row -> row.isNullAt(1))
        .extracting(row -> row.getLong(0))
        .contains(20L, 21L, 23L, 24L);
    assertThat(rows)
        .filteredOn(row -> !row.isNullAt(1))
        .allMatch(row -> row.getString(3).equals(TARGETS.get((int) row.getLong(1)).body));
  }

  @ParameterizedTest
  @CsvSource({"vec.worded, rrf", "vec.worded, weighted", "worded_directory, Weighted"})
  void fusesTheWeightedRankingsOfTextsAndVectors(String table, String fusion) {
    List<Row> rows =
        spark.rows(
            """
            SELECT q.id, n.id, n._distance FROM worded_queries q, LATERAL hybrid_search('%s',
              q.body, q.v, %d, filter => 'kind = q.kind AND id <> q.id', fusion => '%s',
              text_weight => 2.5, candidates => 7, exact => true) n
            """
                .formatted(table, K, fusion));

    for (Text query : QUERIES) {
      Map<Long, Double> scores = new HashMap<>();
      fuse(bm25(query, each -> isCandidate(query, each)), fusion, 2.5, scores);
      fuse(nearest(query), fusion, 1, scores);
      assertFound(
          rows,
          query,
          ranked(scores.entrySet().stream().map(each -> new Hit(each.getKey(), each.getValue()))));
    }
    assertThat(rows).noneMatch(row -> row.getLong(0) == 24 || row.getLong(0) == 21);
  }

  @ParameterizedTest
  @ValueSource(strings = "vec.worded")
  @FullRunSource("worded_directory")
  void limitsTheDistancesOfEachRanking(String table) {
    String join =
        "SELECT q.id, n.id FROM worded_queries q, LATERAL hybrid_search('%s', q.body, %s, 3,"
            + " exact => true, %s) n";
    String noVector = "CAST(NULL AS ARRAY<FLOAT>)";
    String noText = "text_max_distance => -1000";

    assertThat(spark.rows(join.formatted(table, "q.v", "vector_max_distance => 0")))
        .isNotEmpty()
        .hasSameElementsAs(spark.rows(join.formatted(table, noVector, "text_weight => 1")));
    assertThat(spark.rows(join.formatted(table, "q.v", noText + ", vector_max_distance => 0")))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = "worded_directory")
  @FullRunSource("vec.worded")
  void completesTheLastWord(String table) {
    String search = "SELECT id FROM keyword_search('%s', 'w', 99, %s)";

    assertThat(spark.rows(search.formatted(table, "fuzzy => true"))).isEmpty();
    assertThat(spark.rows(search.formatted(table, "prefix => true")))
        .isNotEmpty()
        .hasSameElementsAs(spark.rows("SELECT id FROM worded_plain WHERE body LIKE 'w%'"));
  }

  @Test
  void knnJoinAndEntityMatchingFollowRenamedColumns() {
    Dataset<Row> queries =
        spark.sql("SELECT id, v, CAST(body AS VARCHAR(99)) AS asked FROM worded_queries");
    Dataset<Row> targets = spark.sql("SELECT ID AS id, V AS w, BODY AS `the text` FROM vec.worded");
    TextMatch texts = TextMatch.of("asked", "`the text`");
    String lateral = "SELECT q.id, n.id, n._distance FROM worded_queries q, LATERAL ";

    Dataset<Row> phrases =
        KnnJoin.of(queries.selectExpr("id", "left(asked, 5) AS asked").as("q"))
            .with(targets.as("t"))
            .matching(texts.operator(Operator.PHRASE))
            .k(K)
            .join();
    Dataset<Row> matches =
        EntityMatching.of(queries, "id", "v")
            .with(targets, "id", "w")
            .matching(texts.fusedBy(Fusion.WEIGHTED).weights(1, 3))
            .searching(Neighborhood.of(K).exact().within(-3.5))
            .candidates();

    assertThat(phrases.selectExpr("contains(`the text`, asked)").collectAsList())
        .isNotEmpty()
        .allMatch(row -> row.getBoolean(0));
    assertThat(matches.collectAsList())
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            spark.rows(
                lateral
                    + "hybrid_search('vec.worded', q.body, q.v, 4, fusion => 'weighted',"
                    + " vector_weight => 3, exact => true) n WHERE n._distance <= -3.5"));
  }

  @Test
  void aModelScoresEachCandidateOfAMatchingOnce(@TempDir Path folder) throws IOException {
    Dataset<Row> offers =
        spark.sql(
            "SELECT * FROM VALUES ('a', 1, array(0F), 'four'), ('b', 1, array(9F), NULL)"
                + " AS t(shop, id, v, text)");
    Dataset<Row> products =
        spark.sql(
            "SELECT id, array(CAST(id AS FLOAT)) AS v, repeat('x', CAST(id AS INT)) AS `the name`"
                + " FROM range(1, 10)");
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      EntityMatching matching =
          EntityMatching.of(offers, List.of("shop", "id"), "v")
              .with(products, "id", "v")
              .searching(Neighborhood.of(3).by(Metric.EUCLIDEAN).exact())
              .rerankedBy(endpoint.rerankerFolder(folder).toString(), "text", "`the name`");

      assertThat(
              matching
                  .mutualBest()
                  .selectExpr("left_id.shop", "right_id", "distance")
                  .collectAsList())
          .containsExactlyInAnyOrder(
              RowFactory.create("a", 3L, -9d), RowFactory.create("b", 7L, -4d));
      assertThat(endpoint.inputs()).hasSize(2).allMatch(texts -> texts.size() == 3);
    }
  }

  @Test
  void aConstantTextNeedsNoRowsAndAnImpossibleFilterNoIndex() {
    assertFound(
        spark.rows("SELECT 0L, id, _distance FROM keyword_search('worded_directory', 'w7', 4)"),
        new Text(0, "w7", null),
        bm25(new Text(0, "w7", null), each -> true));
    String none =
        "SELECT n.id FROM worded_queries q %s JOIN LATERAL"
            + " keyword_search('vec.worded', q.body, filter => '1 = 0') n";
    assertThat(spark.rows(none.formatted("INNER"))).isEmpty();
    assertThat(spark.rows(none.formatted("LEFT"))).hasSameSizeAs(QUERIES).allMatch(Row::anyNull);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          keyword_search('worded_plain', 'a') | 'text.COLUMN.analyzer'
          keyword_search('worded_plain', 'a', 1, 'body') | write other rows to one first
          hybrid_search('worded_plain', 'a', array(1)) | write the rows to one first
          keyword_search('vec.worded', 'a', 1, 'kind') | kind has no text index
          keyword_search('vec.worded', 'a', 1, 'bod') | is 'bod'; expected one of
          keyword_search('vec.worded', 7) | has type INT; expected a STRING
          keyword_search('vec.worded', repeat('a', 40000)) | shorten it
          keyword_search('vec.worded', 'a', operator => 'or') | one of [any, all, phrase]
          keyword_search('vec.worded', 'a', filter => 'length(body) = 2') | the outer WHERE
          hybrid_search('vec.worded', 'a', array(1), text_weight => 0) | text weight is 0.0
          hybrid_search('vec.worded', 'a', array(1, 2)) | dimension 2; expected 1
          """)
  void saysWhatIsWrong(String call, String message) {
    assertThatThrownBy(() -> spark.rows("SELECT * FROM " + call)).hasMessageContaining(message);
  }

  private static boolean isCandidate(Text query, Text target) {
    return target.kind() == query.kind() && target.id != query.id;
  }

  /** In rows of the query's id, the target's and the distance. */
  private static void assertFound(List<Row> rows, Text query, List<Hit> best) {
    List<Row> found =
        rows.stream().filter(row -> row.getLong(0) == query.id && !row.isNullAt(1)).toList();
    assertThat(found)
        .as("%s", query)
        .extracting(row -> row.getLong(1))
        .containsExactlyElementsOf(best.stream().limit(K).map(Hit::id).toList());
    for (int i = 0; i < found.size(); i++) {
      assertThat((double) found.get(i).getFloat(2)).isCloseTo(-best.get(i).score, within(1e-4));
    }
  }

  private static List<Hit> bm25(Text query, Predicate<Text> filter) {
    double length = TARGETS.stream().mapToInt(each -> each.terms().size()).average().orElseThrow();
    Map<Long, Double> scores = new HashMap<>();
    for (String term : query.terms()) {
      List<Text> having = TARGETS.stream().filter(each -> each.terms().contains(term)).toList();
      double idf = Math.log(1 + (TARGETS.size() - having.size() + 0.5) / (having.size() + 0.5));
      for (Text target : having.stream().filter(filter).toList()) {
        int count = Collections.frequency(target.terms(), term);
        double norm = 1.2 * (0.25 + 0.75 * target.terms().size() / length);
        scores.merge(target.id, idf * count / (count + norm), Double::sum);
      }
    }
    return ranked(scores.entrySet().stream().map(each -> new Hit(each.getKey(), each.getValue())));
  }

  private static List<Hit> nearest(Text query) {
    Float place = query.place;
    return ranked(
        TARGETS.stream()
            .filter(each -> isCandidate(query, each))
            .flatMap(each ->
                place == null || each.place == null
                    ? Stream.empty()
                    : Stream.of(new Hit(each.id, -Math.abs(each.place - place)))));
  }

  private static void fuse(List<Hit> all, String fusion, double weight, Map<Long, Double> scores) {
    List<Hit> hits = all.stream().limit(7).toList();
    for (int rank = 0; rank < hits.size(); rank++) {
      double worst = hits.get(hits.size() - 1).score;
      double range = hits.get(0).score - worst;
      double scaled = range == 0 ? 1 : (hits.get(rank).score - worst) / range;
      double part = fusion.equals("rrf") ? 1.0 / (60 + rank + 1) : scaled;
      scores.merge(hits.get(rank).id, weight * part, Double::sum);
    }
  }

  private static List<Hit> ranked(Stream<Hit> hits) {
    return hits.sorted(Comparator.comparingDouble(Hit::score).reversed().thenComparingLong(Hit::id))
        .toList();
  }

  /** Always the same: with others, scores that differ only by rounding could swap. */
  private static List<Text> texts(int count, int seed) {
    Random random = new Random(seed);
    List<Text> texts = new ArrayList<>();
    for (int id = 0; id < count; id++) {
      String body =
          IntStream.rangeClosed(0, 1 + random.nextInt(9))
              .mapToObj(i -> "w" + random.nextInt(1 + random.nextInt(40)))
              .collect(Collectors.joining(" "));
      texts.add(new Text(id, body, random.nextFloat()));
    }
    return texts;
  }

  private static Dataset<Row> rows(SparkSession session, List<Text> texts) {
    return session.createDataFrame(
        texts.stream()
            .map(each ->
                RowFactory.create(
                    each.id,
                    each.body,
                    each.kind(),
                    each.place == null ? null : new Float[] {each.place}))
            .toList(),
        StructType.fromDDL("id BIGINT, body STRING, kind BIGINT, v ARRAY<FLOAT>"));
  }
}
