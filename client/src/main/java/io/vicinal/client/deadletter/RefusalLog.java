package io.vicinal.client.deadletter;

import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells of the messages or rows that a connector has refused and gone past, in a bounded number of
 * lines: the reasons of the first ones and of the first of each kind, and the counts by kind once a
 * minute and at the end. For one thread.
 */
public final class RefusalLog implements AutoCloseable {
  static final int FIRST = 10;
  static final int MAX_KINDS = 50;
  static final Duration INTERVAL = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

  /** What a reason names first: the outermost thing at fault. */
  private static final Pattern SUBJECT =
      Pattern.compile("(?:field|attribute) '[^']{1,80}'|(?<=: )the key|(?<=: )schema \\d+");

  private final LongSupplier nanoTime;
  private final Consumer<String> lines;
  private final Map<String, Long> counts = new LinkedHashMap<>();
  private long total;
  private long summarized;
  private long lastSummary;

  /** With a monotonic clock. */
  public RefusalLog(LongSupplier nanoTime) {
    this(nanoTime, LOG::warn);
  }

  RefusalLog(LongSupplier nanoTime, Consumer<String> lines) {
    this.nanoTime = nanoTime;
    this.lines = lines;
    this.lastSummary = nanoTime.getAsLong();
  }

  /**
   * What reasons are counted by: the code, and the field or other part at fault if they name it.
   */
  public static String kind(VicinalException reason) {
    Matcher subject = SUBJECT.matcher(String.valueOf(reason.getMessage()));
    return reason.code() + (subject.find() ? " in " + subject.group() : "");
  }

  /** Counts a message that the reader goes past. */
  public void refused(VicinalException reason) {
    String kind = kind(reason);
    if (counts.size() >= MAX_KINDS && !counts.containsKey(kind)) {
      kind = reason.code().name();
    }
    boolean firstOfKind = counts.merge(kind, 1L, Long::sum) == 1;
    if (++total <= FIRST || firstOfKind) {
      lines.accept("refused: " + reason.getMessage());
    }
    if (total == FIRST) {
      lines.accept("further refusals are counted, and only the first of each kind is shown");
    }
    summarizeIfDue();
  }

  /** Logs the counts if the interval is over and they have changed. To be called now and then. */
  public void summarizeIfDue() {
    if (total > summarized && nanoTime.getAsLong() - lastSummary >= INTERVAL.toNanos()) {
      summarize("so far");
    }
  }

  private void summarize(String when) {
    String kinds =
        counts.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .map(kind -> kind.getValue() + " " + kind.getKey())
            .collect(Collectors.joining(", "));
    lines.accept("%d refused %s: %s".formatted(total, when, kinds));
    summarized = total;
    lastSummary = nanoTime.getAsLong();
  }

  /** Logs the counts, if there are any, and starts anew. */
  @Override
  public void close() {
    if (total > 0) {
      summarize("in all");
    }
    counts.clear();
    total = 0;
    summarized = 0;
  }
}
