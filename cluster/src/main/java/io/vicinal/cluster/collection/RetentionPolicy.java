package io.vicinal.cluster.collection;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.PurgeRules;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.core.catalog.Retention;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides for how long the collections are kept that this node drops or replaces. Thread safe. */
public final class RetentionPolicy {
  /** The shortest retention. */
  public static final Duration SHORTEST = Duration.ofSeconds(1);

  /** The longest retention. */
  public static final Duration LONGEST = Duration.ofDays(3650);

  private final InstantSource clock;
  private final Peers peers;
  private volatile Optional<Duration> time = Optional.empty();

  RetentionPolicy(InstantSource clock, Peers peers) {
    this.clock = clock;
    this.peers = peers;
  }

  /** Retains collections from now on. Without this call, none is retained. */
  public void keepFor(Duration retention) {
    if (retention.compareTo(SHORTEST) < 0 || retention.compareTo(LONGEST) > 0) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "a retention of " + retention + "; expected " + SHORTEST + " to " + LONGEST);
    }
    time = Optional.of(retention);
  }

  /**
   * The retention of a collection that goes now. It ends before a deleted value of that collection
   * or its successor is due to be purged. A {@linkplain DropFence fenced} shard takes no purge, and
   * its deleted values may have waited for half of the promised time already.
   *
   * @throws VicinalException while a node of an older release would not retain it
   */
  public Optional<Retention> of(CollectionSpec gone, Optional<CollectionSpec> successor) {
    Duration wanted = time.orElse(null);
    if (wanted == null || StagedName.is(gone.name())) {
      return Optional.empty();
    }
    requireAllRetain(gone.name());
    Duration kept =
        Stream.of(
                PurgeRules.within(gone.schema()).map(promised -> promised.dividedBy(2)),
                successor.flatMap(spec -> PurgeRules.within(spec.schema())))
            .flatMap(Optional::stream)
            .filter(due -> due.compareTo(wanted) < 0)
            .min(Comparator.naturalOrder())
            .orElse(wanted);
    return Optional.of(Retention.of(clock.instant(), kept));
  }

  private void requireAllRetain(String name) {
    try {
      peers.features().require(Feature.RETENTION, "data.drop-retention");
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(),
          "Cannot drop or replace '%s': %s. To give the collection up for ever, drop it with purge"
              .formatted(name, e.getMessage()),
          e);
    }
  }
}
