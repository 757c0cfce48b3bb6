package io.vicinal.protocol.collection;

import io.vicinal.protocol.json.Required;

/** Gives the name that a collection is to have: {@code {"name": "novels"}}. */
public record NewName(String name) {
  /** Refuses a JSON object without a name. */
  public NewName {
    name = Required.present(name, "name");
  }
}
