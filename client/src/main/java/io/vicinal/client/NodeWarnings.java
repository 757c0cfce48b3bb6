package io.vicinal.client;

import io.vicinal.api.internal.size.LruCache;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings that nodes attach to writes. Thread safe. */
final class NodeWarnings {
  private static final Logger logger = LoggerFactory.getLogger(NodeWarnings.class);

  /** The minute in which each recent warning was last logged. */
  private static final LruCache<String, Long> LOGGED = new LruCache<>(1024);

  private NodeWarnings() {}

  /** Logs equal warnings once a minute, because an outage gives one to every batch. */
  static void log(@Nullable String warning) {
    if (warning != null && isFirstIn(TimeUnit.NANOSECONDS.toMinutes(System.nanoTime()), warning)) {
      logger.warn("{}", warning);
    }
  }

  private static synchronized boolean isFirstIn(long minute, String warning) {
    Long last = LOGGED.get(warning);
    LOGGED.put(warning, minute);
    return last == null || last != minute;
  }
}
