package io.vicinal.client;

import io.vicinal.api.internal.model.ReportedFields;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings that nodes attach to writes. Thread safe. */
final class NodeWarnings {
  private static final Logger logger = LoggerFactory.getLogger(NodeWarnings.class);
  private static final ReportedFields REPORTED = new ReportedFields();

  private NodeWarnings() {}

  /** Logs equal warnings once a minute, because an outage gives one to every batch. */
  static void log(@Nullable String warning) {
    if (warning != null
        && REPORTED.add(
            warning, Long.toString(TimeUnit.NANOSECONDS.toMinutes(System.nanoTime())))) {
      logger.warn("{}", warning);
    }
  }
}
