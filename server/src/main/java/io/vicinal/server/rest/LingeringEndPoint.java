package io.vicinal.server.rest;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection whose thread stays with it while the client is busy. Thread safe.
 *
 * <p>Between two requests Jetty gives a connection back to its selector, which wakes two other
 * threads: a fifth of what a search costs. So where the last request came soon after an answer, the
 * thread that has answered waits a moment for the next one. A client that pauses loses the thread.
 */
final class LingeringEndPoint extends SteadyTimerEndPoint {
  private static final Logger logger = LoggerFactory.getLogger(LingeringEndPoint.class);

  private final Limits limits;

  /** For this connection alone. While it is there, the connection has one of the permits. */
  private final AtomicReference<@Nullable Selector> own = new AtomicReference<>();

  private volatile @Nullable Thread answerer;
  private volatile long answeredNanos;
  private volatile boolean awaitsRequest;
  private volatile boolean isBusy;

  /**
   * What the connections of a listener share.
   *
   * @param permits one for each that may linger, which takes a thread and two file descriptors
   * @param lingerTime how long a thread waits for the next request; at least a millisecond
   */
  record Limits(Semaphore permits, Duration lingerTime) {}

  LingeringEndPoint(
      SocketChannel channel,
      ManagedSelector selector,
      SelectionKey key,
      Scheduler scheduler,
      Limits limits) {
    super(channel, selector, key, scheduler);
    this.limits = limits;
  }

  /** Says that this thread has sent a whole answer on a connection, with or without TLS. */
  static void answered(EndPoint connection) {
    if (connection instanceof EndPoint.Wrapper secure) {
      answered(secure.unwrap());
    } else if (connection instanceof LingeringEndPoint plain) {
      plain.answeredNanos = System.nanoTime();
      plain.awaitsRequest = true;
      plain.answerer = Thread.currentThread();
    }
  }

  @Override
  public int fill(ByteBuffer buffer) throws IOException {
    // Any other thread may be the selector's, which must not wait.
    boolean lingers = isBusy && Thread.currentThread().equals(answerer);
    answerer = null;
    // TLS reads on even if its buffer holds the next request already.
    if (lingers && !buffer.hasRemaining()) {
      awaitInput();
    }
    int filled = super.fill(buffer);
    if (filled > 0 && awaitsRequest) {
      awaitsRequest = false;
      isBusy = System.nanoTime() - answeredNanos < limits.lingerTime().toNanos();
    }
    return filled;
  }

  /** Jetty's selector takes over. */
  @Override
  protected void needsFillInterest() {
    answerer = null;
    if (awaitsRequest) {
      release();
    }
    super.needsFillInterest();
  }

  @Override
  public void doClose() {
    super.doClose();
    // A socket stays open until every selector has let go of it.
    release();
  }

  private void awaitInput() {
    try {
      Selector selector = own.get();
      if (selector == null && limits.permits().tryAcquire()) {
        selector = open();
      }
      if (selector != null) {
        selector.select(ready -> {}, limits.lingerTime().toMillis());
      }
    } catch (IOException | ClosedSelectorException e) {
      logger.debug("connection {} is closed, or has no file descriptor to wait with", this, e);
      release();
    }
  }

  /** Takes over a permit. */
  private Selector open() throws IOException {
    Selector selector;
    try {
      selector = Selector.open();
    } catch (IOException e) {
      limits.permits().release();
      throw e;
    }
    own.set(selector);
    getChannel().register(selector, SelectionKey.OP_READ);
    return selector;
  }

  private void release() {
    Selector selector = own.getAndSet(null);
    if (selector != null) {
      IO.close(selector);
      limits.permits().release();
    }
  }
}
