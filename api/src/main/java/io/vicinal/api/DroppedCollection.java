package io.vicinal.api;

import java.time.Instant;

/**
 * A collection that was dropped or replaced, and can be {@linkplain VectorDatabase#undropCollection
 * brought back}.
 *
 * @param name the name that it had
 * @param id of the drop; a later one has a larger id, whatever the clocks say
 * @param replaced whether another collection took its place
 * @param droppedAt in whole seconds
 * @param expiresAt when it is deleted, in whole seconds
 */
public record DroppedCollection(
    String name, long id, boolean replaced, Instant droppedAt, Instant expiresAt) {
  /** Refuses an illegal name. */
  public DroppedCollection {
    Names.checkCollection(name);
  }
}
