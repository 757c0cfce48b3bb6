package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.compat.TimeDigits;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Conditions in a {@code WHERE}, against what Flink computes of them in a {@code SELECT}. */
final class PushdownTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final int ROWS = 9;
  private static final Instant NOON = Instant.parse("2026-01-02T11:00:00Z");
  private static final LocalDateTime WALL = LocalDateTime.parse("2026-01-02T12:00:00");
  private static final String UUID = "123e4567-e89b-12d3-a456-426614174000";

  /** A column with its values from the first row on; the others are null. */
  private record Sample(String name, String sql, String type, List<Object> values) {
    Sample(String name, String sql, String type, Object... values) {
      this(name, sql, type, List.of(values));
    }
  }

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample("b", "BOOLEAN", "boolean", true, false),
          new Sample("i", "INT", "int32", 2, 3, Integer.MIN_VALUE),
          new Sample("d", "DOUBLE", "float64", Double.NaN, -0.0, 0.0, 1.5),
          new Sample("s", "STRING", "string", "?", "a", "a ", "\uFFFD", "😀", "a\\b", "a_", ""),
          new Sample("c", "CHAR(3)", "string", "a", "a  ", "bb", "bb "),
          new Sample("j", "STRING", "json", "null", "\"a\"", "a", "1"),
          new Sample("born", "DATE", "date", LocalDate.of(1500, 1, 2), LocalDate.of(2026, 1, 2)),
          new Sample("seen", "TIMESTAMP_LTZ(6)", "timestamp", NOON, NOON.plusNanos(1_000)),
          new Sample("coarse", "TIMESTAMP_LTZ(3)", "timestamp", NOON, NOON.plusNanos(1_000)),
          new Sample("tiny", "TINYINT", "int8", (byte) -128, (byte) 7),
          new Sample(
              "price", "DECIMAL(5, 2)", "decimal(5,2)", new BigDecimal("0.10"), BigDecimal.TEN),
          new Sample("u", "STRING", "uuid", UUID),
          new Sample("name", "STRING", "string collate UTF8_LCASE", "a", "A", "B"),
          new Sample("wall", "TIMESTAMP(6)", "timestamp_ntz", WALL, WALL.plusNanos(1_000)),
          new Sample("t", "TIME(3)", "time", LocalTime.NOON, LocalTime.NOON.plusNanos(1_000_000)),
          new Sample(
              "r",
              "ROW<j STRING, n INT>",
              "struct<n: int32, j: json>",
              Map.of("n", 1, "j", "null"),
              Map.of("n", 2),
              Map.of()));

  private static final List<String> PUSHED =
      List.of(
          "k <> 2 AND 2 < i",
          "NOT b OR s IS NULL",
          "i NOT IN (1, 2, 9)",
          "s IN ('a', 'a\\b', '')",
          "s > 'a'",
          "s NOT LIKE 'a%'",
          "c IN ('a', 'bb')",
          "born < DATE '1500-01-03'",
          "seen = CAST(TIMESTAMP '2026-01-02 12:00:00.000001' AS TIMESTAMP_LTZ(6))",
          "price > 0.095",
          "u = '" + UUID + "'",
          "name < 'a'",
          "wall > TIMESTAMP '2026-01-02 12:00:00'",
          TimeDigits.KNOWN ? "t = TIME '12:00:00.001'" : "t IS NULL",
          "r.n = 2 OR r IS NULL");

  private static final List<String> OTHERS =
      List.of(
          "i > 2.5",
          "t = TIME '12:00:00'",
          "d > 1e0 OR d = 0e0",
          "s = U&'\\D83D'",
          "s LIKE U&'\\D83D%'",
          "s < '😀'",
          "s LIKE 'a!_%' ESCAPE '!'",
          "c = 'a'",
          "j IS NOT NULL",
          "j = 'a'",
          "r.j IS NOT NULL",
          "tiny IN (7, 300) OR tiny < -127",
          "price IN (0.1, 10.001)",
          "price = 1e-1",
          "u <> '" + UUID.toUpperCase(Locale.ROOT) + "'",
          "u > '123E9'",
          "coarse = CAST(TIMESTAMP '2026-01-02 12:00:00' AS TIMESTAMP_LTZ(3))");

  private TableEnvironment sql;

  @BeforeEach
  void connect() {
    sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
  }

  @Test
  void theNodeKeepsTheRowsThatFlinkWould(@TempDir Path directory) {
    try (TestNode node = TestNode.start(directory)) {
      createTable(node);
      List<String> conditions = Stream.concat(PUSHED.stream(), OTHERS.stream()).toList();

      List<String> expected = new ArrayList<>();
      for (Row row : select("SELECT " + String.join(", ", conditions) + ", k FROM docs")) {
        IntStream.range(0, conditions.size())
            .filter(i -> Boolean.TRUE.equals(row.getField(i)))
            .forEach(i -> expected.add(conditions.get(i) + ": " + row.getField("k")));
      }

      assertThat(sql.explainSql(union(PUSHED)).split("== Optimized Execution Plan ==", -1)[1])
          .contains("filter=[")
          .doesNotContain("filter=[]");
      assertThat(select(union(conditions)))
          .map(row -> conditions.get(row.<Integer>getFieldAs(0)) + ": " + row.getField(1))
          .containsExactlyInAnyOrderElementsOf(expected);
      if (!TimeDigits.KNOWN) {
        assertThatThrownBy(() -> select("SELECT k FROM docs WHERE t = TIME '12:00:00.001'"))
            .hasStackTraceContaining("would drop the fraction of TIME '12:00:00.001'");
        assertThat(select("SELECT k FROM docs WHERE EXTRACT(MILLISECOND FROM t) = 1"))
            .containsExactly(Row.of(1L));
      }
    }
  }

  private void createTable(TestNode node) {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64,
            List.of(VectorField.of("v", 1, Metric.DOT)),
            SAMPLES.stream().map(s -> new Attribute(s.name(), TypeText.parse(s.type()))).toList());
    RemoteCollection docs = node.create(CollectionSpec.of("docs", schema));
    docs.write(IntStream.range(0, ROWS).mapToObj(PushdownTest::row).toList());
    docs.createSnapshot("all", Optional.empty());
    sql.getConfig().set("parallelism.default", "1");
    sql.getConfig().set("table.local-time-zone", "Europe/Berlin");
    sql.executeSql(
        """
        CREATE TABLE docs (k BIGINT PRIMARY KEY NOT ENFORCED, %s) WITH
        ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'docs', 'scan.snapshot' = 'all')\
        """
            .formatted(
                SAMPLES.stream()
                    .map(s -> s.name() + " " + s.sql())
                    .collect(Collectors.joining(",")),
                node.uri()));
  }

  private static Mutation row(int row) {
    Map<String, Object> values = new HashMap<>();
    SAMPLES.stream()
        .filter(sample -> row < sample.values().size())
        .forEach(sample -> values.put(sample.name(), sample.values().get(row)));
    return new Mutation.Upsert(
        VectorRecord.of(RecordId.of(row), "v", DenseVector.of(1)).withAttributes(values));
  }

  private static String union(List<String> conditions) {
    return IntStream.range(0, conditions.size())
        .mapToObj(i -> "SELECT %d, k FROM docs WHERE %s".formatted(i, conditions.get(i)))
        .collect(Collectors.joining(" UNION ALL "));
  }

  private List<Row> select(String query) {
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }
}
