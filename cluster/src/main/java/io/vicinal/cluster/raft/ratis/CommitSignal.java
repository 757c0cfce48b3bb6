package io.vicinal.cluster.raft.ratis;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes the thread that applies entries when there are more of them.
 *
 * <p>Ratis' own signal is lost when it comes just before the thread waits. So that thread looks ten
 * times a second, in every log, and now and then an entry is applied 100 ms late. This signal is
 * kept until it is seen.
 */
final class CommitSignal extends AwaitForSignal {
  /** The thread looks this often all the same. */
  private static final long LOOK_SECONDS = 10;

  private final Semaphore signals = new Semaphore(1);

  private CommitSignal(Object name) {
    super(name);
  }

  /** Replaces the signal of a member that has started. */
  static void install(RaftServer.Division member) {
    AwaitForSignal former =
        RatisInternals.replaceCommitSignal(member, new CommitSignal(member.getMemberId()));
    former.signal();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    boolean isSignalled = signals.tryAcquire(LOOK_SECONDS, TimeUnit.SECONDS);
    // The caller looks next, and sees all that has been signalled.
    signals.drainPermits();
    return isSignalled;
  }

  @Override
  public void signal() {
    signals.release();
  }
}
