package io.vicinal.api.internal.address;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Names the present records of a collection for as long as it has no write after a bound: {@code
 * books@present:2026-12-01T00:00:00Z}. Such an address never falls back to a snapshot, so no task
 * of a job reads an older state than another.
 *
 * @param bound a moment or a sequence number, as in a {@link SnapshotAddress}
 */
public record PresentAddress(String collection, String bound) {
  private static final String PREFIX = "present:";

  /** Whether a name is such an address. */
  public static boolean isOne(String name) {
    return SnapshotAddress.parse(name)
        .filter(each -> each.snapshot().startsWith(PREFIX))
        .isPresent();
  }

  /** Whether an address has a moment or a number, so that its meaning can change. */
  public static boolean isBound(SnapshotAddress address) {
    return new PresentAddress(address.collection(), address.snapshot()).isValid();
  }

  /**
   * The present, if an address means it. A snapshot with the same records is preferred, since later
   * writes do not end it, and it has the columns that were dropped since.
   *
   * @param snapshots those that can be read
   * @param last empty while some nodes log no times
   * @throws VicinalException as {@link #require} does, if the address is one of the present already
   */
  public static Optional<PresentAddress> meantBy(
      SnapshotAddress address,
      Supplier<List<Snapshot>> snapshots,
      Supplier<Optional<LastWrite>> last) {
    boolean isResolved = address.snapshot().startsWith(PREFIX);
    PresentAddress present =
        new PresentAddress(
            address.collection(), address.snapshot().substring(isResolved ? PREFIX.length() : 0));
    if (!present.isValid()) {
      return Optional.empty();
    }
    if (isResolved) {
      present.require(last.get());
      return Optional.of(present);
    }
    List<Snapshot> kept = snapshots.get();
    return address.named(kept).isPresent()
        ? Optional.empty()
        : last.get()
            .filter(present::includes)
            .filter(write -> kept.stream().noneMatch(each -> present.prefers(each, write)))
            .map(write -> present);
  }

  private boolean prefers(Snapshot snapshot, LastWrite last) {
    boolean isCurrent = snapshot.sequenceNumber() == last.sequenceNumber();
    Optional<Instant> moment = moment();
    if (moment.isEmpty()) {
      // A larger number is from before a restore, and the bound may be so too.
      return isCurrent || snapshot.sequenceNumber() > last.sequenceNumber();
    }
    Instant made = snapshot.createdAt();
    return !Snapshot.isPosition(snapshot.name())
        && (made.equals(moment.get())
            || (isCurrent
                && made.isBefore(moment.get())
                && last.time().isBefore(made.plusMillis(1))));
  }

  /**
   * Refuses a read that may have seen a write after the bound.
   *
   * @param last as of a time after the read took its view
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}
   */
  public void require(Optional<LastWrite> last) {
    if (last.filter(this::includes).isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_SNAPSHOT,
          ("Cannot read collection '%s' as of %s any more: it was written since, and no snapshot"
                  + " has that state. To repeat a read beside writers, create a"
                  + " snapshot and name it")
              .formatted(collection, bound));
    }
  }

  /** The result of a read, after {@link #require}. One that is refused is closed if it can be. */
  public <T> T checked(T result, Supplier<Optional<LastWrite>> last) {
    try {
      require(last.get());
      return result;
    } catch (RuntimeException refusal) {
      for (Object each : result instanceof List<?> list ? list : List.of(result)) {
        if (each instanceof AutoCloseable open) {
          AfterFailure.cleanUp(refusal, open);
        }
      }
      throw refusal;
    }
  }

  private boolean includes(LastWrite last) {
    return moment()
        .map(moment -> !last.time().isAfter(moment))
        .orElseGet(() -> last.sequenceNumber() <= Long.parseLong(bound));
  }

  private boolean isValid() {
    return bound.matches("\\d{1,18}") || moment().isPresent();
  }

  private Optional<Instant> moment() {
    try {
      return bound.contains(":") ? Optional.of(Instant.parse(bound)) : Optional.empty();
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** The same as the name of a collection. */
  public SnapshotAddress address() {
    return new SnapshotAddress(collection, PREFIX + bound);
  }
}
