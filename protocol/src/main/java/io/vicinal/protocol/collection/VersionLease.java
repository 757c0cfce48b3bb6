package io.vicinal.protocol.collection;

import org.jspecify.annotations.Nullable;

/**
 * Names a version of a shared collection that a reader may read from the store.
 *
 * @param manifest the key of its manifest below {@code shared.location}; null if the store is
 *     encrypted, so that only nodes can read it
 */
public record VersionLease(@Nullable String manifest) {
  /** The longest lease, in hours. */
  public static final int MOST_HOURS = 24;

  /**
   * Asks for a version with every write that was acknowledged before.
   *
   * @param keepHours for how long the version stays, unless the collection is purged or dropped
   */
  public record Request(String collection, int keepHours) {}
}
