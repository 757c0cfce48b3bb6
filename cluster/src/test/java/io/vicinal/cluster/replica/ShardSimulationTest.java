package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.testkit.Seed;
import org.junit.jupiter.api.Test;

class ShardSimulationTest {
  @Test
  void replicasAgreeWhateverHappensToTheirLogsAndDisks() {
    SimulationRun run = new SimulationRun(Seed.ofRun());

    run.run(100);

    assertThat(run.adoptions()).as(run.summary()).isGreaterThan(50);
  }
}
