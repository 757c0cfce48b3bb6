package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.join.NearestSettings;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.Dependency;
import org.apache.spark.MapOutputTrackerMaster;
import org.apache.spark.ShuffleDependency;
import org.apache.spark.SparkEnv;
import org.apache.spark.rdd.DeterministicLevel;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.adaptive.AdaptiveSparkPlanExec;
import org.apache.spark.sql.execution.adaptive.QueryStageExec;

/** Collections to join with and views of queries, and Spark's own way of joining them. */
final class NearestTables {
  /** The node of a plan that joins in one of our ways. */
  static final String OURS = "VicinalNearestJoin";

  static final String BY_DISTANCE = " BY DISTANCE vector_l2_distance(q.v, t.v)";

  private NearestTables() {}

  /** Creates what is not there yet. */
  static void create(SparkFixture spark) {
    if (spark.session().catalog().tableExists("vec.default.near_empty")) {
      return;
    }
    VectorTable tables = new VectorTable(spark);
    tables.create("near_euclidean", "euclidean", 300);
    tables.create("near_cosine", "cosine", 300);
    tables.create("near_dot", "dot", 300);
    tables.create("near_empty", "euclidean", 0);
    tables.view("near_queries", 40);
    spark.sql(
        "CREATE OR REPLACE TEMP VIEW odd_queries AS"
            + " SELECT 1 AS n, array_repeat(0.25f, 24) AS v"
            + " UNION ALL SELECT 2, CAST(NULL AS ARRAY<FLOAT>)"
            + " UNION ALL SELECT 3, array_repeat(0.25f, 24)"
            + " UNION ALL SELECT 4, array_append(array_repeat(0.25f, 23), CAST(NULL AS FLOAT))"
            + " UNION ALL SELECT 5, array_repeat(0f, 24)");
  }

  /** A metric of the k-NN join in a query that has run. */
  static long metric(Dataset<Row> query, String name) {
    return metric(query.queryExecution().executedPlan(), name).findFirst().orElseThrow();
  }

  /** Whether Spark knows that a retried task may give other rows. */
  static boolean isIndeterminate(Dataset<Row> rows) {
    RDD<?> computed = rows.queryExecution().toRdd();
    return computed.outputDeterministicLevel().equals(DeterministicLevel.INDETERMINATE());
  }

  static void loseAMapOutputOfEachShuffle(RDD<?> rows) {
    SparkEnv spark = SparkEnv.get();
    for (Dependency<?> parent : Seqs.toList(rows.dependencies())) {
      if (parent instanceof ShuffleDependency<?, ?, ?> shuffle) {
        ((MapOutputTrackerMaster) spark.mapOutputTracker())
            .unregisterMapOutput(shuffle.shuffleId(), 0, spark.blockManager().shuffleServerId());
      }
      loseAMapOutputOfEachShuffle(parent.rdd());
    }
  }

  private static Stream<Long> metric(SparkPlan plan, String name) {
    if (plan instanceof AdaptiveSparkPlanExec adaptive) {
      return metric(adaptive.executedPlan(), name);
    }
    if (plan instanceof QueryStageExec stage) {
      return metric(stage.plan(), name);
    }
    return plan.nodeName().equals(OURS)
        ? Stream.of(plan.metrics().apply(name).value())
        : Seqs.toList(plan.children()).stream().flatMap(child -> metric(child, name));
  }

  /** The rows of a join as Spark's cross product finds them, which the switch brings back. */
  static List<Row> crossProduct(SparkFixture spark, String join) {
    spark.session().conf().set(NearestSettings.ENABLED, "false");
    try {
      assertThat(spark.plan(join)).doesNotContain(OURS);
      return spark.rows(join);
    } finally {
      spark.session().conf().unset(NearestSettings.ENABLED);
    }
  }
}
