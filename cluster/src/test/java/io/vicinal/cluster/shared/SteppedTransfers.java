package io.vicinal.cluster.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Runs one blocking transfer at a time as a coroutine of a simulation. The transfer has a thread of
 * its own, but runs only while the simulation waits in {@link #resume}.
 */
final class SteppedTransfers implements Executor {
  private final Semaphore transferTurn = new Semaphore(0);
  private final Semaphore simulationTurn = new Semaphore(0);
  private boolean isRunning;
  private boolean hasEnded;

  @Override
  public void execute(Runnable transfer) {
    isRunning = true;
    new Thread(() -> run(transfer), "simulated-transfer").start();
  }

  private void run(Runnable transfer) {
    transferTurn.acquireUninterruptibly();
    try {
      transfer.run();
    } finally {
      isRunning = false;
      simulationTurn.release();
    }
  }

  boolean isRunning() {
    return isRunning;
  }

  /** Lets the transfer run until it has paused so many times, or is over. */
  void resume(int pauses) {
    for (int i = 0; i < pauses && isRunning; i++) {
      transferTurn.release();
      simulationTurn.acquireUninterruptibly();
    }
  }

  /** Gives the turn to the simulation. For the transfer, which fails if its replica has closed. */
  void pause() {
    if (!hasEnded) {
      simulationTurn.release();
      transferTurn.acquireUninterruptibly();
    }
    if (hasEnded) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the replica has closed");
    }
  }

  /** Fails the present transfer, and waits for its end. */
  void end() {
    hasEnded = true;
    resume(1);
  }
}
