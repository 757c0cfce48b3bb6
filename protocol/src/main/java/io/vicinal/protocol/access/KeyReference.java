package io.vicinal.protocol.access;

import io.vicinal.protocol.json.Required;

/**
 * An API key by its name: {@code {"name": "loader"}}.
 *
 * @param name what people call it
 */
public record KeyReference(String name) {
  /** Refuses a JSON object without the name. */
  public KeyReference {
    name = Required.present(name, "name");
  }
}
