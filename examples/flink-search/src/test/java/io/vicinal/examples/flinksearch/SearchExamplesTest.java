package io.vicinal.examples.flinksearch;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.TableResult;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the jobs against a node in this process. The backfill runs in the tests of Spark's jar. */
public final class SearchExamplesTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final List<VectorField> EMBEDDING =
      List.of(VectorField.of("embedding", 2, Metric.COSINE));

  private static TestNode node;

  private TableEnvironment sql;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void connect() {
    sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
  }

  @Test
  void ticketsGetThePublishedArticlesThatAreNear() throws Exception {
    create(
            "articles",
            IdType.STRING,
            EMBEDDING,
            new Attribute("title", ScalarType.STRING),
            new Attribute("published", ScalarType.BOOLEAN))
        .upsert(
            List.of(
                record("a", Map.of("title", "Draft", "published", false), 1, 0),
                record("b", Map.of("title", "Passwords", "published", true), 1, 0.1f),
                record("c", Map.of("title", "Invoices", "published", true), 0, 1)));
    sql.executeSql(
        """
        CREATE VIEW tickets (ticket_id, embedding) AS
        VALUES (1, CAST(ARRAY[1, 0] AS ARRAY<FLOAT>)), (2, CAST(ARRAY[-1, 0] AS ARRAY<FLOAT>))\
        """);

    assertThat(CollectionUtil.iteratorToList(run("enrichment.sql").collect()))
        .extracting(row -> row.getField("ticket_id") + " " + row.getField("title"))
        .containsExactlyInAnyOrder("1 Passwords", "2 null");
  }

  @Test
  void findsDuplicatesOfStoredPostsAndOfThoseThatAreNotWrittenYet() throws Exception {
    create("originals", IdType.STRING, EMBEDDING, new Attribute("forum", ScalarType.STRING))
        .upsert(List.of(record("old", Map.of("forum", "boats"), 1, 0)));
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    env.setParallelism(1);
    DataStream<Post> posts =
        env.fromData(
            new Post("late", "boats", new float[] {1, 0.1f}),
            new Post("old", "boats", new float[] {1, 0}),
            new Post("first", "boats", new float[] {0, 1}),
            new Post("second", "boats", new float[] {0.1f, 1}),
            new Post("elsewhere", "bikes", new float[] {1, 0}));

    List<Verdict> verdicts = NearDuplicates.define(posts, node.uri()).executeAndCollect(100);

    assertThat(verdicts)
        .extracting(Verdict::original)
        .containsExactly("old", "old", "first", "first", "elsewhere");
    assertThat(node.records("originals")).containsOnlyKeys("old", "first", "elsewhere");
  }

  @Test
  void theLiveJobWritesTheVectorsOfBothModels() throws Exception {
    create(
        "documents",
        IdType.INT64,
        List.of(VectorField.of("blue", 2, Metric.DOT), VectorField.of("green", 3, Metric.DOT)),
        new Attribute("text", ScalarType.STRING),
        new Attribute("version", ScalarType.INT64),
        new Attribute("blue_model", ScalarType.STRING),
        new Attribute("green_model", ScalarType.STRING));
    sql.createTemporaryFunction("old_model", new LengthModel(2));
    sql.createTemporaryFunction("new_model", new LengthModel(3));
    sql.executeSql("CREATE VIEW changes (id, text, version) AS VALUES (7, 'boat', 1)");

    run("two-models.sql").await();

    assertThat(node.records("documents").values())
        .containsExactly(
            new VectorRecord(
                RecordId.of(7),
                Map.of("blue", DenseVector.of(4, 0), "green", DenseVector.of(4, 0, 0)),
                Map.of("text", "boat", "version", 1L, "blue_model", "old", "green_model", "new")));
  }

  /** Knows nothing of a text but its length. */
  public static final class LengthModel extends ScalarFunction {
    private static final long serialVersionUID = 1L;

    private final int dimension;

    LengthModel(int dimension) {
      this.dimension = dimension;
    }

    public float[] eval(String text) {
      float[] vector = new float[dimension];
      vector[0] = text.length();
      return vector;
    }
  }

  /** Returns the result of the last statement. */
  private TableResult run(String script) throws Exception {
    String text = Files.readString(Path.of("src/main/sql", script));
    List<TableResult> results = new ArrayList<>();
    for (String statement : text.replace("grpc://127.0.0.1:8741", node.uri()).split(";\n", 0)) {
      results.add(sql.executeSql(statement));
    }
    return results.get(results.size() - 1);
  }

  private static VectorCollection create(
      String name, IdType id, List<VectorField> vectors, Attribute... attributes) {
    return node.create(
        CollectionSpec.of(name, new CollectionSchema(id, vectors, List.of(attributes))));
  }

  private static VectorRecord record(String id, Map<String, Object> attributes, float... vector) {
    return new VectorRecord(
        RecordId.of(id), Map.of("embedding", DenseVector.of(vector)), attributes);
  }
}
