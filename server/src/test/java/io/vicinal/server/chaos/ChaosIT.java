package io.vicinal.server.chaos;

import io.vicinal.testkit.Prerequisite;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A few faults; {@code bin/torture chaos} has more, for as long as wanted. */
class ChaosIT {
  private static final Duration TIME = Duration.ofMinutes(2);

  private static final List<Fault.Kind> OF_MAINTENANCE =
      List.of(
          Fault.Kind.FLIPPED_BIT,
          Fault.Kind.DELETED_FILE,
          Fault.Kind.KEY_ROTATION,
          Fault.Kind.SCHEMA_CHANGE,
          Fault.Kind.LOST_NODE);

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // On a machine that does much else.
  @EnabledOnOs(OS.LINUX)
  void losesNothingWhenANodeIsKilledOrCutOff(@TempDir Path folder) throws Exception {
    Assumptions.assumeFalse(
        Namespaces.missingPrograms().isEmpty() && Namespaces.refusal().isEmpty(),
        "HostsIT runs this trial on separate hosts instead");
    TrialPlan plan = TrialPlan.once(3, List.of(Fault.Kind.KILL, Fault.Kind.ISOLATION));
    ChaosTrial trial = new ChaosTrial(plan, Seed.ofRun().value(), System.out);
    trial.run(folder);
    System.out.println(trial.summary());
  }

  @Test
  @Tag("slow") // HostsIT, or else the test above, runs this trial with fewer faults.
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  @EnabledOnOs(OS.LINUX)
  void losesNothingWhateverHappensToTheNodes(@TempDir Path folder) throws Exception {
    if (!Machine.isAvailable()) {
      Prerequisite.missing("cc on the PATH, for the faults of disk and clock");
    }
    // To fill the memory of three nodes would take all of the time.
    List<Fault.Kind> kinds =
        Hosting.PROCESSES.faults(3).stream()
            .filter(kind -> !kind.isOfStore())
            .filter(kind -> kind != Fault.Kind.MEMORY_FULL && !OF_MAINTENANCE.contains(kind))
            .toList();
    ChaosTrial trial =
        new ChaosTrial(TrialPlan.chaos(3, kinds, TIME), Seed.ofRun().value(), System.out);
    trial.run(folder);
    System.out.println(trial.summary());
  }

  @Test
  @Tag("slow") // SharedSegmentsIT has these faults in one process.
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  @EnabledOnOs(OS.LINUX)
  void sharedCollectionsSurviveFaultsOfTheStoreAndOfTheNodes(@TempDir Path folder)
      throws Exception {
    List<Fault.Kind> kinds =
        List.of(
            Fault.Kind.STORE_OUTAGE, Fault.Kind.DAMAGED_OBJECT, Fault.Kind.KILL, Fault.Kind.PAUSE);
    ChaosTrial trial =
        new ChaosTrial(TrialPlan.chaos(3, kinds, TIME), Seed.ofRun().value(), System.out);

    trial.run(folder);

    System.out.println(trial.summary());
  }

  /** Eight faults, so that each kind comes before the loss of the node, which is the fifth. */
  @Test
  @Tag("slow") // Five processes, for minutes.
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  @EnabledOnOs(OS.LINUX)
  void fiveNodesRepairDamageAndReplaceALostNode(@TempDir Path folder) throws Exception {
    TrialPlan plan = TrialPlan.chaos(5, OF_MAINTENANCE, Duration.ofMinutes(8));
    ChaosTrial trial = new ChaosTrial(plan, Seed.ofRun().value(), System.out);
    trial.run(folder);
    System.out.println(trial.summary());
  }
}
