package io.vicinal.protocol.cluster;

import io.vicinal.protocol.json.Required;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The format versions of a cluster: {@code {"agreed": 8, "nodes": {"a": 12, "b": 8}}}.
 *
 * @param agreed the newest that is written
 * @param nodes the newest that each can read, by name; without those that have not told
 */
public record VersionsResponse(int agreed, Map<String, Integer> nodes) {
  /** Copies the map, sorted. */
  public VersionsResponse {
    nodes = Collections.unmodifiableMap(new TreeMap<>(Required.present(nodes, "nodes")));
  }
}
