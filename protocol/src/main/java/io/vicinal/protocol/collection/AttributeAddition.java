package io.vicinal.protocol.collection;

import io.vicinal.api.AttributeType;
import io.vicinal.protocol.json.Required;
import java.util.Map;

/**
 * The action that adds attributes: {@code {"collection": "books", "attributes": {"year":
 * "int32"}}}.
 *
 * @param collection its name
 * @param attributes as in {@link NewAttributes}
 */
public record AttributeAddition(String collection, Map<String, AttributeType> attributes) {
  /** Refuses a JSON object that lacks either. */
  public AttributeAddition {
    collection = Required.present(collection, "collection");
    attributes = Required.values(attributes, "attributes");
  }
}
