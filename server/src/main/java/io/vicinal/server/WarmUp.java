package io.vicinal.server;

import io.vicinal.api.internal.Daemons;
import io.vicinal.server.flight.FlightService;
import io.vicinal.server.rest.RestService;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches a node's own data until the JIT compilers rest, so that clients do not pay for them.
 *
 * <p>It begins when the node first has enough records, and pauses while clients search. A starting
 * node waits for its first tenth, which gains the most. After that it also slows down while clients
 * write. Pauses do not count towards its time limit.
 *
 * <p>Most of a search's code is that of HTTP and gRPC. So the searches go through listeners of
 * their own, on free loopback ports and for a key that exists only in memory. They hold nothing of
 * a collection but its name. Thread safe; the counts belong to the warm-up's thread.
 */
final class WarmUp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

  /** How often a node is looked at that has too few records, or is busy. */
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** Clients count as gone after so long without a request. */
  private static final Duration QUIET = Duration.ofMillis(50);

  /** Between two searches. A stream of writes may never end, and its node must get warm too. */
  private static final Duration PAUSE_FOR_WRITES = Duration.ofMillis(5);

  /** The compilers rest once they took less than a twentieth of such a period. */
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private static final long RESTING_MILLIS = PERIOD.toMillis() / 20;

  /** Before so many searches, idle compilers only mean that no code is hot yet. */
  private static final int LEAST_ROUNDS = 10_000;

  /** Collections are dropped and altered under it, and nodes are down. Each doubles its wait. */
  private static final int MOST_FAILURES = 10;

  private final Duration limit;
  private final Duration firstPart;
  private final CountDownLatch firstPartOver = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean started;
  private @Nullable Listeners listeners;
  private Duration spent = Duration.ZERO;
  private long rounds;
  private boolean warm;

  /** What the warm-up needs of its node. */
  interface Host {
    /** The records on the node, by collection. */
    Map<String, Long> records();

    /** Whether a client's search runs, or has ended within some time. */
    boolean isSearched(Duration within);

    /** The same for writes. */
    boolean isWritten(Duration within);

    /** Starts listeners for a key, whose requests are neither counted, logged nor cached. */
    Listeners listen(String key);
  }

  /** Where the searches go. */
  record Listeners(RestService rest, FlightService flight) implements AutoCloseable {
    @Override
    public void close() {
      try (flight) {
        rest.close();
      }
    }
  }

  /** One that searches for at most so long. */
  WarmUp(Duration limit) {
    this.limit = limit;
    this.firstPart = limit.dividedBy(10);
  }

  /** Returns after the first part or when it is closed; at once if the node has little data. */
  void start(Host node) {
    if (limit.isZero()) {
      return;
    }
    Thread thread = Daemons.thread("warm-up", () -> run(node));
    started = true;
    thread.start();
    await(firstPartOver, firstPart);
  }

  /** Ends it, also if a search hangs; idempotent. */
  @Override
  public void close() {
    closed.countDown();
    firstPartOver.countDown();
    if (started) {
      await(ended, LOOK);
    }
    closeListeners();
  }

  private void run(Host node) {
    try {
      int failures = 0;
      do {
        try {
          attempt(node);
        } catch (IOException | RuntimeException e) {
          if (++failures == MOST_FAILURES) {
            LOG.warn("the warm-up gives up, so the first searches will be slower", e);
            return;
          }
          LOG.debug("the warm-up begins again", e);
        }
        firstPartOver.countDown();
      } while (!isOver() && !await(closed, LOOK.multipliedBy(1L << failures)));
      if (rounds > 0) {
        LOG.info("the warm-up ended after {} searches in {} s", rounds, spent.toSeconds());
      }
    } finally {
      firstPartOver.countDown();
      ended.countDown();
    }
  }

  private void attempt(Host node) throws IOException {
    List<String> collections = WarmUpSearches.choose(node.records());
    if (collections.isEmpty() || node.isSearched(QUIET)) {
      return;
    }
    String key = UUID.randomUUID().toString();
    Optional<Listeners> open = openListeners(node, key);
    if (open.isEmpty()) {
      return;
    }
    if (rounds == 0) {
      LOG.info("warming up on {} for at most {} s", collections, limit.toSeconds());
    }
    try (WarmUpSearches searches =
        new WarmUpSearches(open.get().rest().port(), open.get().flight().uri(), key)) {
      collections.forEach(searches::add);
      if (searches.isEmpty()) {
        LOG.info("the warm-up ends: {} have no vectors", collections);
        closed.countDown();
      }
      search(node, searches);
    } finally {
      closeListeners();
    }
  }

  /** Until the warm-up is over, or clients keep the node busy. */
  private void search(Host node, WarmUpSearches searches) throws IOException {
    Duration periodEnd = spent.plus(PERIOD);
    long compiled = compilerMillis();
    while (!isOver() && awaitTurn(node)) {
      long start = System.nanoTime();
      searches.round(rounds++);
      spent = spent.plusNanos(System.nanoTime() - start);
      if (spent.compareTo(periodEnd) >= 0) {
        warm = rounds >= LEAST_ROUNDS && compilerMillis() - compiled <= RESTING_MILLIS;
        periodEnd = spent.plus(PERIOD);
        compiled = compilerMillis();
      }
    }
  }

  /** False if it is closed, or clients' searches leave no gap for a period. */
  private boolean awaitTurn(Host node) {
    for (long looks = PERIOD.dividedBy(QUIET); node.isSearched(QUIET); looks--) {
      if (looks == 0 || await(closed, QUIET)) {
        return false;
      }
    }
    boolean yields = spent.compareTo(firstPart) >= 0 && node.isWritten(QUIET);
    return !(yields && await(closed, PAUSE_FOR_WRITES));
  }

  private boolean isOver() {
    return warm || spent.compareTo(limit) >= 0 || closed.getCount() == 0;
  }

  /** None once it is closed, since the database is closed next. */
  private synchronized Optional<Listeners> openListeners(Host node, String key) {
    listeners = closed.getCount() == 0 ? null : node.listen(key);
    return Optional.ofNullable(listeners);
  }

  private synchronized void closeListeners() {
    Listeners open = listeners;
    listeners = null;
    if (open != null) {
      open.close();
    }
  }

  /** False if the time ran out. */
  private static boolean await(CountDownLatch event, Duration timeout) {
    try {
      return event.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private static long compilerMillis() {
    CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    return compilers != null && compilers.isCompilationTimeMonitoringSupported()
        ? compilers.getTotalCompilationTime()
        : 0;
  }
}
