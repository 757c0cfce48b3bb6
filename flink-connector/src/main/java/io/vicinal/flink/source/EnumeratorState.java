package io.vicinal.flink.source;

import java.util.List;
import java.util.UUID;

/**
 * What a checkpoint has of a source beside the splits of its readers. Public because Flink's
 * interfaces name it.
 *
 * @param changelog whether the source reads one
 * @param follower whose name the snapshots bear that the source makes
 * @param parts how many splits there are; 0 before the node has been asked
 * @param unassigned those that no reader has
 */
public record EnumeratorState(
    boolean changelog, String follower, int parts, List<VicinalSplit> unassigned) {
  /** Copies the splits. */
  public EnumeratorState {
    unassigned = List.copyOf(unassigned);
  }

  static EnumeratorState unplanned(boolean changelog) {
    return new EnumeratorState(changelog, "flink-" + UUID.randomUUID(), 0, List.of());
  }
}
