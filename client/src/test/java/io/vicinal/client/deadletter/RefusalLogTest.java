package io.vicinal.client.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
  private final List<String> lines = new ArrayList<>();
  private long nanos;
  private final RefusalLog log = new RefusalLog(() -> nanos, lines::add);

  private void refuse(int offset, String reason) {
    String place = "topic docs, partition 0, offset " + offset + ": ";
    log.refused(new VicinalException(ErrorCode.INVALID_RECORD, place + reason));
  }

  @Test
  void showsTheFirstReasonsAndTheFirstOfEachKindAndCountsAll() {
    for (int offset = 0; offset < 100; offset++) {
      refuse(offset, "field 'year': 'v" + offset + "'; expected a number");
    }
    refuse(100, "the key: 3 bytes");
    refuse(101, "the key: 5 bytes");
    log.close();
    log.close();

    assertThat(lines)
        .hasSize(RefusalLog.FIRST + 3)
        .startsWith(
            "refused: topic docs, partition 0, offset 0: field 'year': 'v0'; expected a number")
        .endsWith(
            "refused: topic docs, partition 0, offset 100: the key: 3 bytes",
            "102 refused in all: 100 INVALID_RECORD in field 'year', 2 INVALID_RECORD in the key");
  }

  @Test
  void summarizesAtIntervalsInWhichSomethingWasRefused() {
    refuse(0, "no JSON");
    log.summarizeIfDue();
    assertThat(lines).hasSize(1);

    for (int interval = 0; interval < 3; interval++) {
      nanos += RefusalLog.INTERVAL.toNanos();
      log.summarizeIfDue();
    }

    assertThat(lines).hasSize(2).endsWith("1 refused so far: 1 INVALID_RECORD");
  }

  @Test
  void staysShortWhenEachMessageHasAnotherField() {
    for (int offset = 0; offset < 1000; offset++) {
      refuse(offset, "unknown field 'f" + offset + "'");
    }
    log.close();

    assertThat(lines).hasSize(RefusalLog.MAX_KINDS + 3);
    assertThat(lines.get(lines.size() - 1)).startsWith("1000 refused in all: 950 INVALID_RECORD, ");
  }
}
