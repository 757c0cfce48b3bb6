package io.vicinal.gpu;

import io.vicinal.core.device.DeviceException;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lends resources of a device, up to a number, and makes each when it is first needed. While the
 * device has no memory for another one, borrowers share those that there are. Thread-safe.
 */
final class Pool<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Pool.class);

  private final int size;
  private final Supplier<T> factory;
  private final BlockingDeque<T> idle = new LinkedBlockingDeque<>();
  private int made;

  Pool(int size, Supplier<T> factory) {
    this.size = size;
    this.factory = factory;
  }

  /**
   * Waits for a resource.
   *
   * @throws DeviceException if not even one can be made
   * @throws CancellationException if the thread is interrupted while it waits
   */
  T borrow() {
    return Optional.ofNullable(idle.pollFirst()).or(this::make).orElseGet(this::await);
  }

  private synchronized Optional<T> make() {
    if (made == size) {
      return Optional.empty();
    }
    try {
      T resource = factory.get();
      made++;
      return Optional.of(resource);
    } catch (DeviceException e) {
      if (made == 0) {
        throw e;
      }
      LOG.debug("the GPU has no room for more than {} workspaces", made, e);
      return Optional.empty();
    }
  }

  private T await() {
    try {
      return idle.takeFirst();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while waiting for the GPU");
    }
  }

  void giveBack(T resource) {
    idle.addFirst(resource);
  }
}
