package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.DigestStep.Progress;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.CollectionReader;
import io.vicinal.core.engine.collection.PinnedState;
import io.vicinal.core.engine.scan.RecordDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes the digest of one replica for one comparison. It keeps the state after each entry until
 * it is told at which entry all replicas are compared.
 *
 * <p>Thread safe. The thread that applies entries takes only the monitor of {@link #states}, so it
 * never waits for records to be read. Others take this object's monitor first.
 */
final class DigestSession implements AutoCloseable {
  /** Limits the memory if the choice never comes. It normally takes one round trip. */
  private static final int MAX_STATES = 256;

  private final CollectionEngine engine;
  private final Map<Long, PinnedState> states = new HashMap<>();
  private final RecordDigest digest = new RecordDigest();
  private volatile LongPredicate isWanted = each -> true;
  private volatile long usedAt = System.nanoTime();
  private volatile boolean cancelled;
  private long entry;
  private int schema;
  private @Nullable RecordCursor cursor;

  DigestSession(CollectionEngine engine) {
    this.engine = engine;
    this.entry = engine.appliedSequence();
  }

  /** Keeps the present state if it may be the chosen one. To be called between two entries. */
  void offerState() {
    synchronized (states) {
      long applied = engine.appliedSequence();
      if (isWanted.test(applied) && states.size() < MAX_STATES) {
        states.computeIfAbsent(applied, each -> engine.pin());
      }
    }
  }

  /** Keeps only the state after an entry, which may be still to come. */
  synchronized void choose(long chosen) {
    entry = chosen;
    retain(each -> each == chosen);
  }

  /** Adds about so many bytes of records to the digest, and at least one record. */
  synchronized void read(long bytes) {
    RecordCursor records = cursor == null ? scan() : cursor;
    cursor = records;
    long before = digest.bytes();
    while (!cancelled && records.hasNext() && digest.bytes() - before < bytes) {
      digest.add(records.next());
    }
    usedAt = System.nanoTime();
  }

  private RecordCursor scan() {
    PinnedState state;
    synchronized (states) {
      state = states.get(entry);
    }
    if (state == null) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the replica has not kept its state after entry " + entry);
    }
    CollectionReader reader = state.reader();
    schema = reader.version().id();
    return reader.scan(ScanRequest.ALL);
  }

  synchronized Progress progress() {
    boolean complete = cursor != null && !cursor.hasNext();
    return new Progress(entry, schema, digest.records(), digest.bytes(), digest.value(), complete);
  }

  /** Stops a running read, without waiting for it. The session must still be closed. */
  void cancel() {
    cancelled = true;
  }

  boolean isCancelled() {
    return cancelled;
  }

  /** When it began or last read, as of {@link System#nanoTime}. */
  long usedAt() {
    return usedAt;
  }

  private void retain(LongPredicate wanted) {
    synchronized (states) {
      isWanted = isWanted.and(wanted);
      for (long each : List.copyOf(states.keySet())) {
        if (!wanted.test(each)) {
          Objects.requireNonNull(states.remove(each)).close();
        }
      }
    }
  }

  @Override
  public synchronized void close() {
    retain(each -> false);
    if (cursor != null) {
      cursor.close();
      // A closed cursor has no next record either, and must not pass for a complete one.
      cursor = null;
    }
  }
}
