package io.vicinal.spark;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.spark.join.IndexHint;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Filters on widened columns and on lists, against Spark's own evaluation of random rows. */
@ExtendWith(SparkFixture.Extension.class)
@TestInstance(Lifecycle.PER_CLASS)
final class WidenedFiltersTest {
  private static final int TARGETS = 40;
  private static final int QUERIES = 12;

  /** Beside each other in some type and not in another, or at the end of a type's range. */
  private static final List<String> NUMBERS =
      List.of(
          "0",
          "-0.0",
          "0.1",
          "0.10000000149011612",
          "1",
          "-1",
          "2.5",
          "9.99",
          "10",
          "12",
          "8.005",
          "127",
          "16777216",
          "16777217",
          "9007199254740992",
          "9007199254740993",
          "9999999.99",
          "-9999999.99",
          "2147483647",
          "-9223372036854775808",
          "0.000000000000000001",
          "99999999999999999999.999999999999999999",
          "1e300",
          "NaN",
          "Infinity",
          "-Infinity");

  private static final Map<String, String> TYPES =
      new TreeMap<>(
          Map.of(
              "b",
              "TINYINT",
              "i",
              "INT",
              "l",
              "BIGINT",
              "f",
              "FLOAT",
              "d",
              "DOUBLE",
              "price",
              "DECIMAL(9, 2)",
              "fine",
              "DECIMAL(38, 18)"));

  private static final List<String> CONDITIONS =
      List.of(
          "t.price BETWEEN q.price * 0.8 AND q.price * 1.2",
          "t.price <= q.price + 1",
          "t.price = q.d",
          "t.price > q.f",
          "q.fine <=> t.price",
          "t.fine < q.d",
          "t.fine >= q.price",
          "t.f < q.d",
          "t.f = q.d",
          "t.f >= q.price",
          "t.f <=> q.l",
          "t.d > q.fine",
          "t.l = q.d",
          "t.l <= q.f",
          "t.i > q.price",
          "t.i = q.f",
          "t.b < q.d",
          "t.l IN (q.d, q.f, 1)",
          "t.f IN (0.1D, 2.5D, q.d)",
          "q.d IN (t.f, t.i)",
          "t.day < q.at",
          "t.day = q.at",
          "array_contains(q.ds, t.f)",
          "array_contains(q.ds, t.l)",
          "array_contains(t.groups, q.name)",
          "array_contains(t.ints, q.l)",
          "array_contains(t.ints, q.d)",
          "array_contains(t.prices, q.fine)",
          "arrays_overlap(t.groups, array_compact(q.groups))",
          "arrays_overlap(array_compact(q.prices), t.ints)",
          "IF(q.i > 1, t.f > q.d, array_contains(t.groups, 'a'))",
          "CASE WHEN q.i > 9 THEN t.b = q.b WHEN q.i > 0 THEN t.i = q.d END");

  private final SparkFixture fixture;
  private final SparkSession spark;

  WidenedFiltersTest(SparkFixture fixture) {
    this.fixture = fixture;
    this.spark = fixture.interpretingSession();
  }

  @BeforeAll
  void createRows(@TempDir Path folder) {
    Seed.ofRun()
        .run(random -> {
          rows(random, TARGETS).createOrReplaceTempView("widened_rows");
          rows(random, QUERIES).createOrReplaceTempView("widened_queries");
        });
    Map<String, String> properties =
        Map.of("vector.v.metric", "euclidean", "text.title.analyzer", "english");
    spark.table("widened_rows").write().options(properties).saveAsTable("vec.widened_numbers");
    spark
        .table("widened_rows")
        .write()
        .format("vicinal")
        .options(properties)
        .option("write-tasks", 1)
        .save(folder.resolve("index").toString());
    spark
        .read()
        .format("vicinal")
        .load(folder.resolve("index").toString())
        .createOrReplaceTempView("widened_directory");
  }

  /** Numbers are texts until they are cast, so a type has null for one that it cannot hold. */
  private Dataset<Row> rows(RandomGenerator random, int count) {
    List<Row> texts = new ArrayList<>();
    for (long id = 0; id < count; id++) {
      texts.add(
          RowFactory.create(
              id,
              pick(random, NUMBERS),
              list(random, NUMBERS.subList(0, 12)),
              list(random, List.of("a", "b", "c", "it's")),
              pick(random, List.of("a", "b", "it's", "z")),
              pick(
                  random,
                  List.of("2024-03-09", "2024-03-10", "2024-03-10 00:00:01", "0001-01-01"))));
    }
    List<String> columns =
        new ArrayList<>(
            List.of("id", "array(float(id), 1F) AS v", "'boat' AS title", "groups", "name"));
    TYPES.forEach((name, type) -> columns.add("try_cast(n AS %s) AS %s".formatted(type, name)));
    Map.of("ints", "INT", "prices", "DECIMAL(12, 2)", "ds", "DOUBLE")
        .forEach(
            (name, type) -> columns.add("try_cast(ns AS ARRAY<%s>) AS %s".formatted(type, name)));
    columns.addAll(List.of("date(moment) AS day", "timestamp(moment) AS at"));
    return spark
        .createDataFrame(
            texts,
            StructType.fromDDL(
                "id BIGINT, n STRING, ns ARRAY<STRING>, groups ARRAY<STRING>, name STRING, moment"
                    + " STRING"))
        .selectExpr(columns.toArray(String[]::new))
        .coalesce(1)
        .localCheckpoint();
  }

  private static @Nullable String pick(RandomGenerator random, List<String> values) {
    return random.nextInt(8) == 0 ? null : values.get(random.nextInt(values.size()));
  }

  private static String @Nullable [] list(RandomGenerator random, List<String> values) {
    return random.nextInt(8) == 0
        ? null
        : Stream.generate(() -> pick(random, values))
            .limit(random.nextInt(4))
            .toArray(String[]::new);
  }

  @AfterEach
  void restoreAnsiMode() {
    spark.conf().set("spark.sql.ansi.enabled", true);
  }

  /** One join tries all conditions and their negations: each query row has the number of one. */
  @ParameterizedTest
  @CsvSource("true, vec.widened_numbers")
  @FullRunSource("false, widened_directory")
  void aJoinOnTheIndexFindsThePairsOfAPlainJoin(boolean isAnsi, String targets) {
    spark.conf().set("spark.sql.ansi.enabled", isAnsi);
    List<String> all = new ArrayList<>(List.of("arrays_overlap(q.groups, t.groups)"));
    CONDITIONS.forEach(condition -> all.addAll(List.of(condition, "NOT (" + condition + ")")));
    String condition =
        IntStream.range(0, all.size())
            .mapToObj(n -> "WHEN q.n = %d THEN (%s)".formatted(n, all.get(n)))
            .collect(joining(" ", "CASE ", " END"));
    Dataset<Row> queries =
        spark
            .table("widened_queries")
            .selectExpr("*", "explode(sequence(0, " + (all.size() - 1) + ")) AS n")
            .as("q");

    Dataset<Row> found =
        IndexHint.force(
            KnnJoin.of(queries, "v")
                .with(spark.table(targets).as("t"), "v")
                .where(condition)
                .k(TARGETS)
                .join());

    Set<String> expected =
        pairs(queries.crossJoin(spark.table("widened_rows").as("t")).where(condition), all);
    Set<String> actual = pairs(found, all);
    assertThat(expected)
        .isNotEmpty()
        .filteredOn(pair -> !actual.contains(pair))
        .as("missed")
        .isEmpty();
    assertThat(actual).filteredOn(pair -> !expected.contains(pair)).as("too many").isEmpty();
  }

  private static Set<String> pairs(Dataset<Row> joined, List<String> conditions) {
    return joined.selectExpr("q.n", "q.id", "t.id").collectAsList().stream()
        .map(row -> conditions.get(row.getInt(0)) + " of " + row.get(1) + " and " + row.get(2))
        .collect(Collectors.toSet());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "price < 9.995D AND f > 0.1D",
        "NOT (l = 9007199254740992D OR i > 2.5)",
        "f IN (0.1D, 2.5D, double('NaN'))",
        "l NOT IN (9223372036854775807D, -9223372036854775808D, 0.5D)",
        "array_contains(groups, 'a') OR NOT array_contains(ints, 2.5)",
        "array_contains(ds, 0.1D)",
        "NOT arrays_overlap(groups, array('a', 'b'))",
        "arrays_overlap(groups, slice(array('a'), 1, 0))"
      })
  void aScanLeavesNoFilterToSpark(String condition) {
    List<Row> expected = spark.table("widened_rows").where(condition).select("id").collectAsList();
    for (String table : List.of("vec.widened_numbers", "widened_directory")) {
      Dataset<Row> found = spark.table(table).where(condition).select("id");

      assertThat(found.queryExecution().optimizedPlan().toString()).doesNotContain("Filter");
      assertThat(found.collectAsList()).containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void updatesAndDeletesByAList() {
    spark.sql(
        "CREATE TABLE vec.widened_changed AS SELECT id, array(1F) AS v, array(id % 3) AS Tags, 0 AS"
            + " n FROM range(0, 6, 1, 1)");

    spark.sql("UPDATE vec.widened_changed SET n = 1 WHERE array_contains(tags, 1) AND id % 2 = 0");
    spark.sql("DELETE FROM vec.widened_changed WHERE arrays_overlap(TAGS, array(0, 2))");

    assertThat(spark.sql("SELECT id, n FROM vec.widened_changed ORDER BY id").collectAsList())
        .hasToString("[[1,0], [4,1]]");
  }

  private Dataset<Row> byKeywords(String queries, String filter) {
    return spark.sql(
        ("SELECT q.id, n.id FROM %s q,"
                + " LATERAL keyword_search('vec.widened_numbers', q.title, 99, filter => '%s') n")
            .formatted(queries, filter));
  }

  @Test
  void aKeywordJoinTakesABandOfPricesAndNamesWhatItCannot() {
    String band = "price BETWEEN q.price * 0.5 AND q.price * 1.5";

    assertThat(byKeywords("widened_queries", band).collectAsList())
        .containsExactlyInAnyOrderElementsOf(
            spark
                .sql("SELECT q.id, t.id FROM widened_queries q JOIN widened_rows t ON t." + band)
                .collectAsList());
    assertThatThrownBy(() -> byKeywords("widened_queries", band + " AND abs(i) = q.i").count())
        .hasMessageMatching("(?s).*cannot evaluate \\(abs\\(.*q.i\\) for each query.*");
  }

  @Test
  void aNullInTheArrayOfANegatedOverlapIsScannedForOrNamed() {
    String queries = "(SELECT id, title, v, array(name, NULL) AS groups FROM widened_queries)";
    String denied = "NOT arrays_overlap(groups, q.groups)";
    Dataset<Row> byVector =
        spark.sql(
            ("SELECT /*+ KNN_PROBE */ q.id, n.id FROM %s q,"
                    + " LATERAL vector_search('vec.widened_numbers', q.v, 99, filter => '%s') n")
                .formatted(queries, denied));

    assertThat(SparkFixture.plan(byVector)).contains("array_compact");
    assertThat(byVector.count())
        .isEqualTo(QUERIES * spark.table("widened_rows").where("size(groups) = 0").count());
    assertThatThrownBy(() -> byKeywords(queries, denied).count())
        .hasStackTraceContaining("groups = ")
        .hasStackTraceContaining("array_compact");
    assertThat(byKeywords(queries, denied.replace("q.groups", "array_compact(q.groups)")).count())
        .isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "knn_probe, q.size = 0 OR t.id = 12 DIV q.size",
    "knn_probe, t.id <> 12 DIV q.size AND q.size > 0",
    "knn_scan, q.size <> 0 AND t.id = 12 DIV q.size",
  })
  void aGuardKeepsAQueryFromDividingByZero(String hint, String condition) {
    Dataset<Row> queries =
        fixture.sql("SELECT id AS size, array(1F, 1F) AS v FROM range(0, 4, 1, 1)").as("q");
    Dataset<Row> targets = fixture.session().table("vec.widened_numbers").as("t");

    Dataset<Row> found =
        KnnJoin.of(queries, "v").with(targets, "v").where(condition).k(TARGETS).join().hint(hint);

    assertThat(SparkFixture.plan(found)).contains("by the hint");
    assertThat(found.select("q.size", "t.id").collectAsList())
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            queries.crossJoin(targets).where(condition).select("q.size", "t.id").collectAsList());
  }
}
