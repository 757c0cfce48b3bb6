package io.vicinal.server.chaos;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** What one node sends to another, over all connections, whoever made them. Thread safe. */
final class Flow {
  /** Linux sends a lost packet again after this, and waits twice as long with each loss. */
  private static final Duration RETRANSMISSION = Duration.ofMillis(200);

  private boolean held;
  private BooleanSupplier isLost = () -> false;
  private Duration latency = Duration.ZERO;

  /** Lets nothing through. It is not lost: TCP sends it again until it arrives. */
  synchronized void hold() {
    held = true;
  }

  synchronized void slowDown(Duration most) {
    latency = most;
  }

  /** Loses a share of the packets. Above TCP that is a stall of their connection. */
  synchronized void lose(double share, Random random) {
    isLost = () -> random.nextDouble() < share;
  }

  /** Lets everything through, at once. */
  synchronized void heal() {
    held = false;
    isLost = () -> false;
    latency = Duration.ZERO;
    notifyAll();
  }

  /** Returns when what is sent now has arrived. */
  synchronized void carry() throws IOException {
    long sent = System.nanoTime();
    for (long wait = RETRANSMISSION.toNanos(); isLost.getAsBoolean(); wait *= 2) {
      sent += wait;
    }
    try {
      while (true) {
        long left = sent + latency.toNanos() - System.nanoTime();
        if (held) {
          wait();
        } else if (left > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, left);
        } else {
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted on its way");
    }
  }
}
