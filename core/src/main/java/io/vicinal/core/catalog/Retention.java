package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.StoredJson;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Says how long a dropped collection is kept. The node that takes the drop decides and logs it, so
 * the settings and clocks of other nodes do not change the catalog.
 *
 * @param from when it was dropped, in whole seconds
 * @param until when it is deleted, in whole seconds
 */
public record Retention(Instant from, Instant until) {
  private static final String KEY = "retention";

  /** One that begins now. */
  public static Retention of(Instant now, Duration time) {
    Instant from = Instant.ofEpochSecond(now.getEpochSecond());
    return new Retention(from, from.plusSeconds(time.toSeconds()));
  }

  /** Adds it to a log entry. */
  public void write(ObjectNode entry) {
    entry.putObject(KEY).put("from", from.getEpochSecond()).put("until", until.getEpochSecond());
  }

  /** The inverse of {@link #write}; empty if the entry has none. */
  public static Optional<Retention> read(StoredJson entry) {
    return entry
        .findObject(KEY)
        .map(json ->
            new Retention(
                Instant.ofEpochSecond(json.number("from")),
                Instant.ofEpochSecond(json.number("until"))));
  }
}
