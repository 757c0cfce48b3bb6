package io.vicinal.api;

import java.util.List;
import java.util.Optional;

/**
 * Neighbours of a {@link FusedRequest} that share the value of an attribute.
 *
 * @param value as in a {@link NeighborGroup}
 * @param score the fusion of the group's places in the branches; larger is better
 * @param neighbors one or more, the best first
 */
public record FusedGroup(Optional<Object> value, double score, List<FusedNeighbor> neighbors) {
  /** Copies the list. */
  public FusedGroup {
    neighbors = List.copyOf(neighbors);
  }
}
