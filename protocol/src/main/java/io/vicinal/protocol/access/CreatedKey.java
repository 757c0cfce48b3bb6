package io.vicinal.protocol.access;

import io.vicinal.protocol.json.Required;

/**
 * A new API key: {@code {"name": "loader", "key": "vicinal_…"}}.
 *
 * @param name what people call it
 * @param key what its owner shows from now on; it is said this once
 */
public record CreatedKey(String name, String key) {
  /** Refuses a JSON object that lacks something. */
  public CreatedKey {
    name = Required.present(name, "name");
    key = Required.present(key, "key");
  }

  /** Without the key. */
  @Override
  public String toString() {
    return "key '" + name + "'";
  }
}
