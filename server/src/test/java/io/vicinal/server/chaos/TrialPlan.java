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
 * @param abreast how many histories meet each fault, each with its own clients and records
 * @param calls how many are answered in each of them, at least
 */
record TrialPlan(
    int nodes, List<Fault.Kind> kinds, Duration time, long faults, int abreast, int calls) {
  /** 200 faults an hour. A slow machine takes longer rather than meet fewer. */
  private static final Duration PACE = Duration.ofSeconds(18);

  private static final int HISTORY_CALLS = 5000;

  /** One fault right after the other. */
  static TrialPlan chaos(int nodes, List<Fault.Kind> kinds, Duration time) {
    return new TrialPlan(nodes, kinds, time, time.dividedBy(PACE), 1, 0);
  }

  /**
   * Long histories of clients that hardly pause, with a fault in each. Those that run at the same
   * time share entries, syncs and restarts, which are most of what a history costs.
   */
  static TrialPlan histories(int nodes, List<Fault.Kind> kinds, int histories, int atOnce) {
    int abreast = Math.min(atOnce, histories);
    int faults = (histories + abreast - 1) / abreast;
    return new TrialPlan(nodes, kinds, Duration.ZERO, faults, abreast, HISTORY_CALLS);
  }

  boolean hasLongHistories() {
    return calls > 0;
  }

  boolean needsMachines() {
    return kinds.stream().anyMatch(Fault.Kind::isOfMachine);
  }
}
