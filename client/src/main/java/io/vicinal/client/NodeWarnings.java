package io.vicinal.client;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings that nodes attach to writes. Thread safe. */
final class NodeWarnings {
  private static final Logger logger = LoggerFactory.getLogger(NodeWarnings.class);

  /** The minute in which each recent warning was last logged. */
  private static final Cache<String, Long> LOGGED =
      CacheBuilder.newBuilder().maximumSize(1024).build();

  private NodeWarnings() {}

  /** Logs equal warnings once a minute, because an outage gives one to every batch. */
  static void log(@Nullable String warning) {
    if (warning != null && isFirstIn(TimeUnit.NANOSECONDS.toMinutes(System.nanoTime()), warning)) {
      logger.warn("{}", warning);
    }
  }

  private static boolean isFirstIn(long minute, String warning) {
    Long last = LOGGED.asMap().put(warning, minute);
    return last == null || last != minute;
  }
}
