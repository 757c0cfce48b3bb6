package io.vicinal.protocol.snapshot;

import io.vicinal.api.Snapshot;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.util.List;

/**
 * The snapshots of a collection: the answer to {@link Actions#LIST_SNAPSHOTS}.
 *
 * @param snapshots the oldest first
 */
public record SnapshotList(List<SnapshotResponse> snapshots) {
  /** Copies the list. */
  public SnapshotList {
    snapshots = Required.elements(snapshots, "snapshots");
  }

  /** The JSON form of some snapshots for a client, with the keys that its protocol has. */
  public static SnapshotList of(List<Snapshot> snapshots, ProtocolVersion version) {
    return new SnapshotList(
        snapshots.stream().map(each -> SnapshotResponse.of(each, version)).toList());
  }
}
