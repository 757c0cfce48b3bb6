package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.Node;
import io.vicinal.spark.connection.Connections;
import io.vicinal.testkit.NodeKeys;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Jobs that lose their node for good, or their right to it. Nodes that come back need tasks that
 * are retried, and are tested with PySpark.
 */
@ExtendWith(SparkFixture.Extension.class)
final class LostNodeTest {
  /** Static, since tasks get a copy of all else. */
  private static final AtomicReference<Runnable> MISHAP = new AtomicReference<>();

  private final SparkFixture spark;

  LostNodeTest(SparkFixture spark) {
    this.spark = spark;
  }

  /** The other tasks of a job that failed may still be ending. */
  @AfterEach
  void holdsNoMemoryOfBatches() {
    await().until(() -> Connections.allocatedBytes() == 0);
  }

  @Test
  void aNodeThatStaysAwayFailsTheJobWhichCanBeRunAgain(@TempDir Path data) {
    Node node = Node.start(SparkFixture.configuration(data));
    String uri = node.flightUri();
    try (node) {
      spark.catalog("away", uri, Map.of("request-attempts", "2"));
      create("away.t");

      assertThatThrownBy(() -> insert("away.t", node::close))
          .hasMessageContaining("nothing answers at " + uri);
    }
    assertThatThrownBy(() -> spark.sql("SELECT * FROM away.t"))
        .hasMessageContaining("nothing answers at " + uri);

    try (Node back = Node.start(SparkFixture.configuration(data, URI.create(uri).getPort()))) {
      assertThat(back.flightUri()).isEqualTo(uri);
      assertThat(count("away.t")).isZero();
      insert("away.t", () -> {});
      assertThat(count("away.t")).isEqualTo(90);
    }
  }

  @Test
  void aKeyThatMayOnlyReadFailsAWriteBeforeItsFirstStage(@TempDir Path data) {
    try (Node node = Node.start(SparkFixture.configuration(data))) {
      NodeKeys keys = NodeKeys.introduce(node.restUri());
      spark.catalog("owner", node.flightUri(), Map.of("api-key", keys.create("owner", "admin")));
      spark.catalog("guest", node.flightUri(), Map.of("api-key", keys.create("guest", "read")));
      spark.sql(
          "CREATE TABLE owner.t (id BIGINT, v ARRAY<FLOAT>) TBLPROPERTIES ('vector.v.dimension' ="
              + " '1')");
      String rows =
          "SELECT /*+ REPARTITION(2) */ IF(id >= 0, raise_error('a stage has run'), id) AS id,"
              + " array(1F) AS v FROM range(-1, 3)";

      for (String statement :
          List.of(
              "INSERT INTO guest.t " + rows,
              "MERGE INTO guest.t t USING ("
                  + rows
                  + ") s ON t.id = s.id WHEN MATCHED THEN DELETE")) {
        assertThatThrownBy(() -> spark.sql(statement))
            .isInstanceOfSatisfying(
                VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN));
      }
    }
  }

  @Test
  void aRevokedKeyFailsEveryStatementAndALimitedOneNone(@TempDir Path data) {
    try (Node node = Node.start(SparkFixture.configuration(data))) {
      NodeKeys keys = NodeKeys.introduce(node.restUri());
      String loader = keys.create("loader", "write");
      spark.catalog("admin", node.flightUri(), Map.of("api-key", keys.admin()));
      spark.catalog("loader", node.flightUri(), Map.of("api-key", loader));
      spark.catalog("late", node.flightUri(), Map.of("api-key", loader, "request-attempts", "1"));
      spark.catalog("keyless", node.flightUri(), Map.of());
      create("admin.t");

      assertThatThrownBy(() -> insert("loader.t", () -> keys.revoke("loader")))
          .hasMessageContaining("expected one that was made and not revoked")
          .hasMessageNotContaining(loader)
          .cause()
          .isInstanceOfSatisfying(
              VicinalException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));

      assertThat(count("admin.t")).isZero();
      assertRefusedAtAnalysis("loader.t", "an API key that this node does not know");
      assertRefusedAtAnalysis("late.t", "option 'api-key' is refused; expected a key of grpc://");
      assertRefusedAtAnalysis("keyless.t", "option 'api-key' is missing");

      spark.catalog(
          "slow",
          node.flightUri(),
          Map.of("api-key", keys.create("slow", "write"), "request-attempts", "1"));
      keys.limit("slow", 3);
      insert("slow.t", () -> {});
      assertThat(count("slow.t")).isEqualTo(90);
    }
  }

  private void assertRefusedAtAnalysis(String table, String message) {
    assertThatThrownBy(() -> spark.sql("SELECT * FROM " + table)).hasMessageContaining(message);
  }

  private void create(String table) {
    spark.sql(
        "CREATE TABLE "
            + table
            + " (id BIGINT, v ARRAY<FLOAT>) TBLPROPERTIES ('vector.v.dimension' = '1')");
  }

  /** Of three tasks two run at once, so one has staged its rows when the last meets the mishap. */
  private void insert(String table, Runnable mishap) {
    MISHAP.set(mishap);
    UDF1<Long, Long> unlucky =
        id -> {
          if (id == 89) {
            Objects.requireNonNull(MISHAP.get()).run();
          }
          return id;
        };
    spark.session().udf().register("unlucky", unlucky, DataTypes.LongType);
    spark.sql("INSERT INTO " + table + " SELECT unlucky(id), array(1f) FROM range(0, 90, 1, 3)");
  }

  private long count(String table) {
    return spark.session().table(table).count();
  }
}
