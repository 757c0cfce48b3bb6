package io.vicinal.protocol.collection;

import io.vicinal.protocol.json.Required;

/**
 * The body of actions on one collection: {@code {"collection": "glosses"}}.
 *
 * @param collection its name
 */
public record CollectionReference(String collection) {
  /** Refuses a JSON object without the name. */
  public CollectionReference {
    collection = Required.present(collection, "collection");
  }
}
