package io.vicinal.cluster.ratis;

import org.apache.ratis.protocol.RaftGroupMemberId;

/**
 * The thread by which Ratis forgets entries that are in files.
 *
 * <p>When a log closes, Ratis 3.3 waits for that thread with the log locked. If the thread has just
 * been woken, because the log began another file, it waits for the same lock, and neither ever
 * ends. So it is ended before: a log that closes needs to forget nothing.
 */
final class CacheEviction {
  private static final String SUFFIX = "-cacheEviction-AwaitToRun";

  private CacheEviction() {}

  /**
   * Ends the thread of a member's log, and returns when it has ended; without one, at once. Ratis
   * shows it to nobody, so that it is found by its name.
   */
  static void end(RaftGroupMemberId member) {
    LogThreads.named(member + SUFFIX).forEach(CacheEviction::end);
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
