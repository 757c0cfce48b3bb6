package io.vicinal.protocol.snapshot;

import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.protocol.json.Required;
import org.jspecify.annotations.Nullable;

/**
 * A collection to make of a snapshot: {@code {"snapshot": "books@monday", "collection": "copy"}}.
 *
 * @param snapshot as in {@code books@monday}, or {@code books@2026-12-07T08:00:00Z} for the newest
 *     one that there was at that moment
 * @param collection the name of the new collection
 * @param replace whether it may take the place of one of that name; it may not if absent
 * @param expiry whether it has the expiry of the snapshot; it has if absent
 */
public record RestoreRequest(
    String snapshot, String collection, @Nullable Boolean replace, @Nullable Boolean expiry) {
  /** Refuses a request that lacks one of the names. */
  public RestoreRequest {
    snapshot = Required.present(snapshot, "snapshot");
    collection = Required.present(collection, "collection");
  }

  /** The JSON form of a call. */
  public static RestoreRequest of(String snapshot, String collection, RestoreOptions options) {
    // Nodes before 0.4.0 refuse the key 'expiry'.
    return new RestoreRequest(
        snapshot,
        collection,
        options.existing() == Existing.REPLACED,
        options.keepsExpiry() ? null : false);
  }

  /** How the collection is restored. */
  public RestoreOptions options() {
    return RestoreKeys.options(replace, expiry);
  }
}
