package io.vicinal.protocol.snapshot;

import io.vicinal.api.Snapshot;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.json.Required;
import java.util.List;

/**
 * The snapshots of a collection: the answer to {@link Actions#LIST_SNAPSHOTS}.
 *
 * @param snapshots the oldest first
 */
public record SnapshotList(List<SnapshotDocument> snapshots) {
  /** Copies the list. */
  public SnapshotList {
    snapshots = Required.elements(snapshots, "snapshots");
  }

  /** The document of some snapshots. */
  public static SnapshotList of(List<Snapshot> snapshots) {
    return new SnapshotList(snapshots.stream().map(SnapshotDocument::of).toList());
  }

  /** See {@link SnapshotDocument#withoutSchemaId}. */
  public SnapshotList withoutSchemaIds() {
    return new SnapshotList(snapshots.stream().map(SnapshotDocument::withoutSchemaId).toList());
  }
}
