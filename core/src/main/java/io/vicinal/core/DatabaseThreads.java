package io.vicinal.core;

import io.vicinal.core.distance.Kernels;
import io.vicinal.core.engine.collection.EngineExecutors;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.log.SyncTimer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads of an embedded database. They are daemons: a program that forgets to close its
 * database ends all the same, and the log has what was acknowledged.
 *
 * <p>Building, sealing, merging and syncs of logs have threads of their own, because a merge can
 * take minutes and the others must not wait for it: while no segment is sealed, writes come to seal
 * theirs themselves.
 */
final class DatabaseThreads implements AutoCloseable {
  private final int buildThreads;
  private final EngineExecutors engines;
  private final SyncTimer timer;
  private final Optional<ScheduledExecutorService> maintenance;
  private final List<ExecutorService> owned;

  private DatabaseThreads(
      int buildThreads,
      EngineExecutors engines,
      SyncTimer timer,
      Optional<ScheduledExecutorService> maintenance,
      List<ExecutorService> owned) {
    this.buildThreads = buildThreads;
    this.engines = engines;
    this.timer = timer;
    this.maintenance = maintenance;
    this.owned = owned;
  }

  /** Threads, each of which starts with its first task; that of merges has one at once. */
  static DatabaseThreads start(int buildThreads) {
    ExecutorService builders = Executors.newFixedThreadPool(buildThreads, named("build"));
    ScheduledExecutorService sealers = Executors.newSingleThreadScheduledExecutor(named("seal"));
    ExecutorService mergers = Executors.newSingleThreadExecutor(named("merge"));
    mergers.execute(Kernels::warmUp);
    ExecutorService atRest = Executors.newSingleThreadExecutor(named("merge-at-rest"));
    ExecutorService checkers =
        Executors.newFixedThreadPool(EngineExecutors.checkThreads(buildThreads), named("recall"));
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(named("sync"));
    return new DatabaseThreads(
        buildThreads,
        new EngineExecutors(builders, sealers, mergers, atRest, checkers),
        SyncTimer.on(timer),
        Optional.of(sealers),
        List.of(timer, sealers, mergers, atRest, checkers, builders));
  }

  /** None: the caller does everything, in an order that repeats. Nothing is periodic. */
  static DatabaseThreads none() {
    return none(Runnable::run);
  }

  /** As above, with graphs built when that executor says. */
  static DatabaseThreads none(Executor builders) {
    Executor caller = Runnable::run;
    return new DatabaseThreads(
        1,
        new EngineExecutors(builders, caller, caller, caller, builders),
        SyncTimer.byCaller(),
        Optional.empty(),
        List.of());
  }

  /** For all collections of a database: what they share is in here. */
  EngineOptions engineOptions(DatabaseOptions options) {
    return EngineOptions.of(options.storage(), buildThreads, engines);
  }

  SyncTimer timer() {
    return timer;
  }

  /** Has the thread that seals run a task every second, which must not throw. */
  void repeat(Runnable task) {
    maintenance.ifPresent(
        executor -> {
          // It ends with the executor; nobody waits for it.
          Future<?> unused = executor.scheduleWithFixedDelay(task, 1, 1, TimeUnit.SECONDS);
        });
  }

  /** Ends the threads; what they were to do is done or of no use any more. */
  @Override
  public void close() {
    owned.forEach(ExecutorService::shutdownNow);
  }

  private static ThreadFactory named(String purpose) {
    AtomicInteger number = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, "vicinal-" + purpose + "-" + number.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }
}
