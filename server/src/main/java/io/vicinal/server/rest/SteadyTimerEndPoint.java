package io.vicinal.server.rest;

import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Checks a connection's idle timeout at steady intervals, so that the timeout can change without
 * moving its timer. Jetty lowers it for each request, and moving the timer then wakes the
 * scheduler's thread each time. Thread safe.
 */
class SteadyTimerEndPoint extends SocketChannelEndPoint {
  /** A client that falls silent within a request holds a thread and memory, unlike an idle one. */
  static final long REQUEST_TIMEOUT_MILLIS = 30_000;

  /** Milliseconds; 0 for no limit. */
  private volatile long timeout;

  SteadyTimerEndPoint(
      SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
    super(channel, selector, key, scheduler);
  }

  @Override
  public long getIdleTimeout() {
    return timeout;
  }

  @Override
  public void setIdleTimeout(long millis) {
    timeout = millis;
    super.setIdleTimeout(untilCheck(millis));
  }

  /** Returns the time until the next check, or −1 if the connection is closed. */
  @Override
  protected long checkIdleTimeout() {
    long left = super.checkIdleTimeout();
    return left < 0 ? left : untilCheck(left > 0 ? left : timeout);
  }

  private static long untilCheck(long millis) {
    return millis > 0 ? Math.min(millis, REQUEST_TIMEOUT_MILLIS) : REQUEST_TIMEOUT_MILLIS;
  }
}
