package io.vicinal.core;

import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills some processes; {@code bin/torture kill} kills as many as wanted. */
class EmbeddedKillIT {
  private static final int KILLS = Sample.of(3, 60);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES) // On a machine that does much else.
  void losesNoAcknowledgedWriteOfProcessesThatAreKilled(@TempDir Path home) {
    KillTrial trial = new KillTrial(home, Seed.ofRun());
    for (int i = 0; i < KILLS; i++) {
      trial.kill();
    }
    System.out.println(trial.summary() + ", " + Seed.ofRun());
  }
}
