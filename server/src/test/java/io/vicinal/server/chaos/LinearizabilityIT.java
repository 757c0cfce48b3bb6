package io.vicinal.server.chaos;

import io.vicinal.server.chaos.Fault.Kind;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A few histories; {@code bin/torture linearizability} has more, and requires their rate. */
@Tag("slow") // HostsIT or ChaosIT checks histories under faults, as does SpreadClusterIT.
class LinearizabilityIT {
  private static final int HISTORIES = 20;
  private static final int ABREAST = HISTORIES / 2;

  /** Each comes once. The first is certain to change every leader. */
  private static final List<Kind> KINDS = List.of(Kind.ROLLING_RESTART, Kind.ISOLATION);

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // On a machine that does much else.
  @EnabledOnOs(OS.LINUX)
  void everyRecordIsAsIfItsCallsWereMadeOneAfterTheOther(@TempDir Path folder) throws Exception {
    TrialPlan plan =
        TrialPlan.histories(3, Hosting.ONE_PROCESS, KINDS, HISTORIES, ABREAST).atAnyRate();
    ChaosTrial trial = new ChaosTrial(plan, Seed.ofRun().value(), System.out);
    trial.run(folder);
    System.out.println(trial.summary());
  }
}
