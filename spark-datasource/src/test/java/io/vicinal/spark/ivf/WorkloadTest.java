package io.vicinal.spark.ivf;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.join.IvfCosts;
import io.vicinal.spark.SparkFixture;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SparkFixture.Extension.class)
final class WorkloadTest {
  private static final int ROWS = 5_000_000;
  private static final int SHARDS = 8;

  private final ListedTargets.Layout layout;

  WorkloadTest(SparkFixture spark) {
    BroadcastLists lists =
        new BroadcastLists(spark.session().sparkContext(), InvertedLists.hashed());
    layout = new ListedTargets.Layout(lists, SHARDS, SHARDS);
  }

  @Test
  void leavesQueriesInPlaceIfTheyWouldVisitMostShards() {
    Workload chosen = visiting(7, OptionalDouble.of(20)).cheapest(2);

    assertThat(chosen.layout().shards()).isOne();
    assertThat(chosen.splits(2)).hasSize(1);
    assertThat(chosen.visits()).isZero();
  }

  @Test
  void keepsTheShardsWhereManyBlocksOrTasksWouldReadAllTargets() {
    assertThat(visiting(3, OptionalDouble.of(20)).cheapest(2).layout().shards()).isOne();
    assertThat(visiting(3, OptionalDouble.of(200)).cheapest(2).layout()).isSameAs(layout);
    assertThat(visiting(3, OptionalDouble.of(20)).cheapest(200).layout()).isSameAs(layout);
  }

  @Test
  void keepsShardsWhoseSizeIsSet() {
    assertThat(visiting(7, OptionalDouble.empty()).cheapest(2).layout()).isSameAs(layout);
  }

  private Workload visiting(int shards, OptionalDouble blocks) {
    Workload work = new Workload(layout, new IvfCosts(ROWS, ROWS, 384), blocks);
    work.add(ROWS, IntStream.range(0, shards).map(shard -> 512 * shard).toArray(), 1e-4);
    return work;
  }
}
