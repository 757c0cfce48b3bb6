package io.vicinal.cluster.raft.ratis;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Wakes the thread that writes a log when that is closed. Ratis lets it wait out a poll of its
 * empty queue, which adds a second to every drop of a collection and every stop of a node.
 *
 * <p>An interrupt during I/O would close the file. So it comes only when, in this order, the log
 * takes no more tasks, the queue is empty, and the thread waits. Thread safe.
 */
final class IdleWriter {
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, LogThreads.ANSWERS);

  /** After so many looks the thread has woken by itself. */
  private static final int LOOKS = 200;

  private final RatisInternals.WriterThread writer;

  /** The writer of a log that is open. */
  IdleWriter(RaftLog log) {
    this.writer = RatisInternals.writerThread(log);
  }

  /** To be called when the log is about to be closed; returns at once. */
  void wakeWhenClosed() {
    List<Thread> threads = LogThreads.named(writer.name());
    // With two databases in one process a name may not tell which it is.
    if (threads.size() == 1) {
      look(threads.get(0), LOOKS);
    }
  }

  private void look(Thread thread, int left) {
    ExecutorService executor = writer.executor();
    if (executor.isShutdown()
        && writer.queue().getNumElements() == 0
        && thread.getState() == Thread.State.TIMED_WAITING) {
      executor.shutdownNow();
    } else if (left > 0 && !executor.isTerminated()) {
      SOON.execute(() -> look(thread, left - 1));
    }
  }
}
