package io.vicinal.kafka.consumer;

import java.time.Duration;

/** Receives the progress of an {@code Ingestion}, on the ingestion's thread. */
public interface Progress {
  /** Tells of a transaction that is durable. */
  void committed(Committed transaction);

  /** Tells of a text that was longer than the model reads. */
  default void truncated() {}

  /** Tells after each turn for how long all attempts have failed; zero if the last one did not. */
  default void stalled(Duration time) {}
}
