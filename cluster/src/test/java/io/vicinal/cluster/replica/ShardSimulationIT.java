package io.vicinal.cluster.replica;

import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

/** Up to two thousand simulations; {@code bin/torture simulation} runs as many as wanted. */
class ShardSimulationIT {
  private static final int PARTS = 8;
  private static final int SIMULATIONS = Sample.of(48, 2000) / PARTS;

  /** In parts, since a test may only take so long. */
  @RepeatedTest(PARTS)
  void replicasAgreeWhateverHappensToTheirLogsAndDisks(RepetitionInfo part) {
    int done = (part.getCurrentRepetition() - 1) * SIMULATIONS;
    new SimulationRun(new Seed(Seed.ofRun().value() + done)).run(SIMULATIONS);
  }
}
