package io.vicinal.protocol.snapshot;

import io.vicinal.protocol.Actions;
import io.vicinal.protocol.json.Required;

/**
 * The body of {@link Actions#CREATE_SNAPSHOT}: {@code {"collection": "books", "snapshot": {"name":
 * "monday"}}}.
 *
 * @param collection its name
 * @param snapshot what is to be made
 */
public record SnapshotCreation(String collection, NewSnapshot snapshot) {
  /** Refuses a JSON object that lacks one of the two. */
  public SnapshotCreation {
    collection = Required.present(collection, "collection");
    snapshot = Required.present(snapshot, "snapshot");
  }
}
