package io.vicinal.core.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DirectoryLock;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/** Who is using a {@link BackupStore} in this process, and whether it is open. Thread safe. */
final class StoreAccess {
  private final String location;
  private final Optional<DirectoryLock> lock;

  /** Held for reading by whoever uses the store, and for writing to give up its lock. */
  private final ReadWriteLock use = new ReentrantReadWriteLock();

  /** Backups that are being written, read or deleted. */
  private final Set<SnapshotAddress> busy = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  /**
   * Access to an open store.
   *
   * @param lock keeps other processes out; empty if they share the store
   */
  StoreAccess(String location, Optional<DirectoryLock> lock) {
    this.location = location;
    this.lock = lock;
  }

  boolean isShared() {
    return lock.isEmpty();
  }

  boolean isPresent() {
    return lock.map(DirectoryLock::isPresent).orElse(true);
  }

  void requireOpen() {
    if (closed) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the backups in " + location + " are closed");
    }
  }

  /** Keeps the lock during some work. */
  <T> T call(Supplier<T> work) {
    use.readLock().lock();
    try {
      requireOpen();
      return work.get();
    } finally {
      use.readLock().unlock();
    }
  }

  /** As {@link #call}. */
  void run(Runnable work) {
    call(() -> {
      work.run();
      return work;
    });
  }

  /** Refuses other work on a backup meanwhile. */
  <T> T alone(SnapshotAddress address, Supplier<T> work) {
    if (!busy.add(address)) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "backup '"
              + address
              + "' is being written, read or deleted; try again when that is done");
    }
    try {
      return work.get();
    } finally {
      busy.remove(address);
    }
  }

  void close() {
    closed = true;
    if (lock.isPresent()) {
      use.writeLock().lock();
      try {
        lock.get().close();
      } finally {
        use.writeLock().unlock();
      }
    }
  }
}
