package io.vicinal.protocol.cluster;

import io.vicinal.protocol.json.Required;

/**
 * A node that is to be one of a cluster: {@code {"name": "d", "address": "db4:8742"}}.
 *
 * @param name by which the others are to know it
 * @param address host and port at which they are to reach it, which no client uses
 */
public record NewNode(String name, String address) {
  /** Refuses a JSON object that lacks something. */
  public NewNode {
    name = Required.present(name, "name");
    address = Required.present(address, "address");
  }
}
