package io.vicinal.cluster.raft;

import java.util.Optional;

/**
 * How a replicated log is doing.
 *
 * @param name which log it is, for people
 * @param leader the node that takes entries, if there is one
 * @param committed the number of the last entry that a quorum has, -1 if none
 * @param applied the number of the last entry applied here, 0 if none
 * @param failure why no more entries are applied, if that is so
 * @param stall why committed entries are not applied at present, though the log has not failed
 */
public record LogStatus(
    String name,
    Optional<String> leader,
    long committed,
    long applied,
    Optional<String> failure,
    Optional<String> stall) {
  /** The status of a log that is not stalled. */
  public LogStatus(
      String name,
      Optional<String> leader,
      long committed,
      long applied,
      Optional<String> failure) {
    this(name, leader, committed, applied, failure, Optional.empty());
  }

  /** This status with the cause of a stall. */
  public LogStatus stalled(String cause) {
    return new LogStatus(name, leader, committed, applied, failure, Optional.of(cause));
  }

  /** This status under another name. */
  public LogStatus named(String other) {
    return new LogStatus(other, leader, committed, applied, failure, stall);
  }

  /** Why this node cannot apply the log: its failure or its stall. */
  public Optional<String> problem() {
    return failure.or(() -> stall);
  }

  /** Whether there is a leader, and entries are applied here. */
  public boolean isReady() {
    return leader.isPresent() && failure.isEmpty() && stall.isEmpty();
  }
}
