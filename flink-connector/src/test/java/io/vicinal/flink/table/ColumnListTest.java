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
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.PlanReference;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Statements that name some columns, for whose others Flink sends nulls. */
final class ColumnListTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)),
          List.of(new Attribute("lang", ScalarType.STRING), new Attribute("n", ScalarType.INT32)));
  private static final Map<String, Object> BEFORE = Map.of("lang", "de", "n", 1);

  private TableEnvironment sql;
  private TestNode node;

  @BeforeEach
  void start(@TempDir Path directory) {
    sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
    node = TestNode.start(directory);
    node.create(CollectionSpec.of("docs", SCHEMA))
        .write(
            LongStream.range(0, 4)
                .<Mutation>mapToObj(id -> new Mutation.Upsert(record(id, 1, BEFORE)))
                .toList());
    sql.getConfig().set("parallelism.default", "1");
    // Flink's positions in a list count the computed column, which is in no row.
    sql.executeSql(
        """
        CREATE TABLE patches (twice AS 2 * n, lang STRING, id BIGINT PRIMARY KEY NOT ENFORCED,
          n INT, v ARRAY<FLOAT>)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'docs',
          'sink.write-mode' = 'patch')\
        """
            .formatted(node.uri()));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  @Tag("layer")
  void eachPatchOfASetChangesOnlyWhatItLists() throws Exception {
    sql.executeSql("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + node.uri() + "')");
    String hinted = "INSERT INTO vec.`default`.docs /*+ OPTIONS('sink.write-mode' = 'patch') */ ";

    sql.createStatementSet()
        .addInsertSql(hinted + "(id, v) VALUES (0, CAST(ARRAY[7] AS ARRAY<FLOAT>))")
        .addInsertSql(hinted + "(id, n) VALUES (1, 41)")
        .addInsertSql("INSERT INTO patches (n, id) VALUES (42, 2)")
        .addInsertSql("INSERT INTO patches (id, lang) VALUES (3, CAST(NULL AS STRING))")
        .execute()
        .await();

    assertThat(node.records("docs").values())
        .containsExactly(
            record(0, 7, BEFORE),
            record(1, 1, Map.of("lang", "de", "n", 41)),
            record(2, 1, Map.of("lang", "de", "n", 42)),
            record(3, 1, Map.of("n", 1)));
  }

  @Test
  @Tag("slow") // eachPatchOfASetChangesOnlyWhatItLists also keeps unlisted columns.
  void aRetractionRemovesOnlyWhatIsListedAlsoInACompiledPlan() throws Exception {
    String plan =
        sql.compilePlanSql(
                """
                INSERT INTO patches (id, n) SELECT id, CAST(seen AS INT) FROM
                  (SELECT CAST(k AS BIGINT) AS id, COUNT(*) AS seen
                   FROM (VALUES (0), (0)) AS hits (k) GROUP BY CAST(k AS BIGINT))
                WHERE seen < 2\
                """)
            .asJsonString();

    sql.executePlan(PlanReference.fromJsonString(plan)).await();

    assertThat(node.records("docs")).containsEntry("0", record(0, 1, Map.of("lang", "de")));
  }

  @Test
  void anUpsertStillReplacesTheWholeRecord() throws Exception {
    sql.executeSql(
            """
            INSERT INTO patches /*+ OPTIONS('sink.write-mode' = 'upsert') */ (id, v)
            VALUES (0, CAST(ARRAY[7] AS ARRAY<FLOAT>))\
            """)
        .await();

    assertThat(node.records("docs")).containsEntry("0", record(0, 7, Map.of()));
  }

  @Test
  void aListWithoutTheKeyIsRefused() {
    assertThatThrownBy(() -> sql.explainSql("INSERT INTO patches (n) VALUES (1)"))
        .hasStackTraceContaining("Column 'id' has no default value and does not allow NULLs");
  }

  private static VectorRecord record(long id, float component, Map<String, Object> attributes) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(component))
        .withAttributes(attributes);
  }
}
