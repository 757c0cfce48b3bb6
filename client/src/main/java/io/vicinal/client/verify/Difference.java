package io.vicinal.client.verify;

import io.vicinal.arrow.digest.RecordHash;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Lists the ways in which a collection can differ from its source under one key. */
public enum Difference {
  /** Only the source has the key. */
  MISSING,
  /** Only the collection has the key. */
  EXTRA,
  /** An attribute differs. */
  DIFFERING,
  /** The attributes are equal, and a vector is not. */
  STALE,
  /** The record's version is ahead of the source. */
  NEWER,
  /** The source has several rows with the key. */
  DUPLICATE;

  /**
   * Compares the two sides of a key, and returns nothing if they are equal.
   *
   * @param highestVersion of the whole source. A record above it may have been created after the
   *     source's state, so it is not extra
   */
  public static Optional<Difference> between(
      List<RecordHash> rows, @Nullable RecordHash stored, OptionalLong highestVersion) {
    if (rows.size() > 1) {
      return Optional.of(DUPLICATE);
    }
    if (stored == null) {
      return rows.isEmpty() ? Optional.empty() : Optional.of(MISSING);
    }
    if (rows.isEmpty()) {
      return Optional.of(isAbove(stored, highestVersion) ? NEWER : EXTRA);
    }
    RecordHash row = rows.get(0);
    if (row.attributes() != stored.attributes()) {
      // Among rows with versions, a row without one is the oldest.
      OptionalLong version =
          highestVersion.isEmpty()
              ? highestVersion
              : OptionalLong.of(row.version().orElse(Long.MIN_VALUE));
      return Optional.of(isAbove(stored, version) ? NEWER : DIFFERING);
    }
    return row.vectors() == stored.vectors() ? Optional.empty() : Optional.of(STALE);
  }

  private static boolean isAbove(RecordHash stored, OptionalLong version) {
    return version.isPresent() && stored.version().orElse(Long.MIN_VALUE) > version.getAsLong();
  }

  /** Whether the source says what the record should be. */
  public boolean isRepairable() {
    return this != NEWER && this != DUPLICATE;
  }

  /** The name in reports. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
