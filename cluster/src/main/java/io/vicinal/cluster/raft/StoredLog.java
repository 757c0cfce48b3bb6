package io.vicinal.cluster.raft;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.List;
import java.util.Optional;

/**
 * What the files of a log hold on this node.
 *
 * @param location where they are, for messages
 * @param first the entry with which they begin, 0 if there are none
 * @param last the entry with which they end, -1 if there are none
 * @param isTorn whether they end with what is no entry
 * @param faults what is damaged, or could not be read
 */
public record StoredLog(
    String location, long first, long last, boolean isTorn, List<VicinalException> faults) {
  /** Copies the list. */
  public StoredLog {
    faults = List.copyOf(faults);
  }

  /**
   * Throws the first fault. One that is no {@link ErrorCode#DAMAGED_FILE} goes before the others,
   * which may only follow from it.
   */
  public void requireSound() {
    Optional<VicinalException> fault =
        faults.stream()
            .filter(each -> each.code() != ErrorCode.DAMAGED_FILE)
            .findFirst()
            .or(() -> faults.stream().findFirst());
    if (fault.isPresent()) {
      throw fault.get();
    }
  }
}
