package io.vicinal.core;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EnginePurge;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.write.BatchOutcome;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.log.LogRecordType;
import io.vicinal.core.log.WriteAheadLog;
import io.vicinal.core.transaction.DocumentRules;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to a collection: validated, logged, made durable, applied, in this order, so that nobody
 * reads what a crash could take back.
 *
 * <h2>Protocol</h2>
 *
 * <ol>
 *   <li>A writer appends its batch to the log and to the queue under {@code appendLock}: the queue
 *       has the order of the log.
 *   <li>It waits, without a lock, until the log has its record on disk. Writers share a sync.
 *   <li>It takes {@code applyLock} and applies what is in the queue up to its own record. All that
 *       is durable, since the log is durable from the front. Its own may have been applied by
 *       another writer before.
 * </ol>
 *
 * <p>Lock order: {@code purgeLock}, {@code applyLock}, {@code appendLock}. A batch is used only
 * while its writer is in {@link #write}.
 */
final class LoggedWrites {
  private static final Logger logger = LoggerFactory.getLogger(LoggedWrites.class);

  private final String location;
  private final CollectionEngine engine;
  private final WriteAheadLog log;
  private final ReentrantLock appendLock = new ReentrantLock();
  private final ReentrantLock applyLock = new ReentrantLock();
  private final ReentrantLock purgeLock = new ReentrantLock();
  private final Queue<PendingWrite> queue = new ArrayDeque<>();
  private long truncated;
  private boolean logClosed;
  private @Nullable CloseReason ending;
  private volatile @Nullable Throwable failure;

  private static final class PendingWrite {
    private final EntryBatch batch;
    private final long sequenceNumber;
    private @Nullable BatchOutcome outcome;

    PendingWrite(EntryBatch batch, long sequenceNumber) {
      this.batch = batch;
      this.sequenceNumber = sequenceNumber;
    }
  }

  private LoggedWrites(String location, CollectionEngine engine, WriteAheadLog log) {
    this.location = location;
    this.engine = engine;
    this.log = log;
    this.truncated = engine.durableSequence();
  }

  /** Applies what the log has beyond the engine's durable position, and is then ready to write. */
  static LoggedWrites recover(
      String location, CollectionEngine engine, WriteAheadLog log, BufferAllocator allocator) {

    log.replay(
        engine.durableSequence() + 1,
        (sequence, type, payload) -> {
          // All hold write batches; this release writes only the last kind.
          switch (type) {
            case WRITE_BATCH,
                DELETE_BATCH,
                CONDITIONAL_BATCH,
                TRANSACTION,
                GUARDED_BATCH,
                EXTENDED_BATCH -> {
              String record = location + ", record " + sequence + " of its log";
              EntryBatch batch =
                  EntryBatchFormat.decode(payload, engine.schemas(), allocator, record);
              try {
                engine.apply(LogPosition.of(sequence), List.of(batch));
              } finally {
                batch.changes().close();
              }
            }
          }
        });
    return new LoggedWrites(location, engine, log);
  }

  /** Writes a batch; when this returns it is durable and visible. */
  WriteResult write(EntryBatch untimed) {
    engine.damage().requireNone();
    engine.admission().check(untimed);
    EntryBatch batch =
        untimed
            .at(OptionalLong.of(engine.now()))
            .under(DocumentRules.of(engine.schemas().history().current().schema()));
    ByteBuffer payload = EntryBatchFormat.encode(batch);
    engine.admission().turn().join();
    PendingWrite write = append(batch, payload);
    try {
      log.commit(write.sequenceNumber);
    } catch (RuntimeException | Error e) {
      withdraw(write, e);
      throw e;
    }
    return apply(write);
  }

  /** Seals what is in memory and cuts the log. */
  void flush() {
    engine.checkpoint();
    applyLock.lock();
    try {
      truncateLog();
    } finally {
      applyLock.unlock();
    }
  }

  /** Removes what is deleted by now from the engine's files and from the log. */
  void purge(DatabaseMemory memory) {
    EnginePurge purge = engine.maintenance().purge();
    if (!memory.tryRetain()) {
      throw CloseReason.CLOSED.error(location);
    }
    purgeLock.lock();
    try {
      long entry = purge.begin();
      log.endFileBefore(Long.MAX_VALUE);
      // Behind this write the closed files are applied, and the engine is in the current schema.
      int schemaId = engine.schemas().history().current().id();
      try (VectorSchemaRoot empty =
          engine.schemas().batches(schemaId).encode(List.of(), memory.allocator())) {
        write(EntryBatch.of(empty).inSchema(schemaId));
      }
      purge.rewrite(entry);
      cutLog();
      purge.finish(entry);
    } finally {
      purgeLock.unlock();
      memory.release();
    }
  }

  boolean isPurging() {
    return purgeLock.isLocked();
  }

  /** Cuts the log behind what was sealed, also where no further write comes to do that. */
  void cutLog() {
    applyLock.lock();
    try {
      if (!logClosed) {
        long durable = engine.durableSequence();
        log.endFileBefore(durable + 1);
        log.truncateBefore(durable + 1);
        truncated = durable;
      }
    } finally {
      applyLock.unlock();
    }
  }

  /** Refuses writes from now on, waits for those under way, and closes the log. */
  void close(CloseReason how) {
    appendLock.lock();
    try {
      ending = how;
    } finally {
      appendLock.unlock();
    }
    applyLock.lock();
    try {
      logClosed = true;
      log.close();
      // All is durable now. Writers that waited for it find their writes applied.
      applyQueue(Long.MAX_VALUE);
    } finally {
      applyLock.unlock();
    }
  }

  private PendingWrite append(EntryBatch batch, ByteBuffer payload) {
    appendLock.lock();
    try {
      if (ending != null) {
        throw ending.error(location);
      }
      if (failure != null) {
        throw new VicinalException(
            ErrorCode.READ_ONLY,
            location + " takes no more writes since one failed; open the database again",
            failure);
      }
      return appendAndQueue(batch, payload);
    } finally {
      appendLock.unlock();
    }
  }

  private PendingWrite appendAndQueue(EntryBatch batch, ByteBuffer payload) {
    try {
      PendingWrite write =
          new PendingWrite(batch, log.append(LogRecordType.EXTENDED_BATCH, payload));
      queue.add(write);
      return write;
    } catch (VicinalException e) {
      // What the log refuses is not in it.
      throw e;
    } catch (RuntimeException | Error e) {
      // It may be in the log without being in the queue: no write behind it may be applied.
      failure = e;
      throw e;
    }
  }

  private WriteResult apply(PendingWrite own) {
    applyLock.lock();
    try {
      applyQueue(own.sequenceNumber);
      truncateLater();
      if (own.outcome == null) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_OUTCOME,
            "write "
                + own.sequenceNumber
                + " to "
                + location
                + " is in the log but could not be applied; it will be when the database is opened"
                + " again",
            failure);
      }
      return own.outcome.result();
    } finally {
      applyLock.unlock();
    }
  }

  /** Applies the writes up to a number; holding applyLock. */
  private void applyQueue(long last) {
    for (PendingWrite next = poll(last); next != null; next = poll(last)) {
      applyNext(next);
    }
  }

  /**
   * Holding applyLock. After a failure nothing is applied, because the order of the log is kept,
   * and nothing new is logged.
   */
  private void applyNext(PendingWrite next) {
    if (failure != null) {
      return;
    }
    try {
      next.outcome = engine.apply(LogPosition.of(next.sequenceNumber), List.of(next.batch)).get(0);
    } catch (RuntimeException e) {
      // Every writer whose write is not applied is told, this one by apply().
      failure = e;
    } catch (Error e) {
      failure = e;
      throw e;
    }
  }

  /** The next of the queue up to a number, or null. */
  private @Nullable PendingWrite poll(long last) {
    appendLock.lock();
    try {
      PendingWrite head = queue.peek();
      return head != null && head.sequenceNumber <= last ? queue.poll() : null;
    } finally {
      appendLock.unlock();
    }
  }

  /**
   * Takes back a write whose record may not be durable, unless another writer has applied it.
   * Nothing behind it is applied then: a replay that finds the record could come to another result.
   */
  private void withdraw(PendingWrite write, Throwable cause) {
    applyLock.lock();
    appendLock.lock();
    try {
      if (queue.remove(write) && failure == null) {
        failure = cause;
      }
    } finally {
      appendLock.unlock();
      applyLock.unlock();
    }
  }

  private void truncateLater() {
    try {
      truncateLog();
    } catch (VicinalException e) {
      // The write has succeeded. What could not be deleted is tried again after the next one.
      logger.warn("the log of {} could not be trimmed", location, e);
    }
  }

  /** Drops the log that a manifest made superfluous; holding applyLock. */
  private void truncateLog() {
    if (logClosed) {
      // The directory may be another's by now.
      return;
    }
    long durable = engine.durableSequence();
    if (durable > truncated) {
      log.truncateBefore(durable + 1);
      truncated = durable;
    }
  }
}
