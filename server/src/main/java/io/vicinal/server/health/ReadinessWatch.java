package io.vicinal.server.health;

import io.vicinal.api.internal.Daemons;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the listeners end their connections while the node is not ready, so that clients go back to
 * their load balancer. The node cannot know when a balancer has noticed, so this is repeated. A
 * node without other members keeps its connections, since its clients have nowhere to go.
 */
public final class ReadinessWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReadinessWatch.class);
  private static final long POLL_MILLIS = 500;

  /** A shorter spell, as during an election, moves no client. */
  static final int POLLS_PER_ROUND = 4;

  /** Most balancers have noticed by then, so each later round is twice as long as the last. */
  private static final int POLLS_BEFORE_BACKOFF = 60;

  private static final int MOST_POLLS_PER_ROUND = 120;

  /** What accepts connections. No method waits for the network. */
  public interface Listener {
    /** Tells clients that the node is not ready, if the protocol has a way. */
    default void announceUnready() {}

    /** Asks the present clients to connect anew. Every request is still served. */
    void endConnections();

    /** Notes that the node is ready, for the first time or again. */
    void keepConnections();
  }

  private final Supplier<List<Readiness.Check>> checks;
  private final BooleanSupplier hasOtherMembers;
  private final List<Listener> listeners;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Daemons.named("readiness-watch"));

  // Polls never overlap, and only they use these.
  private long failedPolls;
  private long nextRound = POLLS_PER_ROUND;
  private int roundPolls = POLLS_PER_ROUND;
  private boolean announcedReady;

  ReadinessWatch(
      Supplier<List<Readiness.Check>> checks,
      BooleanSupplier hasOtherMembers,
      List<Listener> listeners) {
    this.checks = checks;
    this.hasOtherMembers = hasOtherMembers;
    this.listeners = listeners;
  }

  /** Watches until it is closed. */
  public static ReadinessWatch start(
      Readiness readiness, BooleanSupplier hasOtherMembers, List<Listener> listeners) {
    ReadinessWatch watch = new ReadinessWatch(readiness::checks, hasOtherMembers, listeners);
    watch.poll();
    var unused =
        watch.timer.scheduleWithFixedDelay(
            watch::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    return watch;
  }

  void poll() {
    try {
      checks.get().stream()
          .filter(check -> !check.passed())
          .findFirst()
          .ifPresentOrElse(this::failed, this::passed);
    } catch (RuntimeException | OutOfMemoryError e) {
      if (!timer.isShutdown()) {
        LOG.warn("Cannot check whether the node is ready; trying again", e);
      }
    }
  }

  private void failed(Readiness.Check check) {
    failedPolls++;
    if (failedPolls == POLLS_PER_ROUND) {
      LOG.info("the node tells its clients that it is not ready: {}", check.reason());
      announcedReady = false;
      listeners.forEach(Listener::announceUnready);
    }
    if (failedPolls >= nextRound && hasOtherMembers.getAsBoolean()) {
      if (failedPolls >= POLLS_BEFORE_BACKOFF) {
        roundPolls = Math.min(2 * roundPolls, MOST_POLLS_PER_ROUND);
      }
      nextRound = failedPolls + roundPolls;
      listeners.forEach(Listener::endConnections);
    }
  }

  private void passed() {
    if (failedPolls >= POLLS_PER_ROUND) {
      LOG.info("the node tells its clients that it is ready");
    }
    if (!announcedReady) {
      announcedReady = true;
      listeners.forEach(Listener::keepConnections);
    }
    failedPolls = 0;
    nextRound = POLLS_PER_ROUND;
    roundPolls = POLLS_PER_ROUND;
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}
