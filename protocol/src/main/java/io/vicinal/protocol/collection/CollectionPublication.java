package io.vicinal.protocol.collection;

import io.vicinal.api.Existing;
import io.vicinal.protocol.json.Required;
import org.jspecify.annotations.Nullable;

/**
 * The action that publishes a staged collection: {@code {"staged": "books~1798329600~9f3c",
 * "collection": "books", "replace": true}}.
 *
 * @param staged its present name
 * @param collection the name that it was staged for
 * @param replace whether it takes the place of a collection of that name; false if absent
 */
public record CollectionPublication(String staged, String collection, @Nullable Boolean replace) {
  /** Refuses a JSON object that lacks a name. */
  public CollectionPublication {
    staged = Required.present(staged, "staged");
    collection = Required.present(collection, "collection");
  }

  /** What becomes of a collection of that name. */
  public Existing existing() {
    return Boolean.TRUE.equals(replace) ? Existing.REPLACED : Existing.KEPT;
  }
}
