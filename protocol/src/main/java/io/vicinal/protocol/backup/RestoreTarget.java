package io.vicinal.protocol.backup;

import io.vicinal.api.RestoreOptions;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.snapshot.RestoreKeys;
import org.jspecify.annotations.Nullable;

/**
 * What a backup is to become: {@code {"collection": "books", "replace": true}}.
 *
 * @param collection the name of the new collection
 * @param replace whether it may take the place of one of that name; it may not if absent
 * @param expiry whether it has the expiry of the backup; it has if absent
 */
public record RestoreTarget(
    String collection, @Nullable Boolean replace, @Nullable Boolean expiry) {
  /** Refuses a JSON object without the name. */
  public RestoreTarget {
    collection = Required.present(collection, "collection");
  }

  /** How the collection is restored. */
  public RestoreOptions options() {
    return RestoreKeys.options(replace, expiry);
  }
}
