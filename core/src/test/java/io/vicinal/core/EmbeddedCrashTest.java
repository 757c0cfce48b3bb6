package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.DatabaseLife.Workload;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.io.CrashSweep;
import io.vicinal.testkit.Sample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Some of the places that {@link EmbeddedCrashIT} tries. */
class EmbeddedCrashTest {
  @ParameterizedTest
  @EnumSource(Workload.class)
  void losesNoAcknowledgedWriteWhereverThePowerFails(Workload workload) {
    assertThat(CrashSweep.run(() -> new EmbeddedCrashTrial(workload), Sample.of(37, 17), 1))
        .isGreaterThan(Sample.of(9, 60));
  }

  /** The log is what may tear. */
  @Test
  void losesNoAcknowledgedWriteOfAnEncryptedDatabase() {
    int states =
        CrashSweep.run(
            () -> new EmbeddedCrashTrial(Workload.WRITE, TestKeys.under(1)), Sample.of(23, 9), 2);
    assertThat(states).isGreaterThan(Sample.of(20, 200));
  }
}
