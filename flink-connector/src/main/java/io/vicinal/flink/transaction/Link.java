package io.vicinal.flink.transaction;

import io.vicinal.api.CommitSummary;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Identifies a transaction in a sink's chain. Two jobs that go on from one savepoint give their
 * next transactions different links, and neither takes the other's for its own.
 *
 * @param number 0 before the first transaction
 * @param fingerprint the id of its first part, which is a property of the commit. Empty if nodes
 *     kept no properties: then six digits of it end the number
 */
public record Link(long number, Optional<UUID> fingerprint) {
  private static final String PROPERTY = "flink.first-part";
  private static final int PACKED_FINGERPRINTS = 1_000_000;

  /** Where the fingerprint of a transaction goes. */
  public enum Form {
    /** Into its number, as in release 0.2.0 and on its nodes. */
    PACKED,
    /** Into a property. */
    PROPERTY
  }

  static Link of(long number) {
    return new Link(number, Optional.empty());
  }

  /** The link of a writer's last commit. */
  static Link of(CommitSummary last) {
    return new Link(
        last.number(), Optional.ofNullable(last.properties().get(PROPERTY)).map(UUID::fromString));
  }

  /** Follows from the state in checkpoints, so the formulas are part of their format. */
  Link next(UUID firstPart, Form form) {
    return switch (form) {
      case PROPERTY -> new Link(number + 1, Optional.of(firstPart));
      case PACKED ->
          of(
              (number / PACKED_FINGERPRINTS + 1) * PACKED_FINGERPRINTS
                  + Math.floorMod(firstPart.getLeastSignificantBits(), PACKED_FINGERPRINTS));
    };
  }

  Map<String, String> properties() {
    return fingerprint.map(id -> Map.of(PROPERTY, id.toString())).orElseGet(Map::of);
  }

  @Override
  public String toString() {
    return number + fingerprint.map(id -> "/" + id).orElse("");
  }
}
