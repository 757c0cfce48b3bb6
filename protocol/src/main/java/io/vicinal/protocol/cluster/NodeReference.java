package io.vicinal.protocol.cluster;

import io.vicinal.protocol.json.Required;

/**
 * A node of a cluster by its name: {@code {"name": "d"}}.
 *
 * @param name by which the others know it
 */
public record NodeReference(String name) {
  /** Refuses a JSON object without the name. */
  public NodeReference {
    name = Required.present(name, "name");
  }
}
