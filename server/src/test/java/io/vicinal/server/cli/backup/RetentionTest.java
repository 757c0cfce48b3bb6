package io.vicinal.server.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class RetentionTest {
  private static final Instant NOW = Instant.parse("2026-02-03T04:05:06Z");

  @Test
  void keepsThoseThatAreYoungEnoughAndTheNewestInAnyCase() {
    assertThat(excess("--keep-within=P20D")).containsExactly("days-30");
    assertThat(excess("--keep-within=P1D")).containsExactly("days-30", "days-20");
  }

  @Test
  void keepsWhatEitherCountOrAgeKeeps() {
    assertThat(excess("--keep-last=2", "--keep-within=P1D")).containsExactly("days-30");
    assertThat(excess("--keep-last=1", "--keep-within=P30D")).isEmpty();
  }

  private static List<String> excess(String... options) {
    List<Retention.Copy> copies =
        Stream.of(30, 20, 10)
            .map(age -> new Retention.Copy("days-" + age, NOW.minus(Duration.ofDays(age))))
            .toList();
    return CommandLine.populateCommand(new Retention(), options).excess(copies, NOW);
  }
}
