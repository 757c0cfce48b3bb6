package io.vicinal.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransferProgressTest {
  private final StringWriter output = new StringWriter();
  private long now = 5;

  @Test
  void drawsABarOnATerminal() {
    try (TransferProgress progress = progress(true, 40)) {
      advance(progress, 9, 0);
      assertThat(output.toString()).isEmpty();
      advance(progress, 1, 1_000);
      assertThat(output.toString())
          .endsWith("[#####---------------] 10 of 40 records, 10/s, 3 s left");
    }
    assertThat(output.toString()).endsWith("left\r\u001b[K");
  }

  @Test
  void writesALineNowAndThenElsewhere() {
    try (TransferProgress progress = progress(false, 100_000)) {
      advance(progress, 25, 1_000);
      assertThat(progress.moved()).isEqualTo(25);
    }
    assertThat(output.toString().lines())
        .containsExactly(
            "10 of 100000 records, 1/s, 27:46:30 left", "20 of 100000 records, 1/s, 27:46:20 left");
  }

  @ParameterizedTest
  @CsvSource({"true, 3, true", "false, 3, false", "false, 10000, true"})
  void saysWhatAnImportWaitsForAfterItsLastRecord(boolean terminal, int total, boolean said) {
    try (TransferProgress progress = progress(terminal, total)) {
      for (int i = 1; i < total; i++) {
        progress.advanceImport();
      }
      assertThat(output.toString()).isEmpty();
      progress.advanceImport();
      assertThat(output.toString().replace("\r\u001b[K", "").strip())
          .isEqualTo(said ? "read " + total + " records; building the index" : "");
    }
  }

  private void advance(TransferProgress progress, int records, long millisForEach) {
    for (int i = 0; i < records; i++) {
      now += TimeUnit.MILLISECONDS.toNanos(millisForEach);
      progress.advance();
    }
  }

  private TransferProgress progress(boolean terminal, long total) {
    return new TransferProgress(new PrintWriter(output, true), terminal, total, () -> now);
  }
}
