package io.vicinal.server.flight.write;

import io.vicinal.api.Mutation;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.admission.OffsetValidator;
import io.vicinal.server.flight.call.ClientBatches;
import io.vicinal.server.flight.call.FlightLimits;
import io.vicinal.server.flight.call.Limits;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.text.TextIntake;
import java.util.List;
import java.util.function.Consumer;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Makes the batches that a collection takes of those that a client sends. For one thread. */
final class BatchIntake {
  /** About what the objects of a change take of the heap. */
  private static final long ROW_BYTES = 512;

  private final ClientBatches batches;
  private final FlightLimits limits;
  private final TextIntake text;
  private final WriteBatches sent;
  private final WriteBatches stored;

  /** The intake of a stream, whose changes are those that {@code text} takes. */
  BatchIntake(BatchCollection target, TextIntake text, ClientBatches batches, FlightLimits limits) {
    this.batches = batches;
    this.limits = limits;
    this.text = text;
    this.stored = WriteBatches.of(target.collection().schema());
    this.sent = text.isIdle() ? stored : WriteBatches.of(text.schema());
  }

  /** Whether a batch may be taken while earlier ones are unwritten; text builds on those. */
  boolean readsAhead() {
    return text.isIdle();
  }

  /** The present batch, with the collection's columns. The caller closes it. */
  VectorSchemaRoot take() {
    return take(change -> {});
  }

  /**
   * As {@link #take()}; {@code rule} sees each change that brings text, and throws to refuse it.
   */
  VectorSchemaRoot take(Consumer<Mutation> rule) {
    Limits.checkRows(batches.root().getRowCount(), limits.maxBatchRows());
    VectorSchemaRoot rows =
        sent.conform(batches.root(), batches.dictionaries(), limits.allocator());
    if (text.isIdle()) {
      return rows;
    }
    List<Mutation> changes;
    try (rows) {
      OffsetValidator.check(rows);
      // As objects, and a text in UTF-16.
      RequestMeter.current().take(2 * batches.bytes() + ROW_BYTES * rows.getRowCount());
      changes = sent.decode(rows);
    }
    changes.forEach(rule);
    return stored.encodeCompact(
        text.complete(changes, DocumentBatch.MAX_DOCUMENT_BYTES), limits.allocator());
  }
}
