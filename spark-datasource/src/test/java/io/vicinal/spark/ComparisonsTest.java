package io.vicinal.spark;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.spark.join.IndexHint;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every operator on every type that the store compares, against Spark's own evaluation. */
@ExtendWith(SparkFixture.Extension.class)
@TestInstance(Lifecycle.PER_CLASS)
final class ComparisonsTest {
  private static final int ROWS = 12;

  /** Spark pads a CHAR as it reads it, and offers no scan what it compares after that. */
  private static final List<SqlType> TYPES =
      SqlType.ORDERED.stream().filter(type -> !type.sql().startsWith("CHAR")).toList();

  /** Of the column {@code $C} and the value {@code $V}. */
  private static final List<String> OPERATORS =
      List.of(
          "$C = $V",
          "$C < $V",
          "$C <= $V",
          "$C > $V",
          "$C >= $V",
          "$C <=> $V",
          "$V <> $C",
          "array_contains(array($V), $C)");

  private final SparkSession spark;

  ComparisonsTest(SparkFixture fixture) {
    this.spark = fixture.interpretingSession();
  }

  /** A column {@code cN} for each type, and {@code s}, a struct of them all or null. */
  @BeforeAll
  void createRows() {
    List<String> columns = new ArrayList<>();
    List<String> values = new ArrayList<>();
    String properties = "";
    for (int i = 0; i < TYPES.size(); i++) {
      SqlType type = TYPES.get(i);
      columns.add("c" + i + " " + type.sql());
      values.add(element(type.values().stream().map(type::cast).toList()) + " AS c" + i);
      if (type.stored().isPresent()) {
        properties += ", 'attribute.c" + i + ".type' = '" + type.stored().get() + "'";
      }
    }
    spark.sql(
        """
        CREATE TABLE vec.compared_types (k INT, v ARRAY<FLOAT>, %s, s STRUCT<%1$s>)
        TBLPROPERTIES ('primary-key' = 'k', 'vector.v.dimension' = '1',
          'vector.v.metric' = 'euclidean', 'shards' = '1' %s)
        """
            .formatted(String.join(", ", columns), properties));
    String names =
        IntStream.range(0, TYPES.size()).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
    Dataset<Row> rows =
        spark.sql(
            """
            SELECT int(id) AS k, array(float(id)) AS v, %3$s,
              IF(id = 1, NULL, struct(%3$s)) AS s
            FROM (SELECT id, %1$s FROM range(0, %2$s, 1, 1))
            """
                .formatted(String.join(", ", values), ROWS, names));
    rows.localCheckpoint().createOrReplaceTempView("compared_rows");
    spark.sql("INSERT INTO vec.compared_types SELECT * FROM compared_rows");
  }

  /** One of some values in each row of a range, then nulls. */
  private static String element(List<String> values) {
    return "get(array(" + String.join(", ", values) + "), int(id))";
  }

  /** A k-NN join on the index gives the store a filter for each query, so one job tries all. */
  @Test
  void theStoreFindsTheRowsThatSparkFinds() {
    for (int i = 0; i < TYPES.size(); i++) {
      SqlType type = TYPES.get(i);
      List<String> conditions = conditions(type, "t.c" + i);
      conditions.addAll(conditions(type, "t.s.c" + i).subList(0, 4));
      Dataset<Row> queries =
          spark
              .sql(
                  """
                  SELECT id, %s AS x, array(0F) AS v, explode(sequence(0, %s)) AS operator
                  FROM range(0, %s, 1, 1)
                  """
                      .formatted(element(type.literals()), conditions.size() - 1, ROWS))
              .as("q");
      String condition =
          IntStream.range(0, conditions.size())
              .mapToObj(n -> "(q.operator = " + n + " AND " + conditions.get(n) + ")")
              .collect(joining(" OR "));

      Dataset<Row> found =
          IndexHint.force(
              KnnJoin.of(queries, "v")
                  .with(spark.table("vec.compared_types").as("t"), "v")
                  .where(condition)
                  .k(ROWS)
                  .join());

      assertThat(pairs(found))
          .as("%s, %s", type, conditions)
          .containsExactlyInAnyOrderElementsOf(
              pairs(queries.crossJoin(spark.table("compared_rows").as("t")).where(condition)));
    }
  }

  private static List<String> conditions(SqlType type, String column) {
    List<String> operators = new ArrayList<>(OPERATORS);
    if (type.isText()) {
      operators.add("startswith($C, $V)");
    }
    List<String> conditions = new ArrayList<>();
    for (String operator : operators) {
      String condition = operator.replace("$C", column).replace("$V", "q.x");
      conditions.add(condition);
      conditions.add("NOT (" + condition + ")");
    }
    return conditions;
  }

  private static List<Row> pairs(Dataset<Row> joined) {
    return joined.selectExpr("q.operator", "q.id", "t.k").collectAsList();
  }

  @Test
  void theStoreFindsTheLeastAndTheGreatestOfEachType() {
    for (String function : List.of("min", "max")) {
      String query =
          IntStream.range(0, TYPES.size())
              .mapToObj(i -> "string(" + function + "(c" + i + "))")
              .collect(joining(", ", "SELECT ", " FROM "));
      Dataset<Row> found = spark.sql(query + "vec.compared_types");

      assertThat(SparkFixture.plan(found)).contains("aggregates of each shard");
      assertThat(found.first()).isEqualTo(spark.sql(query + "compared_rows").first());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "WHERE k = 3 | filter: k = 3",
        "WHERE S.C1 > 2 | s.c1 > 2",
        "WHERE c4 IN (0.1, 10) | filter: c4 IN (0.10, 10.00)",
        "WHERE c5 < 2 | filter: c5 < 2",
        "ORDER BY c4 DESC, k LIMIT 3 | ordered by [c4 DESC NULLS LAST, k ASC NULLS FIRST]",
      })
  void aScanIsGivenKeysFieldsOfStructsAndExactNumbers(String clause, String pushed) {
    Dataset<Row> found = spark.sql("SELECT k, s.c2 FROM vec.compared_types " + clause);

    assertThat(SparkFixture.plan(found)).contains(pushed);
    assertThat(found.collectAsList())
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            spark.sql("SELECT k, s.c2 FROM compared_rows " + clause).collectAsList());
  }
}
