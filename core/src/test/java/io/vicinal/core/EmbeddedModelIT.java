package io.vicinal.core;

import io.vicinal.testkit.ModelRun;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Compares random operations with an exact database; {@code bin/torture model} compares as many as
 * wanted.
 */
class EmbeddedModelIT {
  private static final int OPERATIONS = Sample.of(8_000, 100_000);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES) // On a machine that does much else.
  void agreesWithTheExactDatabaseWhateverHappens() {
    ModelRun run = new ModelRun(ModelDatabase::new, Seed.ofRun(), ModelDatabase.LIFE);
    run.run(OPERATIONS);
    System.out.println(run.summary() + ", " + Seed.ofRun());
  }
}
