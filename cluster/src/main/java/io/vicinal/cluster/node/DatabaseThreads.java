package io.vicinal.cluster.node;

import io.vicinal.api.internal.Daemons;
import io.vicinal.core.engine.collection.EngineExecutors;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.collection.EngineThreads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a sharded database, beside those of its logs. They are daemons: a program that
 * forgets to close its database ends all the same, and the logs have what was acknowledged.
 *
 * <p>All shards share one set of {@link EngineThreads}.
 */
public final class DatabaseThreads implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(DatabaseThreads.class);
  private static final long MAINTENANCE_MILLIS = 1000;
  private static final int OPENERS = 16;

  /** Tasks that are repeated: one that seals for minutes does not hold up the others. */
  private static final int REPEATED = 3;

  private final EngineExecutors engines;
  private final Executor searchers;
  private final Executor openers;
  private final Optional<ScheduledExecutorService> maintenance;
  private final List<ExecutorService> owned;

  private DatabaseThreads(
      EngineExecutors engines,
      Executor searchers,
      Executor openers,
      Optional<ScheduledExecutorService> maintenance,
      List<ExecutorService> owned) {
    this.engines = engines;
    this.searchers = searchers;
    this.openers = openers;
    this.maintenance = maintenance;
    this.owned = owned;
  }

  /** Threads, each of which starts with its first task; that of merges has one at once. */
  public static DatabaseThreads start(ShardedOptions options) {
    EngineThreads engines = EngineThreads.start(options.buildThreads(), DatabaseThreads::named);
    ExecutorService searchers = searchers(options.searchThreads());
    ExecutorService openers = elastic();
    ScheduledExecutorService maintenance =
        Executors.newScheduledThreadPool(REPEATED, named("upkeep"));
    return new DatabaseThreads(
        engines.executors(),
        searchers,
        openers,
        Optional.of(maintenance),
        Stream.concat(Stream.of(maintenance, openers, searchers), engines.pools().stream())
            .toList());
  }

  /** None: the caller does everything, in an order that repeats. Nothing is repeated. */
  public static DatabaseThreads none() {
    Executor caller = Runnable::run;
    return new DatabaseThreads(
        new EngineExecutors(caller, caller, caller, caller, caller),
        caller,
        caller,
        Optional.empty(),
        List.of());
  }

  /** For all shards of a database: what they share is in here. */
  public EngineOptions engineOptions(ShardedOptions options) {
    return EngineOptions.of(options.storage(), options.buildThreads(), engines);
  }

  public Executor searchers() {
    return searchers;
  }

  /** For what waits more than it works, as opening and closing a log does. */
  public Executor openers() {
    return openers;
  }

  /**
   * Runs a task once a second until the threads are closed, beside other such tasks and never
   * beside itself.
   */
  public void repeat(Runnable task) {
    maintenance.ifPresent(executor -> schedule(executor, task));
  }

  /**
   * As {@link #repeat}, on a thread of its own. This is for a task that runs long, or that must run
   * while a stalled disk blocks the shared threads.
   *
   * @return ends the repetition and the thread
   */
  public Runnable repeatApart(String purpose, Runnable task) {
    if (maintenance.isEmpty()) {
      return () -> {};
    }
    ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(named(purpose));
    schedule(executor, task);
    return executor::shutdown;
  }

  private static void schedule(ScheduledExecutorService executor, Runnable task) {
    // It ends with the executor; nobody waits for it.
    Future<?> unused =
        executor.scheduleWithFixedDelay(
            guarded(task), MAINTENANCE_MILLIS, MAINTENANCE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * A task that does not throw, because that would end its repetition: the next run tries again.
   */
  public static Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (Throwable e) {
        logger.error("maintenance of the shards failed and will be retried", e);
      }
    };
  }

  /** Ends the repeated tasks, after the runs under way. */
  public void stopRepeating() {
    try {
      if (maintenance.isPresent()) {
        maintenance.get().shutdown();
        maintenance.get().awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Ends the threads; what they were to do is done or of no use any more. Searches that wait for a
   * thread are still run, for a caller waits for each: they learn that the engine is closed.
   */
  @Override
  public void close() {
    for (ExecutorService each : owned) {
      if (each.equals(searchers)) {
        each.shutdown();
      } else {
        each.shutdownNow();
      }
    }
  }

  /** After it is closed the caller searches, and learns from the engine that it is closed. */
  private static ExecutorService searchers(int threads) {
    return new ThreadPoolExecutor(
        threads,
        threads,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        named("search"),
        (task, executor) -> task.run());
  }

  /** Threads that end when there is nothing to do, as there is but seldom. */
  private static ExecutorService elastic() {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            OPENERS, OPENERS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named("open"));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /** Daemons whose names say what they are for. */
  public static ThreadFactory named(String purpose) {
    return Daemons.numbered("vicinal-shard-" + purpose);
  }

  /** A pool of at most so many threads, which end when they have been idle for a minute. */
  public static ThreadPoolExecutor onDemand(int threads, String name) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads, threads, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), named(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
