package io.vicinal.core.engine.collection;

import io.vicinal.core.distance.Kernels;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/**
 * Starts the thread pools that the engines of a database share. Each kind of work has a pool of its
 * own, because a merge can take minutes, and writes seal their own segments while sealing is late.
 *
 * @param executors the pools as the engines use them
 * @param sealer the pool that seals, which can also repeat a task
 * @param pools all of them, in the order in which the caller is to shut them down
 */
public record EngineThreads(
    EngineExecutors executors, ScheduledExecutorService sealer, List<ExecutorService> pools) {
  /**
   * Each thread starts with its first task; that of merges has one at once.
   *
   * @param named makes the threads for a purpose
   */
  public static EngineThreads start(int buildThreads, Function<String, ThreadFactory> named) {
    ExecutorService build = Executors.newFixedThreadPool(buildThreads, named.apply("build"));
    ScheduledExecutorService seal = Executors.newSingleThreadScheduledExecutor(named.apply("seal"));
    ExecutorService merge = Executors.newSingleThreadExecutor(named.apply("merge"));
    merge.execute(Kernels::warmUp);
    ExecutorService rest = Executors.newSingleThreadExecutor(named.apply("merge-at-rest"));
    // Checks of recall leave most processors to searches.
    ExecutorService check =
        Executors.newFixedThreadPool(Math.max(1, buildThreads / 4), named.apply("recall"));
    return new EngineThreads(
        new EngineExecutors(build, seal, merge, rest, check),
        seal,
        List.of(seal, merge, rest, check, build));
  }
}
