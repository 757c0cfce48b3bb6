package io.vicinal.api;

import java.util.Optional;

/**
 * Two snapshots of a collection, whose difference is its changes: for each id at most an insert, an
 * update or a delete, however often the record was written in between. A record that is the same in
 * both has not changed. The changes of a range are the same whenever and wherever they are read.
 *
 * @param from the name of the earlier snapshot; if empty, every record of the later is an insert
 * @param to the name of the later one
 */
public record ChangeRange(Optional<String> from, String to) {
  /** Refuses illegal names. */
  public ChangeRange {
    from.ifPresent(Names::checkSnapshot);
    Names.checkSnapshot(to);
  }

  /** What has changed from one snapshot to another. */
  public static ChangeRange between(String from, String to) {
    return new ChangeRange(Optional.of(from), to);
  }

  /** Every record of a snapshot, as an insert. */
  public static ChangeRange upTo(String to) {
    return new ChangeRange(Optional.empty(), to);
  }
}
