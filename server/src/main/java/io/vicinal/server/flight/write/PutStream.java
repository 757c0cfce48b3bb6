package io.vicinal.server.flight.write;

import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.PutAcknowledgement;
import io.vicinal.protocol.transaction.StageAcknowledgement;
import io.vicinal.protocol.transaction.TransactionReference;
import io.vicinal.server.flight.call.ClientBatches;
import io.vicinal.server.flight.call.FlightLimits;
import io.vicinal.server.flight.call.Metadata;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.write.WaitingBatches.Batch;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.arrow.flight.FlightProducer.StreamListener;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * Serves a stream of writes, and applies and acknowledges its batches in order. The first batch
 * that fails ends the stream; those before it were applied and acknowledged.
 *
 * <p>Batches arrive while others are written. Those that have arrived go into the log together,
 * where the collection can apply all of them or none: a writer that does not wait pays for one sync
 * and one round of replication, and not for one a batch. The next write begins only when this one
 * has succeeded. So no batch overtakes another, whatever is retried and whoever leads.
 */
final class PutStream implements Runnable {
  private final WriterFences.Fence fence;
  private final ClientBatches batches;
  private final StreamListener<PutResult> acknowledgements;
  private final BufferAllocator allocator;
  private final Admission admission;
  private final BatchIntake intake;
  private long received;
  private boolean hasMore = true;

  /** Why no more is received; it ends the stream after the batches before it. */
  private @Nullable RuntimeException unreadable;

  PutStream(
      WriterFences.Fence fence,
      ClientBatches batches,
      BatchIntake intake,
      StreamListener<PutResult> acknowledgements,
      FlightLimits limits) {
    this.fence = fence;
    this.batches = batches;
    this.acknowledgements = acknowledgements;
    this.allocator = limits.allocator();
    this.admission = limits.admission();
    this.intake = intake;
  }

  @Override
  public void run() {
    try (WaitingBatches waiting = new WaitingBatches()) {
      for (receive(waiting); !waiting.isEmpty(); receive(waiting)) {
        for (WriteResult result : write(waiting)) {
          String warning = waiting.first().warning();
          acknowledge(PutAcknowledgement.of(waiting.remove(), result, warning));
        }
        if (!waiting.isEmpty()) {
          // They could overtake what a client that has given up sends again.
          batches.requireOpen();
        }
      }
    }
    if (unreadable != null) {
      throw unreadable;
    }
    acknowledgements.onCompleted();
  }

  /** Waits for a batch if there is none, and takes those that have arrived beside it. */
  private void receive(WaitingBatches waiting) {
    try {
      while (hasMore && (waiting.isEmpty() || mayReadAhead(waiting))) {
        waiting.charge();
        hasMore = batches.next();
        if (hasMore && batches.hasRoot()) {
          batches.awaitWriteTurn(() -> acknowledge(StageAcknowledgement.HEARTBEAT));
          waiting.add(ofBatch(received, this::conformed));
        }
        received++;
      }
    } catch (RuntimeException e) {
      hasMore = false;
      unreadable = e;
    }
  }

  private boolean mayReadAhead(WaitingBatches waiting) {
    return intake.readsAhead()
        && waiting.hasRoom()
        && batches.hasArrived(WaitingBatches.ENOUGH_BYTES)
        && admission.hasSpare();
  }

  private Batch conformed() {
    Optional<TransactionId> transaction = batches.metadata().map(PutStream::transaction);
    VectorSchemaRoot rows = intake.take();
    return new Batch(
        received, intake.target(), rows, transaction, batches.bytes(), intake.takeWarning());
  }

  /** Writes the first, and perhaps more. */
  private List<WriteResult> write(WaitingBatches waiting) {
    Batch first = waiting.first();
    BatchCollection target = first.target();
    Supplier<List<WriteResult>> write =
        () ->
            first.transaction().isPresent()
                ? List.of(target.commit(first.transaction().get(), first.rows()))
                : target.writeLeading(waiting.beforeTransaction());
    return ofBatch(first.number(), () -> fence.apply(write));
  }

  /** Names a batch in what a step fails with. */
  private static <T> T ofBatch(long number, Supplier<T> step) {
    try {
      return step.get();
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), "batch " + number + ": " + e.getMessage(), e);
    }
  }

  private static TransactionId transaction(byte[] metadata) {
    return Json.readRequest(metadata, TransactionReference.class, "transaction").toId();
  }

  private void acknowledge(Record acknowledgement) {
    ArrowBuf metadata = Metadata.of(acknowledgement, allocator);
    try (PutResult result = PutResult.metadata(metadata)) {
      acknowledgements.onNext(result);
    }
  }
}
