package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.internal.Daemons;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Threads beside those of Ratis, of all logs together. They end when there is nothing to do. */
final class LogThreads {
  /**
   * Tells those who asked, and answers other nodes. Ratis has answers to reads come by a thread
   * that holds a lock, under which another question would wait for ever.
   */
  static final Executor ANSWERS =
      Executors.newCachedThreadPool(Daemons.named("vicinal-log-answers"));

  /** Tries again in a moment. */
  static final Executor AGAIN =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, ANSWERS);

  private LogThreads() {}

  /** Finds threads of Ratis, without the stacks that a thousand logs that close need not see. */
  static List<Thread> named(String name) {
    ThreadGroup all = Thread.currentThread().getThreadGroup();
    while (all.getParent() != null) {
      all = all.getParent();
    }
    // Others may start meanwhile, and what does not fit is left out.
    Thread[] threads = new Thread[2 * all.activeCount() + 100];
    return Arrays.stream(threads, 0, all.enumerate(threads))
        .filter(thread -> thread.getName().equals(name))
        .toList();
  }
}
