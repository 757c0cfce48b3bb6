package io.vicinal.server.chaos;

import java.time.Duration;
import java.util.List;

/**
 * What a trial is to do. It goes on until both its time and its number of faults are reached.
 *
 * @param nodes 3 or 5
 * @param kinds of faults that may happen
 * @param time the least
 * @param faults the fewest
 * @param calls how many are answered in the history around each fault, at least
 */
record TrialPlan(int nodes, List<Fault.Kind> kinds, Duration time, long faults, int calls) {
  /** 200 faults an hour. A slow machine takes longer rather than meet fewer. */
  private static final Duration PACE = Duration.ofSeconds(18);

  private static final int HISTORY_CALLS = 5000;

  /** One fault right after the other. */
  static TrialPlan chaos(int nodes, List<Fault.Kind> kinds, Duration time) {
    return new TrialPlan(nodes, kinds, time, time.dividedBy(PACE), 0);
  }

  /** Long histories of clients that hardly pause, with a fault in each. */
  static TrialPlan histories(int nodes, List<Fault.Kind> kinds, int histories) {
    return new TrialPlan(nodes, kinds, Duration.ZERO, histories, HISTORY_CALLS);
  }

  boolean hasLongHistories() {
    return calls > 0;
  }

  boolean needsMachines() {
    return kinds.stream().anyMatch(Fault.Kind::isOfMachine);
  }
}
