package io.vicinal.cluster.shared;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtocolSimulationTest {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES) // The full run simulates 20,000 histories.
  void nothingIsLostAndNoGarbageRemains() {
    assertThatCode(
            () -> simulate(EnumSet.allOf(Rule.class), Seed.ofRun().value(), Sample.of(100, 20_000)))
        .doesNotThrowAnyException();
  }

  /** {@link RareInterleavingsTest} has the rules that random events seldom need. */
  @ParameterizedTest
  @CsvSource({
    "BUILDER_HAS_ADOPTED, a row is published twice",
    "SECOND_REPLICA_VERIFIES, a replica has wrong records",
    "JOB_IS_OPEN, a referenced segment is missing",
    "INPUTS_ARE_CURRENT, a row is published twice",
    "BULK_ROWS_HAVE_A_POSITION, a replica has wrong records",
    "ADOPTION_IS_DURABLE, a majority has lost segments",
    "MAJORITY_RELEASES, a majority has lost segments",
    "SNAPSHOT_PINS_RETIRED, a snapshot lacks a pin",
    "POINTER_BEFORE_UNPIN, the newest version is not whole",
    "SWEEP_SPARES_LATER_JOBS, a referenced segment is missing",
    "OWNER_IS_READ_LAST, the promoted standby has lost records"
  })
  @Tag("slow") // It tests the simulation; nothingIsLostAndNoGarbageRemains tests the protocol.
  void theProtocolFailsWithoutARule(Rule rule, String failure) {
    assertThatThrownBy(() -> simulate(EnumSet.complementOf(EnumSet.of(rule)), Seed.DEFAULT, 5000))
        .hasRootCauseMessage(failure);
  }

  private static void simulate(Set<Rule> rules, long firstSeed, int count) {
    for (int i = 0; i < count; i++) {
      new Seed(firstSeed + i).run(random -> new ProtocolSimulation(rules, random).run());
    }
  }
}
