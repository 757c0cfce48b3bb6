package io.vicinal.gpu;

import io.vicinal.core.device.DeviceException;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lends resources of a device, up to a number, and makes each when it is first needed. If the
 * device has no memory for another one, the pool shrinks and the borrower waits. Thread-safe.
 */
final class Pool<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Pool.class);

  private final Supplier<T> factory;
  private final Semaphore turns;
  private final AtomicInteger size;
  private final Deque<T> idle = new ConcurrentLinkedDeque<>();

  Pool(int size, Supplier<T> factory) {
    this.factory = factory;
    this.turns = new Semaphore(size, true);
    this.size = new AtomicInteger(size);
  }

  /**
   * Waits for a resource.
   *
   * @throws DeviceException if not even one can be made
   * @throws CancellationException if the thread is interrupted
   */
  T borrow() {
    while (true) {
      awaitTurn();
      T resource = idle.pollFirst();
      try {
        return resource == null ? factory.get() : resource;
      } catch (DeviceException e) {
        // The last turn is never given up, so that a later borrower can try again.
        if (size.getAndUpdate(turnCount -> Math.max(1, turnCount - 1)) == 1) {
          turns.release();
          throw e;
        }
        LOG.debug("the GPU has no room for another workspace", e);
      }
    }
  }

  private void awaitTurn() {
    try {
      turns.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while waiting for the GPU");
    }
  }

  void giveBack(T resource) {
    idle.addFirst(resource);
    turns.release();
  }
}
