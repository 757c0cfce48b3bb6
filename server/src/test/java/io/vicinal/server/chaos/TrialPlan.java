package io.vicinal.server.chaos;

import java.time.Duration;
import java.util.List;

/**
 * What a trial is to do. It goes on until both its time and its number of faults are reached.
 *
 * @param nodes 3 or 5
 * @param hosting where they run
 * @param kinds of faults that may happen
 * @param time the least
 * @param faults the fewest
 * @param histories what is asked of the calls around each fault
 * @param isOnS3 whether the store of shared collections is MinIO, and not a folder
 */
record TrialPlan(
    int nodes,
    Hosting hosting,
    List<Fault.Kind> kinds,
    Duration time,
    long faults,
    Histories histories,
    boolean isOnS3) {
  /** 200 faults an hour. A slow machine takes longer rather than meet fewer. */
  private static final Duration PACE = Duration.ofSeconds(18);

  /** Each damage is followed until its repair, which copies a shard. */
  private static final Duration PACE_WITH_DAMAGE = Duration.ofMinutes(1);

  private static final int HISTORY_CALLS = 5000;
  private static final int LEAST_RATE = 100;

  /** For a node that has one processor. */
  private static final int SLOWDOWN_PER_NODE = 20;

  /**
   * The histories that meet one fault, each with its own clients and records.
   *
   * @param abreast how many they are
   * @param calls how many are answered in each, at least
   * @param leastRate calls a second before the fault, below which one is void: too few overlap
   */
  record Histories(int abreast, int calls, int leastRate) {}

  /** One fault right after the other. */
  static TrialPlan chaos(int nodes, List<Fault.Kind> kinds, Duration time) {
    Duration pace = kinds.stream().anyMatch(Fault.Kind::isDamage) ? PACE_WITH_DAMAGE : PACE;
    return new TrialPlan(
        nodes, Hosting.PROCESSES, kinds, time, time.dividedBy(pace), new Histories(1, 0, 0), false);
  }

  /** Each kind once, and no longer than that takes. */
  static TrialPlan once(int nodes, List<Fault.Kind> kinds) {
    Histories histories = new Histories(1, 0, 0);
    return new TrialPlan(
        nodes, Hosting.PROCESSES, kinds, Duration.ZERO, kinds.size(), histories, false);
  }

  /** Faults on separate hosts, with each kind at least once. With no time, it is a sample. */
  static TrialPlan hosts(int nodes, List<Fault.Kind> kinds, Duration time) {
    return new TrialPlan(
        nodes, Hosting.HOSTS, kinds, time, kinds.size(), new Histories(1, 0, 0), false);
  }

  /**
   * Long histories of clients that hardly pause, with a fault in each. Those that run at the same
   * time share entries, syncs and restarts, which are most of what a history costs.
   */
  static TrialPlan histories(
      int nodes, Hosting hosting, List<Fault.Kind> kinds, int count, int atOnce) {
    int abreast = Math.min(atOnce, count);
    int faults = (count + abreast - 1) / abreast;
    Histories histories = new Histories(abreast, HISTORY_CALLS, LEAST_RATE);
    return new TrialPlan(nodes, hosting, kinds, Duration.ZERO, faults, histories, false);
  }

  /** The same for a test, which says how fast its machine was and does not depend on it. */
  TrialPlan atAnyRate() {
    Histories any = new Histories(histories.abreast(), histories.calls(), 0);
    return new TrialPlan(nodes, hosting, kinds, time, faults, any, isOnS3);
  }

  /** The same with MinIO as its store. */
  TrialPlan onS3() {
    return new TrialPlan(nodes, hosting, kinds, time, faults, histories, true);
  }

  /** A sample on hosts only reports how long things took. */
  boolean judgesTimes() {
    return hosting != Hosting.HOSTS || !time.isZero();
  }

  /**
   * The factor by which clients lengthen their pauses. Times are measured on separate hosts, so the
   * nodes must not wait for the processors that they share.
   */
  int slowdown() {
    int processors = Runtime.getRuntime().availableProcessors();
    return hosting == Hosting.HOSTS ? Math.max(1, SLOWDOWN_PER_NODE * nodes / processors) : 1;
  }

  boolean hasLongHistories() {
    return histories.calls() > 0;
  }

  boolean needsMachines() {
    return kinds.stream().anyMatch(Fault.Kind::isOfMachine);
  }

  /** Whether the nodes have a store, through which the collections share their segments. */
  boolean isShared() {
    return kinds.stream().anyMatch(Fault.Kind::isOfStore);
  }

  boolean has(Fault.Kind kind) {
    return kinds.contains(kind);
  }
}
