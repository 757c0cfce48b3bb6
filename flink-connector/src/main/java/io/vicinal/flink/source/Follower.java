package io.vicinal.flink.source;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ChangeFollower;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the enumerator asks of the node: it makes and deletes the snapshots of a source. What takes
 * a collection is for the {@link NodeThread}.
 */
final class Follower {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

  /** About the most records in a split of a changelog, whose ids a checkpoint may have to hold. */
  private static final int SPLIT_RECORDS = 1_000_000;

  /** A job that ends does not wait for a node. */
  private static final Patience AT_THE_END = new Patience(Duration.ZERO, Duration.ofSeconds(5));

  private final SourceOptions options;
  private final String name;
  private final Set<String> toDelete = ConcurrentHashMap.newKeySet();
  private @Nullable Bound bound;

  /** A follower remembers whether anything was written, and lasts as long as its connection. */
  private record Bound(RemoteCollection collection, ChangeFollower follower) {}

  /**
   * How a source begins.
   *
   * @param made the snapshot that was made for that; none if the user has named one
   */
  record Plan(List<VicinalSplit> splits, Optional<String> made) {}

  Follower(SourceOptions options, String name) {
    this.options = options;
    this.name = name;
  }

  String name() {
    return name;
  }

  Plan plan(RemoteCollection collection, int parallelism) {
    options.projection().check(collection.schema());
    Optional<ChangeRange> attached = AttachedVersion.plan(options, collection);
    if (attached.isPresent()) {
      return new Plan(splits(1, attached.get()), Optional.empty());
    }
    int shards = collection.spec().shards();
    if (options.reading() instanceof Reading.Changelog changelog) {
      // A multiple of the shards, so that each part is read from one.
      long wanted = Math.max(parallelism, collection.statistics().records() / SPLIT_RECORDS);
      int parts = shards * Math.toIntExact((wanted + shards - 1) / shards);
      String now = mark(collection);
      boolean latest = changelog.startup() == StartupMode.LATEST;
      ChangeRange first = latest ? ChangeRange.between(now, now) : ChangeRange.upTo(now);
      return new Plan(splits(parts, first), Optional.of(now));
    }
    String named = ((Reading.Scan) options.reading()).snapshot();
    String snapshot = named == null ? mark(collection) : resolve(collection, named);
    return new Plan(
        splits(shards, ChangeRange.upTo(snapshot)),
        named == null ? Optional.of(snapshot) : Optional.empty());
  }

  private static String resolve(RemoteCollection collection, String snapshot) {
    // Another node may have just made it.
    collection.awaitLatest();
    return new SnapshotAddress(collection.name(), snapshot).choose(collection.snapshots()).name();
  }

  private String mark(RemoteCollection collection) {
    try {
      return on(collection).mark();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.FORBIDDEN) {
        throw e;
      }
      throw new VicinalException(
          e.code(),
          "the source makes a snapshot of %s; expected a key of role write, or a named snapshot: %s"
              .formatted(options.target(), e.getMessage()),
          e);
    }
  }

  private static List<VicinalSplit> splits(int parts, ChangeRange range) {
    return IntStream.range(0, parts)
        .mapToObj(part -> new VicinalSplit(part, parts, range, new Fingerprints()))
        .toList();
  }

  /** Those that earlier runs of the source have left, oldest first. */
  List<String> positions(RemoteCollection collection) {
    collection.awaitLatest();
    return on(collection).positions();
  }

  /** A new position, unless all is as it was at the newest. */
  Optional<String> next(RemoteCollection collection, String newest) {
    try {
      return on(collection).next(newest).map(step -> step.range().to());
    } catch (VicinalException e) {
      throw e.code() == ErrorCode.UNKNOWN_SNAPSHOT ? Positions.gone(options.target(), e) : e;
    }
  }

  /** Notes positions for {@link #deleteReleased}; for any thread. */
  void release(List<String> positions) {
    toDelete.addAll(positions);
  }

  /** Says which it has deleted, or left to expire. */
  List<String> deleteReleased(RemoteCollection collection) {
    List<String> positions = List.copyOf(toDelete);
    on(collection).releaseOnly(positions);
    if (!Thread.currentThread().isInterrupted()) {
      positions.forEach(toDelete::remove);
    }
    return positions;
  }

  /** Tries once to delete what is left, after the {@link NodeThread} has ended. */
  void finish() {
    if (toDelete.isEmpty()) {
      return;
    }
    try (RetryingClient calls = new RetryingClient(options.target(), AT_THE_END)) {
      LOG.debug("deleted the snapshots {}", calls.call(this::deleteReleased));
    } catch (VicinalException e) {
      LOG.warn("the snapshots {} of {} stay until they expire", toDelete, options.target(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private ChangeFollower on(RemoteCollection collection) {
    if (bound == null || !bound.collection().equals(collection)) {
      bound = new Bound(collection, collection.changes().follower(name, options.retention()));
    }
    return bound.follower();
  }
}
