package io.vicinal.client;

import io.vicinal.api.ChangeCounts;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cuts the life of a collection into ranges of changes, one after the other. For one thread.
 *
 * <p>A <em>position</em> is the name of a snapshot. A stream that follows a collection
 *
 * <ol>
 *   <li>{@linkplain #begin begins} with all its records, or at a position that it {@linkplain #mark
 *       marks};
 *   <li>asks again and again for the {@link #next} step after its position, reads its range, and
 *       stores the end of that as its position, together with what it made of the changes;
 *   <li>then {@linkplain #release releases} what is before it.
 * </ol>
 *
 * <p>A follower has nothing that must survive it: another one of its name goes on from a stored
 * position. What is never released expires. It needs a key of role {@code write}.
 */
public final class ChangeFollower {
  private static final Logger logger = LoggerFactory.getLogger(ChangeFollower.class);
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9-]{1,64}");

  /** A position is replaced so often in its time, also while nothing changes. */
  private static final int RENEWALS = 10;

  private final RemoteCollection collection;
  private final String prefix;
  private final Duration keepFor;
  private final InstantSource clock;
  private @Nullable Mark newest;

  /**
   * A range that begins where the one before it ends.
   *
   * @param range its end is the new position
   * @param counts of its changes, which may be none
   */
  public record Step(ChangeRange range, ChangeCounts counts) {}

  /** A position, and the last snapshot that was found to have the same records. */
  private record Mark(String position, Snapshot same, Instant renewAt) {
    /** The count tells most restorations, after which sequence numbers are used again. */
    boolean isAsItWas(CollectionStatistics now) {
      return now.sequenceNumber() == same.sequenceNumber() && now.records() == same.records();
    }
  }

  ChangeFollower(RemoteCollection collection, String name, Duration keepFor, InstantSource clock) {
    if (!NAME.matcher(name).matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "follower '" + name + "'; expected 1..64 letters, digits or '-'");
    }
    this.collection = collection;
    this.prefix = Snapshot.POSITION_PREFIX + name + ".";
    this.keepFor = keepFor;
    this.clock = clock;
  }

  /** The first step of one who wants the present records, too: each is an insert. */
  public Step begin() {
    Snapshot now = moveTo(keep());
    return new Step(ChangeRange.upTo(now.name()), new ChangeCounts(now.records(), 0, 0));
  }

  /** The first position of one who wants what changes from now on. */
  public String mark() {
    return moveTo(keep()).name();
  }

  /**
   * The step from a position to the present; empty if no record has changed. Asking costs one small
   * request while nothing is written. A step without changes replaces a position that this object
   * has not made, or whose time has begun to run out: take it as any other.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT} if the position is gone
   */
  public Optional<Step> next(String position) {
    Optional<Mark> fresh =
        Optional.ofNullable(newest)
            .filter(mark -> mark.position().equals(position))
            .filter(mark -> clock.instant().isBefore(mark.renewAt()));
    if (fresh.isPresent() && fresh.get().isAsItWas(collection.statistics())) {
      return Optional.empty();
    }
    Snapshot now = keep();
    Step step = count(ChangeRange.between(position, now.name()));
    if (fresh.isPresent() && step.counts().equals(ChangeCounts.NONE)) {
      // What was written has changed no record, as staged parts and outdated versions do not.
      newest = new Mark(position, now, fresh.get().renewAt());
      delete(now.name());
      return Optional.empty();
    }
    moveTo(now);
    return Optional.of(step);
  }

  /** Deletes the end of a step that is not taken, and whose position is stored nowhere. */
  public void abandon(Step step) {
    newest = null;
    delete(step.range().to());
  }

  /** Deletes the snapshots of this follower's name that are older than a position. */
  public void release(String position) {
    List<String> oldestFirst = collection.snapshots().stream().map(Snapshot::name).toList();
    oldestFirst.subList(0, Math.max(0, oldestFirst.indexOf(position))).stream()
        .filter(name -> name.startsWith(prefix))
        .forEach(this::delete);
  }

  /** The positions of this follower's name that there are, oldest first. */
  public List<String> positions() {
    return collection.snapshots().stream()
        .map(Snapshot::name)
        .filter(name -> name.startsWith(prefix))
        .toList();
  }

  /** Deletes just these positions, for a stream that has to keep some of the older ones. */
  public void releaseOnly(List<String> positions) {
    positions.forEach(this::delete);
  }

  /** No name is used twice, so that a stored position never comes to mean another state. */
  private Snapshot keep() {
    return collection.createSnapshot(prefix + UUID.randomUUID(), Optional.of(keepFor));
  }

  private Snapshot moveTo(Snapshot position) {
    Instant renewAt = clock.instant().plus(keepFor.dividedBy(RENEWALS));
    newest = new Mark(position.name(), position, renewAt);
    return position;
  }

  /** A stream that is restarted again and again, and cannot go on, leaves nothing each time. */
  private Step count(ChangeRange range) {
    try {
      return new Step(range, collection.changes().count(range));
    } catch (VicinalException e) {
      delete(range.to());
      throw e;
    }
  }

  /** A stream need not end because this fails. */
  private void delete(String snapshot) {
    try {
      collection.deleteSnapshot(snapshot);
    } catch (VicinalException e) {
      logger.warn("snapshot {}@{} may stay until it expires", collection.name(), snapshot, e);
    }
  }
}
