package io.vicinal.flink.trial;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** How a trial waits: as long as a machine needs that is many times slower than usual. */
final class Waiting {
  static final Duration LONGEST = Duration.ofMinutes(4);

  private Waiting() {}

  static ConditionFactory await(String what) {
    return Awaitility.await(what).atMost(LONGEST).pollInSameThread().dontCatchUncaughtExceptions();
  }
}
