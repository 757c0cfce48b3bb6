package io.vicinal.flink;

import io.vicinal.api.VicinalException;
import io.vicinal.client.deadletter.RefusalLog;
import java.io.Serializable;
import org.apache.flink.util.function.SerializableFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of an element that can never be written: one that the converter refuses, or
 * whose record does not fit the collection (a wrong dimension, NaN, no key, an unknown attribute).
 * Nothing of such an element is sent. Errors of the node and of the network do not come here.
 *
 * <p>Called by the task's thread, and serialized with the job.
 *
 * @param <T> the elements of the stream
 */
@FunctionalInterface
public interface InvalidRecordHandler<T> extends Serializable {
  /**
   * Takes an element that is not written.
   *
   * @param error why, naming the record and what would be right
   * @throws Exception to fail the job
   */
  void handle(T element, VicinalException error) throws Exception;

  /** Acquires what {@link #handle} needs; called once, before anything else. */
  default void open() throws Exception {}

  /**
   * Makes durable what was handled. A checkpoint waits for it, so that a handler which writes
   * elements elsewhere has them at least once.
   */
  default void flush() throws Exception {}

  /** Releases what {@link #open} acquired. */
  default void close() throws Exception {}

  /** Fails the job with the error: the default. */
  static <T> InvalidRecordHandler<T> fail() {
    return (element, error) -> {
      throw error;
    };
  }

  /**
   * Leaves the element out and goes on. The sink counts it in {@code numInvalidRecords}; the log
   * tells the first reasons, and counts by kind at intervals and at the end.
   */
  static <T> InvalidRecordHandler<T> skip() {
    return new Skip<>();
  }

  /**
   * Leaves the element out, and writes it at least once to a file in a folder of any of Flink's
   * file systems, as a line of JSON with the keys {@code code}, {@code error} and {@code record}.
   *
   * @param content the record of an element: strings, numbers, bytes, and lists and maps of those
   */
  static <T> InvalidRecordHandler<T> toFiles(String folder, SerializableFunction<T, ?> content) {
    return new DeadLetterFiles<>(folder, content);
  }

  /** Leaves elements out. */
  final class Skip<T> implements InvalidRecordHandler<T> {
    private static final long serialVersionUID = 1L;

    private transient @Nullable RefusalLog log;

    Skip() {}

    @Override
    public void handle(T element, VicinalException error) {
      log().refused(error);
    }

    @Override
    public void flush() {
      log().summarizeIfDue();
    }

    @Override
    public void close() {
      log().close();
    }

    private RefusalLog log() {
      if (log == null) {
        log = new RefusalLog(System::nanoTime);
      }
      return log;
    }
  }
}
