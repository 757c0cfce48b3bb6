package io.vicinal.cluster.shared.version;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.shared.replica.LedgerLog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.directory.ShardVersion;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.engine.TimeSource;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the steps of versions that one replica is asked for while it leads. On the first shard it
 * also publishes a version at each interval. Thread safe, with one thread for {@link #advance}.
 */
final class ShardVersions {
  private static final Logger logger = LoggerFactory.getLogger(ShardVersions.class);
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();
  private static final long NOT_LEADING = Long.MIN_VALUE;

  private final LocalShard shard;
  private final OpenCollection collection;
  private final int number;
  private final VersionParticipant participant;
  private final VersionPublisher publisher;
  private final Executor threads;
  private final TimeSource clock;

  private volatile boolean isRunning;
  private volatile boolean isFailing;
  private volatile long attemptedAt;

  /** The collection's name at the last publication of this leadership; empty before the first. */
  private volatile String publishedAs = "";

  /** When the last successful publication began, or else the leadership. */
  private volatile long currentAt = NOT_LEADING;

  ShardVersions(
      LedgerLog ledger,
      OpenCollection collection,
      VersionParticipant participant,
      VersionPublisher.Tools tools,
      Executor threads) {
    this.shard = ledger.shard();
    this.collection = collection;
    this.number =
        collection.homes().stream().map(ShardLocation::group).toList().indexOf(shard.group());
    this.participant = participant;
    this.publisher = new VersionPublisher(ledger, collection, tools);
    this.threads = threads;
    this.clock = tools.clock();
  }

  CompletableFuture<ByteBuffer> answer(VersionStep step) {
    return switch (step.action()) {
      case PUBLISH ->
          CompletableFuture.supplyAsync(
              () -> PeerJson.encode(publish(Duration.ofMillis(step.keepMillis()))), threads);
      case PREPARE -> participant.prepare().thenApply(done -> NOTHING);
      case CUT ->
          participant
              .cut(step.version(), number, Objects.requireNonNull(step.position()))
              .thenApply(isCaptured -> isCaptured ? ByteBuffer.allocate(1) : NOTHING);
      case EXPORT -> participant.export(step.version()).thenApply(ShardVersion::encode);
    };
  }

  private VersionId publish(Duration keep) {
    long began = clock.nanoTime();
    VersionId published = publisher.publish(keep);
    currentAt = began;
    return published;
  }

  /**
   * Starts a publication if one is due. After an election, a rename or a failure, that is within a
   * tenth of the interval.
   */
  void advance(Duration interval, Executor background) {
    long now = clock.nanoTime();
    CatalogEntry entry = collection.entry();
    if (number != 0 || !shard.isLeader() || !VersionPublisher.hasVersions(entry)) {
      currentAt = NOT_LEADING;
      publishedAs = "";
      return;
    }
    if (currentAt == NOT_LEADING) {
      currentAt = now;
      attemptedAt = now;
    }
    boolean isCurrent = entry.spec().name().equals(publishedAs) && !isFailing;
    long pause = isCurrent ? interval.toNanos() : interval.toNanos() / 10;
    if (!isRunning && now - attemptedAt >= pause && shard.isReady()) {
      isRunning = true;
      attemptedAt = now;
      background.execute(this::publishInBackground);
    }
  }

  private void publishInBackground() {
    String name = collection.entry().spec().name();
    try {
      VersionId unused = publish(Duration.ZERO);
      publishedAs = name;
      if (isFailing) {
        logger.info("collection '{}' has a current version in the store again", name);
      }
      isFailing = false;
    } catch (VicinalException e) {
      if (!isFailing && !shard.engine().hasEnded() && !Thread.currentThread().isInterrupted()) {
        logger.warn("Cannot publish a version of collection '{}' yet: {}", name, e.getMessage());
      }
      isFailing = true;
    } catch (RuntimeException | Error e) {
      logger.error("publishing a version of collection '{}' failed and will be retried", name, e);
    } finally {
      isRunning = false;
    }
  }

  /** For how long writes may have missed the store; zero unless this replica publishes. */
  Duration lag() {
    long since = currentAt;
    return since == NOT_LEADING ? Duration.ZERO : Duration.ofNanos(clock.nanoTime() - since);
  }
}
