package io.vicinal.protocol.collection;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Required;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Attributes to add to a collection: {@code {"attributes": {"year": "int32"}}}.
 *
 * @param attributes types by name, in the order that they are to have
 */
public record NewAttributes(Map<String, AttributeType> attributes) {
  /** Refuses a JSON object without them, and types that are null. */
  public NewAttributes {
    attributes = Required.values(attributes, "attributes");
  }

  /**
   * The JSON form of attributes.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} for two types of one name
   */
  public static NewAttributes of(List<Attribute> attributes) {
    Map<String, AttributeType> types = new LinkedHashMap<>();
    for (Attribute attribute : attributes.stream().distinct().toList()) {
      if (!attribute.nullable()) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "attribute '"
                + attribute.name()
                + "' cannot be added as NOT NULL; declare it nullable");
      }
      if (types.put(attribute.name(), attribute.type()) != null) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "field name '" + attribute.name() + "' occurs twice; names are unique");
      }
    }
    return new NewAttributes(types);
  }

  /** What the JSON object describes; names are checked here. */
  public List<Attribute> toAttributes() {
    return attributes.entrySet().stream()
        .map(each -> new Attribute(each.getKey(), each.getValue()))
        .toList();
  }
}
