package io.vicinal.server.chaos;

import io.vicinal.testkit.Prerequisite;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A few faults; {@code bin/torture chaos} has more, for as long as wanted. */
class ChaosIT {
  private static final Duration TIME = Duration.ofSeconds(Sample.of(36, 120));

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // On a machine that does much else.
  @EnabledOnOs(OS.LINUX)
  void losesNothingWhateverHappensToTheNodes(@TempDir Path folder) throws Exception {
    if (!Machine.isAvailable()) {
      Prerequisite.missing("cc on the PATH, for the faults of disk and clock");
    }
    // To fill the memory of three nodes would take all of the time; RepairIT has damage.
    Set<Fault.Kind> skipped =
        Set.of(Fault.Kind.MEMORY_FULL, Fault.Kind.FLIPPED_BIT, Fault.Kind.DELETED_FILE);
    List<Fault.Kind> kinds =
        Stream.of(Fault.Kind.values()).filter(kind -> !skipped.contains(kind)).toList();
    ChaosTrial trial =
        new ChaosTrial(TrialPlan.chaos(3, kinds, TIME), Seed.ofRun().value(), System.out);
    trial.run(folder);
    System.out.println(trial.summary());
  }
}
