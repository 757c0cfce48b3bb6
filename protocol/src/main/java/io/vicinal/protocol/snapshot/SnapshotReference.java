package io.vicinal.protocol.snapshot;

import io.vicinal.protocol.json.Required;

/**
 * A snapshot by its name: {@code {"collection": "books", "snapshot": "monday"}}.
 *
 * @param collection the collection's name
 * @param snapshot its name there
 */
public record SnapshotReference(String collection, String snapshot) {
  /** Refuses a JSON object that lacks one of the names. */
  public SnapshotReference {
    collection = Required.present(collection, "collection");
    snapshot = Required.present(snapshot, "snapshot");
  }
}
