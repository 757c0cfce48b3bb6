package io.vicinal.cluster.replica;

import io.vicinal.testkit.Seed;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

/** Two thousand simulations; {@code bin/torture simulation} runs as many as wanted. */
@Tag("slow") // ShardSimulationTest runs the first hundred of the same seeds.
class ShardSimulationIT {
  private static final int PARTS = 8;
  private static final int SIMULATIONS = 2000 / PARTS;

  /** In parts, since a test may only take so long. */
  @RepeatedTest(PARTS)
  void replicasAgreeWhateverHappensToTheirLogsAndDisks(RepetitionInfo part) {
    int done = (part.getCurrentRepetition() - 1) * SIMULATIONS;
    new SimulationRun(new Seed(Seed.ofRun().value() + done)).run(SIMULATIONS);
  }
}
