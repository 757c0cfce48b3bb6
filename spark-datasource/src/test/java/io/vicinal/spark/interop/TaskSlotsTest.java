package io.vicinal.spark.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalDouble;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many tasks a stage gets on a cluster whose executors have not registered yet. */
final class TaskSlotsTest {
  private static final int SHUFFLE_PARTITIONS = 200;

  private static TaskSlots slots(String settings, int defaultParallelism) {
    SparkConf conf = new SparkConf(false);
    for (String setting : settings.replace("dynamic.", "dynamicAllocation.").split(" ", -1)) {
      String[] parts = setting.split("=", 2);
      conf.set("spark." + parts[0], parts[1]);
    }
    return TaskSlots.of(conf, defaultParallelism, SHUFFLE_PARTITIONS);
  }

  @ParameterizedTest
  @CsvSource({
    "dynamic.enabled=true dynamic.maxExecutors=3 executor.cores=5, 15",
    "dynamic.enabled=true dynamic.maxExecutors=3 executor.cores=5 task.cpus=2, 6",
    "dynamic.enabled=true dynamic.maxExecutors=30 executor.cores=4 cores.max=24, 24",
    "dynamic.enabled=true dynamic.maxExecutors=3 master=spark://master:7077, 200",
    "dynamic.enabled=true executor.cores=4, 200",
    "dynamic.enabled=true dynamic.maxExecutors=30 default.parallelism=2, 2",
    "dynamic.maxExecutors=30 executor.instances=5 executor.cores=2, 10",
    "cores.max=12, 12",
    "executor.cores=8, 2",
  })
  void manyRowsGetTheSlotsThatTheApplicationMayGet(String settings, int tasks) {
    assertThat(slots(settings, 2).forEstimate(OptionalDouble.of(1e9))).isEqualTo(tasks);
  }

  @Test
  void fewRowsAskForNoExecutors() {
    TaskSlots slots = slots("dynamic.enabled=true dynamic.maxExecutors=500 executor.cores=4", 8);

    assertThat(slots.forEstimate(OptionalDouble.of(10))).isEqualTo(8);
    assertThat(slots.forEstimate(OptionalDouble.of(5000))).isEqualTo(20);
    assertThat(slots.forEstimate(OptionalDouble.empty())).isEqualTo(SHUFFLE_PARTITIONS);
    assertThat(slots.forCount(10)).isOne();
  }
}
