package io.vicinal.api;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Describes the last transaction of a writer, as a snapshot's summary does in Iceberg.
 *
 * @param number as in {@link TransactionId}; 0 if the writer has committed nothing
 * @param time by the clock of the node that took the commit; empty if an older release logged it
 * @param properties those of that transaction; earlier ones are gone
 */
public record CommitSummary(long number, Optional<Instant> time, Map<String, String> properties) {
  /** Of a writer that has committed nothing. */
  public static final CommitSummary NONE = of(0);

  /** Copies the properties. */
  public CommitSummary {
    properties = Collections.unmodifiableMap(new TreeMap<>(properties));
  }

  /** Of a transaction of which only the number is known. */
  public static CommitSummary of(long number) {
    return new CommitSummary(number, Optional.empty(), Map.of());
  }
}
