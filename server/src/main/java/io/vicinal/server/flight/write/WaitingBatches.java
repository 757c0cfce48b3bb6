package io.vicinal.server.flight.write;

import io.vicinal.api.TransactionId;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.server.flight.collection.BatchCollection;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/** Queues the batches of a stream that were received and are not yet written. For one thread. */
final class WaitingBatches implements AutoCloseable {
  /** No further batch is received beside so many bytes: they cost more than a sync does. */
  static final long ENOUGH_BYTES = 1 << 20;

  /** Nor beside so many batches, whose objects may be larger than their rows. */
  static final int ENOUGH_BATCHES = 64;

  /**
   * A batch.
   *
   * @param number its place in the stream
   * @param target the collection in the schema of the rows
   * @param rows as the collection has them
   * @param bytes what they keep in memory, which may be all of their message
   * @param warning for its acknowledgement
   */
  record Batch(
      long number,
      BatchCollection target,
      VectorSchemaRoot rows,
      Optional<TransactionId> transaction,
      long bytes,
      @Nullable String warning) {}

  private final Queue<Batch> batches = new ArrayDeque<>();
  private final RequestMeter meter = RequestMeter.current().part();
  private long bytes;

  /** Takes a batch, and closes its rows when it is removed. */
  void add(Batch batch) {
    batches.add(batch);
    bytes += batch.bytes();
  }

  boolean isEmpty() {
    return batches.isEmpty();
  }

  boolean hasRoom() {
    return bytes < ENOUGH_BYTES && batches.size() < ENOUGH_BATCHES;
  }

  /** Charges them to the call before it receives another: the reader pays for the last one only. */
  void charge() {
    meter.take(bytes - meter.taken());
  }

  Batch first() {
    return batches.element();
  }

  /** The rows of those before the first transaction or change of the schema. */
  List<VectorSchemaRoot> beforeTransaction() {
    return batches.stream()
        .takeWhile(
            batch -> batch.transaction().isEmpty() && batch.target().equals(first().target()))
        .map(Batch::rows)
        .toList();
  }

  /** Frees the first, and returns its number. */
  long remove() {
    Batch first = batches.remove();
    bytes -= first.bytes();
    first.rows().close();
    meter.giveBack(Math.max(0, meter.taken() - bytes));
    return first.number();
  }

  @Override
  public void close() {
    while (!isEmpty()) {
      remove();
    }
  }
}
