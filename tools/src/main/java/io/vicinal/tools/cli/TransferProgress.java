package io.vicinal.tools.cli;

import io.vicinal.server.cli.connection.NodeTarget;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Says how many records have been moved, how fast, and how long the rest takes: on a terminal in a
 * line with a bar that is written over, elsewhere in a line from time to time. For one thread.
 */
final class TransferProgress implements AutoCloseable {
  private static final String CLEAR_LINE = "\r\u001b[K";
  private static final int BAR_WIDTH = 20;
  private static final long TERMINAL_PAUSE = Duration.ofMillis(200).toNanos();
  private static final long LOG_PAUSE = Duration.ofSeconds(10).toNanos();

  /** Fewer records are indexed in a moment, which is worth no line in a log. */
  private static final long LEAST_LOGGED_INDEX = 10_000;

  private final PrintWriter output;
  private final boolean terminal;
  private final long total;
  private final LongSupplier nanoTime;
  private final long start;
  private long reported;
  private long moved;

  /**
   * Begins now.
   *
   * @param terminal whether somebody watches the output
   * @param total how many records there are
   * @param nanoTime a clock that counts nanoseconds from anywhere
   */
  TransferProgress(PrintWriter output, boolean terminal, long total, LongSupplier nanoTime) {
    this.output = output;
    this.terminal = terminal;
    this.total = total;
    this.nanoTime = nanoTime;
    this.start = nanoTime.getAsLong();
    this.reported = start;
  }

  /** Shows on a command's error stream how many of so many records have been moved. */
  static TransferProgress of(NodeTarget target, long total) {
    return new TransferProgress(target.errors(), NodeTarget.isTerminal(), total, System::nanoTime);
  }

  /** One more record has been moved. */
  void advance() {
    moved++;
    long now = nanoTime.getAsLong();
    if (now - reported >= (terminal ? TERMINAL_PAUSE : LOG_PAUSE)) {
      reported = now;
      String line = line((now - start) / 1e9);
      if (terminal) {
        output.print(CLEAR_LINE + bar() + line);
      } else {
        output.println(line);
      }
      output.flush();
    }
  }

  /** As {@link #advance}, in an import: after its last record comes the wait for the index. */
  void advanceImport() {
    advance();
    if (moved == total) {
      String line = "read " + total + " records; building the index";
      if (terminal) {
        output.print(CLEAR_LINE + line);
      } else if (total >= LEAST_LOGGED_INDEX) {
        output.println(line);
      }
      output.flush();
    }
  }

  /** The number of records that have been moved. */
  long moved() {
    return moved;
  }

  /** Clears the terminal's line for what comes next. */
  void clear() {
    if (terminal) {
      output.print(CLEAR_LINE);
      output.flush();
    }
  }

  @Override
  public void close() {
    clear();
  }

  private String line(double seconds) {
    double rate = moved / seconds;
    return String.format(
        Locale.ROOT,
        "%d of %d records, %.0f/s, %s left",
        moved,
        total,
        rate,
        time(Math.round(Math.max(0, total - moved) / rate)));
  }

  private static String time(long seconds) {
    return seconds < 60
        ? seconds + " s"
        : String.format(
            Locale.ROOT, "%d:%02d:%02d", seconds / 3600, seconds / 60 % 60, seconds % 60);
  }

  private String bar() {
    int full = (int) Math.min(BAR_WIDTH, BAR_WIDTH * moved / Math.max(1, total));
    return "[" + "#".repeat(full) + "-".repeat(BAR_WIDTH - full) + "] ";
  }
}
