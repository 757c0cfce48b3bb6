package io.vicinal.api;

import java.time.Duration;

/**
 * A collection of another cluster, as a part of a {@linkplain VectorDatabase#createFederation
 * federation}. Immutable.
 *
 * @param cluster its name in the configuration of the nodes, which has address and credentials
 * @param collection its name there
 * @param timeout how long the cluster may take for a call; whole milliseconds, from 1 to a minute
 */
public record FederationMember(String cluster, String collection, Duration timeout) {
  /** The time limit of a member that names none. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  /** The longest time limit. */
  public static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

  /** Refuses illegal names and time limits with {@link ErrorCode#INVALID_ARGUMENT}. */
  public FederationMember {
    Names.checkCollection(collection);
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the timeout of "
              + cluster
              + "/"
              + collection
              + " is "
              + timeout
              + "; expected 1 ms to 1 minute");
    }
    timeout = Duration.ofMillis(timeout.toMillis());
  }

  /** As in {@code east/books}. */
  public String name() {
    return cluster + "/" + collection;
  }
}
