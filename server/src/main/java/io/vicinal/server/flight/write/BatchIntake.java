package io.vicinal.server.flight.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.admission.OffsetValidator;
import io.vicinal.server.flight.call.ClientBatches;
import io.vicinal.server.flight.call.FlightLimits;
import io.vicinal.server.flight.call.Limits;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.text.TextInput;
import io.vicinal.server.text.TextIntake;
import io.vicinal.server.text.WriteUpgrade;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/** Makes the batches that a collection takes of those that a client sends. For one thread. */
final class BatchIntake {
  /** About what the objects of a change take of the heap. */
  private static final long ROW_BYTES = 512;

  private final ClientBatches batches;
  private final FlightLimits limits;
  private final BatchCollection opened;
  private final TextInput input;
  private final BiFunction<VectorCollection, TextInput, TextIntake> intakes;
  private final CollectionSchema sentSchema;
  private final WriteBatches sent;

  /** The schemas of the collection from which the fields below were made. */
  private @Nullable SchemaHistory followed;

  private Optional<WriteUpgrade> upgrade = Optional.empty();
  private BatchCollection target;
  private TextIntake text;

  /** The intake of a stream that writes in the schema of {@code opened}. */
  BatchIntake(
      BatchCollection opened,
      TextInput input,
      BiFunction<VectorCollection, TextInput, TextIntake> intakes,
      ClientBatches batches,
      FlightLimits limits) {
    this.batches = batches;
    this.limits = limits;
    this.opened = opened;
    this.input = input;
    this.intakes = intakes;
    this.target = opened;
    this.text = intakes.apply(opened.collection(), input);
    this.sentSchema = text.schema();
    this.sent = WriteBatches.of(sentSchema);
  }

  /** The collection in the schema of the batch that was taken last. */
  BatchCollection target() {
    return target;
  }

  /** The warning about the batch that was taken last, if its client can read one. */
  @Nullable String takeWarning() {
    return batches.takesNewKeys() ? text.takeWarning().orElse(null) : null;
  }

  /** How much later vector fields have grown each row of that batch, if its client can read it. */
  @Nullable Long addedRowBytes() {
    long added = vectorBytes(target) - vectorBytes(opened);
    return added > 0 && batches.takesNewKeys() ? added : null;
  }

  private static long vectorBytes(BatchCollection handle) {
    return handle.collection().schema().vectorFields().stream()
        .mapToLong(field -> (long) Float.BYTES * field.dimension())
        .sum();
  }

  /** Whether a batch may be taken while earlier ones are unwritten; text builds on those. */
  boolean readsAhead() {
    return text.isIdle();
  }

  /** The present batch, with the columns of {@link #target}. The caller closes it. */
  VectorSchemaRoot take() {
    return take(change -> {});
  }

  /**
   * As {@link #take()}; {@code rule} sees each change that brings text, and throws to refuse it.
   */
  VectorSchemaRoot take(Consumer<Mutation> rule) {
    Limits.checkRows(batches.root().getRowCount(), limits.maxBatchRows());
    opened.schemas().ifPresent(this::follow);
    VectorSchemaRoot rows =
        sent.conform(batches.root(), batches.dictionaries(), limits.allocator());
    if (upgrade.isEmpty() && (text.isIdle() || hasAllVectors(rows))) {
      return rows;
    }
    List<Mutation> changes;
    try (rows) {
      OffsetValidator.check(rows);
      // As objects, and a text in UTF-16.
      RequestMeter.current().take(2 * batches.bytes() + ROW_BYTES * rows.getRowCount());
      changes = sent.decode(rows);
      if (upgrade.isPresent()) {
        // So that errors have the names that the writer knows.
        changes.forEach(change -> change.check(sentSchema));
        RequestMeter.current().take(2 * batches.bytes() + ROW_BYTES * rows.getRowCount());
        changes = upgrade.get().apply(rows, changes, limits.allocator());
      }
    }
    changes.forEach(rule);
    return WriteBatches.of(target.collection().schema())
        .encodeCompact(
            text.complete(changes, DocumentBatch.MAX_DOCUMENT_BYTES), limits.allocator());
  }

  private boolean hasAllVectors(VectorSchemaRoot rows) {
    return !WriteBatches.isConditional(rows)
        && text.isIdleWith(field -> rows.getVector(field).getNullCount() == 0);
  }

  @SuppressWarnings("ReferenceEquality") // An equal copy only costs a new intake.
  private void follow(SchemaHistory schemas) {
    if (schemas != followed) {
      upgrade = WriteUpgrade.of(schemas, opened.collection().schemaId(), input);
      target = upgrade.map(each -> opened.atSchema(each.schemaId())).orElse(opened);
      text = intakes.apply(target.collection(), upgrade.map(WriteUpgrade::input).orElse(input));
      followed = schemas;
    }
  }
}
