package io.vicinal.spark;

import static io.vicinal.core.memory.MemoryPart.REQUESTS;
import static io.vicinal.core.memory.MemoryPart.SEALED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.core.memory.Demand;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.Reservation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Jobs on a node whose memory is full. */
@ExtendWith(SparkFixture.Extension.class)
final class NodeMemoryTest {
  /** Static, since tasks get a copy of all else. */
  private static final AtomicReference<Runnable> FILL = new AtomicReference<>();

  private final SparkFixture spark;
  private final MemoryBudget budget;

  NodeMemoryTest(SparkFixture spark) {
    this.spark = spark;
    this.budget = spark.budget();
  }

  @Test
  void aJoinGoesOnWhereTheNodeBrokeItOff() throws ClassNotFoundException {
    spark.catalog("starved", spark.uri(), Map.of("nearest-batch-rows", "4"));
    spark.sql(
        "CREATE TABLE starved.starved TBLPROPERTIES ('vector.v.dimension' = '4096',"
            + " 'vector.v.metric' = 'euclidean')"
            + " AS SELECT id, array_repeat(float(id), 4096) AS v FROM range(7)");
    UDF1<Long, Long> filling =
        id -> {
          if (id == 30) {
            Objects.requireNonNull(FILL.get()).run();
          }
          return id;
        };
    spark.session().udf().register("filling", filling, DataTypes.LongType);

    try (Warnings log = Warnings.of(Class.forName("io.vicinal.spark.neighbors.index.NodeChannel"));
        Reservation others = budget.charge(REQUESTS, 0)) {
      FILL.set(() -> others.set(2 * budget.limit(REQUESTS)));
      CompletableFuture<Void> freed =
          CompletableFuture.runAsync(() -> {
            await().atMost(Duration.ofMinutes(1)).until(() -> !log.messages().isEmpty());
            others.set(0);
          });

      List<Row> pairs =
          spark.rows(
              "SELECT n, id FROM (SELECT id AS n, array_repeat(float(filling(id) % 7), 4096) AS q"
                  + " FROM range(0, 60, 1, 1))"
                  + " JOIN LATERAL vector_search('starved.starved', q, 1)");

      freed.join();
      assertThat(log.messages().get(0)).contains("not enough memory");
      assertThat(pairs)
          .containsExactlyInAnyOrderElementsOf(
              LongStream.range(0, 60).mapToObj(n -> RowFactory.create(n, n % 7)).toList());
    }
  }

  @Test
  void aWriteEndsWithWhatTheNodeSaysOfItsMemory() {
    spark.catalog("filled", spark.uri(), Map.of("request-attempts", "1"));
    spark.sql(
        "CREATE TABLE filled.filled (id BIGINT, v ARRAY<FLOAT>)"
            + " TBLPROPERTIES ('vector.v.dimension' = '1', 'vector.v.storage' = 'memory')");
    Demand all = new Demand(0, 2 * budget.limit(SEALED));

    budget.addDemand(all);
    try {
      assertThatThrownBy(() -> spark.sql("INSERT INTO filled.filled VALUES (1, array(1f))"))
          .hasMessageContainingAll("not enough memory for more records", "storage to 'auto'");
    } finally {
      budget.addDemand(Demand.NONE.minus(all));
    }
  }
}
