package io.vicinal.core;

import io.vicinal.api.internal.Daemons;
import io.vicinal.core.engine.collection.EngineExecutors;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.collection.EngineThreads;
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
import java.util.stream.Stream;

/**
 * The threads of an embedded database. They are daemons: a program that forgets to close its
 * database ends all the same, and the log has what was acknowledged.
 *
 * <p>Syncs of logs have a thread beside the {@link EngineThreads}.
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
    EngineThreads engines = EngineThreads.start(buildThreads, DatabaseThreads::named);
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(named("sync"));
    return new DatabaseThreads(
        buildThreads,
        engines.executors(),
        SyncTimer.on(timer),
        Optional.of(engines.sealer()),
        Stream.concat(Stream.of(timer), engines.pools().stream()).toList());
  }

  /** None: the caller does everything, in an order that repeats. Nothing is periodic. */
  static DatabaseThreads none() {
    return none(Runnable::run);
  }

  /** No threads, except that the given executor builds the graphs. */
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
    maintenance.ifPresent(executor -> {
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
    return Daemons.numbered("vicinal-" + purpose);
  }
}
