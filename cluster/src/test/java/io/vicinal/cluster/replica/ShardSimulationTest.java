package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import org.junit.jupiter.api.Test;

class ShardSimulationTest {
  @Test
  void replicasAgreeWhateverHappensToTheirLogsAndDisks() {
    SimulationRun run = new SimulationRun(Seed.ofRun());
    int simulations = Sample.of(30, 100);

    run.run(simulations);

    assertThat(run.adoptions()).as(run.summary()).isGreaterThan(simulations / 2);
  }
}
