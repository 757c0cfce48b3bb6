package io.vicinal.protocol.access;

import io.vicinal.protocol.json.Required;
import java.util.List;

/**
 * The API keys of a cluster.
 *
 * @param keys the oldest first
 */
public record KeyList(List<KeyResponse> keys) {
  /** Copies the list. */
  public KeyList {
    keys = Required.elements(keys, "keys");
  }
}
