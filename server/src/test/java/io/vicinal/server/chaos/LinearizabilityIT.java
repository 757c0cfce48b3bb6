package io.vicinal.server.chaos;

import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The first histories of {@code bin/torture linearizability}. */
class LinearizabilityIT {
  private static final int HISTORIES = 20;
  private static final int ABREAST = 5;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // On a machine that does much else.
  @EnabledOnOs(OS.LINUX)
  void everyRecordIsAsIfItsCallsWereMadeOneAfterTheOther(@TempDir Path folder) throws Exception {
    TrialPlan plan =
        TrialPlan.histories(
                3, Hosting.ONE_PROCESS, Hosting.ONE_PROCESS.faults(), HISTORIES, ABREAST)
            .atAnyRate();
    ChaosTrial trial = new ChaosTrial(plan, Seed.ofRun().value(), System.out);
    trial.run(folder);
    System.out.println(trial.summary());
  }
}
