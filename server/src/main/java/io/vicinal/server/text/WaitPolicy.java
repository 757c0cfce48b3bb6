package io.vicinal.server.text;

import io.vicinal.api.VicinalException;
import java.time.Duration;

/** Says how long a writer waits for its embeddings. */
public interface WaitPolicy {
  /** The longest outage of an endpoint that a request waits for. It outlasts a minute's quota. */
  Duration OF_REQUESTS = Duration.ofSeconds(90);

  /** Runs before each call of a model, and twice a second during a pause. Throws to give up. */
  void proceed();

  /**
   * Whether to repeat a call that an endpoint has failed. A request fails at once unless it has
   * vectors to lose: its client can wait without holding the node's memory.
   *
   * @param waited how long the pauses of this outage will then have been, without those that the
   *     endpoint has asked for
   * @param embedded the number of vectors that a failure would lose
   */
  default boolean shouldRetry(VicinalException outage, Duration waited, int embedded) {
    return embedded > 0 && waited.compareTo(OF_REQUESTS) <= 0;
  }
}
