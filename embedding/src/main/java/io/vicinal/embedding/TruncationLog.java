package io.vicinal.embedding;

import java.lang.System.Logger.Level;

/** Counts truncated texts, and warns at the 1st, 10th, 100th and so on. Thread-safe. */
final class TruncationLog {
  // The JDK's logger: this module's dependencies go into Flink's lib/, which has its own SLF4J.
  private static final System.Logger LOG = System.getLogger(TruncationLog.class.getName());

  private final String model;
  private final String unit;
  private long count;
  private long reported;
  private int limit;

  TruncationLog(String model, String unit) {
    this.model = model;
    this.unit = unit;
  }

  synchronized void add(int unitsRead) {
    limit = unitsRead;
    if (++count >= 10 * reported) {
      summarize();
    }
  }

  /** Logs the count if it has grown since the last warning. */
  synchronized void summarize() {
    if (count > reported) {
      reported = count;
      LOG.log(
          Level.WARNING,
          ("Truncated %d %s so far: model %s reads only the first %d %s, so the rest does not"
                  + " affect the vector. Split long texts, or use a model that reads more")
              .formatted(count, count == 1 ? "text" : "texts", model, limit, unit));
    }
  }
}
