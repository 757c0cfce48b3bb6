package io.vicinal.api;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The name by which a snapshot is read wherever a collection is: {@code books@monday} is the
 * snapshot {@code monday} of the collection {@code books}, {@code books@2026-12-01T00:00:00Z} the
 * newest one that there was at that moment, positions aside, and {@code books@1234} the newest one
 * without a write after that of this sequence number.
 *
 * <p>A moment or a number at or after the last write reads the present records. The {@linkplain
 * VectorCollection#name name} of that collection is {@code books@present:BOUND}, and its reads fail
 * with {@link ErrorCode#UNKNOWN_SNAPSHOT} once there is a later write. Restores, backups and change
 * feeds always take a snapshot.
 *
 * @param collection the collection's name
 * @param snapshot a snapshot's name, a moment as ISO 8601 writes it, or a sequence number
 */
public record SnapshotAddress(String collection, String snapshot) {
  private static final char SEPARATOR = '@';

  /** The address that a name is; empty where it is that of a collection. */
  public static Optional<SnapshotAddress> parse(String name) {
    int separator = name.indexOf(SEPARATOR);
    return separator < 0
        ? Optional.empty()
        : Optional.of(
            new SnapshotAddress(name.substring(0, separator), name.substring(separator + 1)));
  }

  /**
   * The address that a name is.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} where it is that of a collection
   */
  public static SnapshotAddress of(String name) {
    return parse(name)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT,
                "snapshot '" + name + "'; expected COLLECTION@SNAPSHOT, as in books@monday"));
  }

  /**
   * The snapshot that is meant.
   *
   * @param snapshots those of the collection
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, naming those that there are
   */
  public Snapshot choose(List<Snapshot> snapshots) {
    return named(snapshots)
        .or(() -> newestAt(snapshots))
        .or(() -> newestUpTo(snapshots))
        .orElseThrow(() -> unknown(snapshots));
  }

  /** The snapshot that has the name, if there is one. */
  public Optional<Snapshot> named(List<Snapshot> snapshots) {
    return snapshots.stream().filter(each -> each.name().equals(snapshot)).findFirst();
  }

  private Optional<Snapshot> newestAt(List<Snapshot> snapshots) {
    Instant moment;
    try {
      moment = Instant.parse(snapshot);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
    // A position may be deleted at any time, and what a moment means must not depend on streams.
    return newest(
        snapshots, each -> !each.createdAt().isAfter(moment) && !Snapshot.isPosition(each.name()));
  }

  private Optional<Snapshot> newestUpTo(List<Snapshot> snapshots) {
    if (!snapshot.matches("\\d{1,18}")) {
      return Optional.empty();
    }
    requireOneNumbering(snapshots);
    long last = Long.parseLong(snapshot);
    return newest(snapshots, each -> each.sequenceNumber() <= last);
  }

  /** A collection that was restored in place has snapshots of before, and begins anew at 1. */
  private void requireOneNumbering(List<Snapshot> snapshots) {
    long before = 0;
    for (Snapshot each : snapshots.stream().sorted(Snapshot.OLDEST_FIRST).toList()) {
      if (each.sequenceNumber() < before) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "'"
                + this
                + "' may mean several states: writes were numbered anew before snapshot '"
                + each.name()
                + "', when the collection was restored; expected a name or a moment");
      }
      before = each.sequenceNumber();
    }
  }

  private static Optional<Snapshot> newest(List<Snapshot> snapshots, Predicate<Snapshot> wanted) {
    return snapshots.stream().filter(wanted).max(Comparator.comparing(Snapshot::createdAt));
  }

  /** What who names a snapshot that there is not is told. */
  public VicinalException unknown(List<Snapshot> snapshots) {
    return new VicinalException(
        ErrorCode.UNKNOWN_SNAPSHOT,
        "no snapshot '"
            + snapshot
            + "' of collection '"
            + collection
            + "'; the snapshots are "
            + snapshots.stream().map(each -> each.name() + " of " + each.createdAt()).toList());
  }

  /**
   * Refuses the name of a snapshot where something is to change.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static void requireCollection(String name) {
    Optional<SnapshotAddress> address = parse(name);
    if (address.isPresent()) {
      throw address.get().unchangeable();
    }
  }

  private VicinalException unchangeable() {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "'" + this + "' is a snapshot, which never changes; expected '" + collection + "'");
  }

  @Override
  public String toString() {
    return collection + SEPARATOR + snapshot;
  }
}
