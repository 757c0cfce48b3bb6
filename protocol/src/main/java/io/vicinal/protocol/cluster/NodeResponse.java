package io.vicinal.protocol.cluster;

import io.vicinal.protocol.json.Required;

/**
 * What a node says of itself: {@code {"version": "0.1.0", "flightPort": 8741}}.
 *
 * @param version its release
 * @param flightPort where it serves Arrow Flight, on the host that serves REST
 */
public record NodeResponse(String version, int flightPort) {
  /** Refuses a response without the version. */
  public NodeResponse {
    version = Required.present(version, "version");
  }
}
