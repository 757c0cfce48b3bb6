package io.vicinal.api;

import java.util.Set;

/**
 * How many records have changed in a {@link ChangeRange}.
 *
 * @param inserted those that are new
 * @param updated those that differ
 * @param deleted those that are gone
 */
public record ChangeCounts(long inserted, long updated, long deleted) {
  /** Of a range in which nothing has changed. */
  public static final ChangeCounts NONE = new ChangeCounts(0, 0, 0);

  /** How many rows of these types there are. */
  public long rows(Set<ChangeType> types) {
    return types.stream().mapToLong(this::rows).sum();
  }

  private long rows(ChangeType type) {
    return switch (type) {
      case INSERT -> inserted;
      case UPDATE_PREIMAGE, UPDATE_POSTIMAGE -> updated;
      case DELETE -> deleted;
    };
  }
}
