package io.vicinal.api.internal.address;

import io.vicinal.api.Timestamps;
import java.time.Instant;

/**
 * Tells when a shard or a collection last changed.
 *
 * @param micros since 1970; no write is later
 * @param sequenceNumber no write has a larger one
 * @param isCreation whether nothing was ever written, so that the time is only that of the opening
 */
public record LastWrite(long micros, long sequenceNumber, boolean isCreation) {
  /** That of two shards together. */
  public LastWrite and(LastWrite other) {
    long latest =
        isCreation == other.isCreation
            ? Math.max(micros, other.micros)
            : (isCreation ? other.micros : micros);
    return new LastWrite(
        latest, sequenceNumber + other.sequenceNumber, isCreation && other.isCreation);
  }

  /** The same in a layout of shards whose sequence numbers count on from a base. */
  public LastWrite countedFrom(long base) {
    return new LastWrite(micros, base + sequenceNumber, isCreation);
  }

  Instant time() {
    return Timestamps.ofMicros(micros);
  }
}
