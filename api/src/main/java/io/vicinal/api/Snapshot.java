package io.vicinal.api;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The records of a collection as they were at a moment, kept under a name; see {@link
 * SnapshotAddress} for how they are read.
 *
 * @param name unique in the collection; letters, digits, '_', '-' and '.', at most 128
 * @param createdAt when it was made, in whole milliseconds
 * @param expiresAt from when on it is gone; it stays until it is deleted if empty
 * @param records how many there are
 * @param sequenceNumber the last write that it contains; see {@link WriteResult}
 * @param schemaId the {@linkplain VectorCollection#schemaId schema} that its collection had
 * @param properties the {@linkplain TableLayout#properties properties} that its collection had.
 *     Releases before 0.4.0 kept none: such a snapshot has the last properties of its schema
 */
public record Snapshot(
    String name,
    Instant createdAt,
    Optional<Instant> expiresAt,
    long records,
    long sequenceNumber,
    int schemaId,
    Optional<Map<String, String>> properties) {
  /** The longest time that a snapshot can be kept for, unless it is kept until it is deleted. */
  public static final int MOST_DAYS = 36_500;

  /** How the names of those begin that readers of changes make, and keep their positions by. */
  public static final String POSITION_PREFIX = "changes.";

  /** The longest time that a position can be kept for by somebody who is no admin. */
  public static final Duration MAX_POSITION_KEEP = Duration.ofDays(30);

  /** The order of their making. */
  public static final Comparator<Snapshot> OLDEST_FIRST =
      Comparator.comparing(Snapshot::createdAt).thenComparing(Snapshot::name);

  /** Refuses illegal names, and sorts the properties by name. */
  public Snapshot {
    Names.checkSnapshot(name);
    properties = properties.map(kept -> Collections.unmodifiableMap(new TreeMap<>(kept)));
  }

  /** A snapshot that has kept no properties. */
  public Snapshot(
      String name,
      Instant createdAt,
      Optional<Instant> expiresAt,
      long records,
      long sequenceNumber,
      int schemaId) {
    this(name, createdAt, expiresAt, records, sequenceNumber, schemaId, Optional.empty());
  }

  /** A snapshot of a collection that has the columns it was created with. */
  public Snapshot(
      String name,
      Instant createdAt,
      Optional<Instant> expiresAt,
      long records,
      long sequenceNumber) {
    this(name, createdAt, expiresAt, records, sequenceNumber, 0);
  }

  /** The same snapshot with other counts, such as those of one shard. */
  public Snapshot withCounts(long otherRecords, long otherSequenceNumber) {
    return new Snapshot(
        name, createdAt, expiresAt, otherRecords, otherSequenceNumber, schemaId, properties);
  }

  /** The same snapshot with the properties that it keeps. */
  public Snapshot withProperties(Optional<Map<String, String>> kept) {
    return new Snapshot(name, createdAt, expiresAt, records, sequenceNumber, schemaId, kept);
  }

  /**
   * From when on a snapshot is gone that is made at a moment.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is to be kept for no time or
   *     for more than {@value #MOST_DAYS} days
   */
  public static Optional<Instant> expiry(Instant createdAt, Optional<Duration> keepFor) {
    keepFor
        .filter(time ->
            time.isNegative() || time.isZero() || time.compareTo(Duration.ofDays(MOST_DAYS)) > 0)
        .ifPresent(time -> {
          throw new VicinalException(
              ErrorCode.INVALID_ARGUMENT,
              "a snapshot to be kept for "
                  + time
                  + "; expected more than PT0S and at most P"
                  + MOST_DAYS
                  + "D, or nothing to keep it until it is deleted");
        });
    return keepFor.map(createdAt::plus);
  }

  /**
   * The moment that a new snapshot is said to be of: now, or right after the last of the others,
   * where the clock was set back. So their order is that of their making.
   */
  public static Instant momentAfter(List<Snapshot> others, Instant now) {
    return others.stream()
        .map(Snapshot::createdAt)
        .max(Comparator.naturalOrder())
        .filter(last -> !last.isBefore(now))
        .map(last -> last.plusMillis(1))
        .orElse(now);
  }

  /** Whether a name is that of a position; see {@link #POSITION_PREFIX}. */
  public static boolean isPosition(String name) {
    return name.startsWith(POSITION_PREFIX);
  }

  /** Whether it is gone at a moment. */
  public boolean isExpired(Instant now) {
    return expiresAt.isPresent() && !expiresAt.get().isAfter(now);
  }
}
