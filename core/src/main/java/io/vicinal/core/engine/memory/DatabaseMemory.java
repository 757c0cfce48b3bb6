package io.vicinal.core.engine.memory;

import io.vicinal.arrow.ArrowMemory;
import io.vicinal.core.rows.ReferenceCount;
import org.apache.arrow.memory.AllocationListener;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the Arrow memory of a database. The database, each collection with its open scans, and
 * running calls retain it, and the last release frees it. Thread safe.
 */
public final class DatabaseMemory {
  private static final Logger logger = LoggerFactory.getLogger(DatabaseMemory.class);

  private static final long LEAST_STEP = 16;

  /** Larger buffers come from no pool, and are not rounded. */
  private static final long POOLED_BYTES = 16L << 20;

  private final String location;
  private final BufferAllocator allocator;
  private final ReferenceCount users = new ReferenceCount(this::free);

  /**
   * Memory with one user, the caller.
   *
   * @param location of the database, for messages
   * @param allocator closed after the last user has gone
   */
  public DatabaseMemory(String location, BufferAllocator allocator) {
    this.location = location;
    this.allocator = allocator;
  }

  /**
   * An allocator for a database. Arrow's own rounds buffers up to powers of two, and a column of
   * vectors with its validity bits is mostly just above one. This one rounds to quarters of them,
   * as the pool below it does.
   */
  public static BufferAllocator newAllocator() {
    return ArrowMemory.newRoot(
        () -> new RootAllocator(AllocationListener.NOOP, Long.MAX_VALUE, DatabaseMemory::rounded));
  }

  private static long rounded(long bytes) {
    long step = Math.max(LEAST_STEP, Long.highestOneBit(bytes) / 4);
    return bytes > POOLED_BYTES ? bytes : (bytes + step - 1) / step * step;
  }

  /** The allocator, for users. */
  public BufferAllocator allocator() {
    return allocator;
  }

  /** Adds a user unless the last one has gone; says whether it did. */
  public boolean tryRetain() {
    return users.tryRetain();
  }

  /** Adds a user beside the caller, who is one. */
  public void retain() {
    users.retain();
  }

  /** Removes a user. */
  public void release() {
    users.release();
  }

  private void free() {
    try {
      allocator.close();
    } catch (IllegalStateException e) {
      // Whoever took batches out of a scan may keep them, and frees them itself.
      logger.warn("{} was closed while batches of it are in use", location, e);
    }
  }
}
