package io.vicinal.cluster.raft.ratis;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.AwaitToRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a log forget entries that are in its files, without a thread of its own.
 *
 * <p>Ratis has a thread for that in each log, and waits for it with the log locked when the log
 * closes. If the thread has just been woken it waits for the same lock, and neither ever ends.
 *
 * <p>Nor does Ratis forget the entries of its last two files, however long the log is idle. Here
 * they go once they are applied. Only a leader reads them again, for a follower that lags, from the
 * file; if that is being written or renamed just then, {@link PromptAppender} reads it again.
 *
 * <p>Thread safe; no call waits for the log.
 */
final class CacheEviction extends AwaitToRun {
  private static final Logger logger = LoggerFactory.getLogger(CacheEviction.class);

  private final RaftLogBase log;
  private final LongSupplier applied;
  private final AtomicBoolean isSignalled = new AtomicBoolean();
  private volatile long forgotten = RaftLog.INVALID_LOG_INDEX;

  /** The thread of the superclass is never started. */
  private CacheEviction(RaftLogBase log, LongSupplier applied) {
    super(log.getName(), () -> {});
    this.log = log;
    this.applied = applied;
  }

  /**
   * Takes the place of the thread of an open log.
   *
   * @param applied the last entry that the state machine needs no more
   */
  static CacheEviction install(RaftLog log, LongSupplier applied) {
    CacheEviction eviction = new CacheEviction((RaftLogBase) log, applied);
    RatisInternals.replaceEviction(log, eviction).close();
    return eviction;
  }

  /** Ratis asks to evict what is beyond its limits, also when it reads a file again. */
  @Override
  public void signal() {
    forgotten = RaftLog.INVALID_LOG_INDEX;
    if (!isSignalled.getAndSet(true)) {
      later(() -> {
        isSignalled.set(false);
        RatisInternals.evictSurplus(log);
      });
    }
  }

  /** Forgets the files whose entries are all applied, if more is applied than the last time. */
  void forgetApplied() {
    long last = Math.min(applied.getAsLong(), log.getFlushIndex());
    if (last > forgotten) {
      forgotten = last;
      later(() -> forgetUpTo(last));
    }
  }

  @SuppressWarnings("try") // The lock is only held.
  private void forgetUpTo(long last) {
    // No entry is appended between the look at a file's end and its eviction.
    try (AutoCloseableLock locked = log.writeLock()) {
      RatisInternals.evictUpTo(log, last);
    }
  }

  /** The callers are threads of Ratis, which have to go on when no thread can be started. */
  private void later(Runnable eviction) {
    try {
      LogThreads.ANSWERS.execute(eviction);
    } catch (OutOfMemoryError e) {
      isSignalled.set(false);
      logger.warn("{} keeps its entries in memory for now", this, e);
    }
  }

  /**
   * Ends Ratis' own thread in a log that closes or fails before that was replaced, and waits for
   * its end. Ratis shows it to nobody, so that it is found by its name.
   */
  static void end(RaftGroupMemberId member) {
    LogThreads.named(RatisInternals.evictionThreadName(member)).forEach(CacheEviction::end);
  }

  private static void end(Thread thread) {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
