package io.vicinal.client;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.PutAcknowledgement;
import io.vicinal.protocol.transaction.StageAcknowledgement;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * A long-lived stream of writes to one collection. Batches are applied in the order in which they
 * are appended, each one atomically for each shard, and acknowledged in that order once they are
 * durable.
 *
 * <p>The first error ends the writer: the batch at fault and all batches after it fail with it,
 * those before it were applied. Nothing is tried again, for only the caller knows what must stay in
 * order; open another writer and append again what was not acknowledged. Doing so is safe for keys
 * with one writer (see {@link RetryPolicy}). A node that acknowledges nothing for the request
 * timeout, while it has something to acknowledge, ends the writer with {@link
 * ErrorCode#UNKNOWN_OUTCOME}.
 *
 * <p>The order also holds across a failover, if the next writer has the same name, or if both are
 * unnamed writers of one {@link RemoteDatabase}.
 *
 * <p>Thread safe; batches of several threads come in some order.
 */
public final class BatchWriter implements AutoCloseable {
  private static final byte[] HEARTBEAT = Json.write(StageAcknowledgement.HEARTBEAT);

  private final Connection connection;
  private final WriteBatches layout;
  private final Schema schema;
  private final FlightDescriptor target;
  private final Optional<WriteAttempt> attempt;
  private final PutCall<WriteResult> call;

  private BatchWriter(
      Connection connection,
      FlightDescriptor target,
      WriteBatches layout,
      Schema schema,
      Optional<WriteAttempt> attempt,
      PutCall<WriteResult> call) {
    this.connection = connection;
    this.layout = layout;
    this.schema = schema;
    this.target = target;
    this.attempt = attempt;
    this.call = call;
  }

  /** A stream of batches of one of the schemas of a layout. */
  static BatchWriter open(
      Connection connection,
      FlightDescriptor target,
      WriteBatches layout,
      Schema schema,
      Optional<WriteAttempt> attempt) {
    PutCall<WriteResult> call =
        PutCall.start(connection, target, schema, attempt, BatchWriter::answer);
    return new BatchWriter(connection, target, layout, schema, attempt, call);
  }

  /**
   * Closes this writer, and continues it with other columns. A named writer keeps its epoch, which
   * saves a round trip.
   *
   * @param columns one of {@link WriteBatches#schemas}
   * @throws VicinalException what ended this writer
   */
  public BatchWriter continueWith(Schema columns) {
    close();
    // Closing is silent about a failure that was thrown before.
    flush();
    return open(connection, target, layout, columns, attempt);
  }

  /** The columns that batches have: those of {@link io.vicinal.arrow.ArrowSchemas#writes}. */
  public Schema schema() {
    return schema;
  }

  /**
   * Sends a batch. Waits while as many batches as the connection's options allow are without
   * acknowledgement.
   *
   * @param batch exactly the columns of {@link #schema}. It stays the caller's, who may close or
   *     clear it at once, but must not write to its memory before the future is done
   * @return what the batch did, once it is durable; it fails with the {@link VicinalException} that
   *     ended the writer. It is completed on a thread of the network: what depends on it must not
   *     block
   * @throws VicinalException what ended the writer before; {@link ErrorCode#INVALID_RECORD} if the
   *     columns are others
   */
  public CompletableFuture<WriteResult> append(VectorSchemaRoot batch) {
    List<String> found = names(batch.getSchema());
    if (!found.equals(names(schema()))) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "a batch with the columns " + found + "; expected " + names(schema()));
    }
    return call.send(batch, Optional.empty());
  }

  /**
   * As {@link #append(VectorSchemaRoot)}, for changes that fit the collection's schema and are not
   * patches, merges, replacements, conditional or deletes with a version: those go through {@link
   * RemoteCollection#write}.
   */
  public CompletableFuture<WriteResult> append(List<Mutation> mutations) {
    try (VectorSchemaRoot batch = layout.encode(mutations, connection.allocator())) {
      return append(batch);
    }
  }

  /**
   * Sends the changes whose {@link WriteBatches#compactSchema} the stream has, perhaps as a
   * transaction.
   */
  CompletableFuture<WriteResult> send(
      List<Mutation> mutations, Optional<TransactionId> transaction) {
    try (VectorSchemaRoot batch = layout.encodeCompact(mutations, connection.allocator())) {
      List<FieldVector> sent = names(schema).stream().map(batch::getVector).toList();
      return call.send(new VectorSchemaRoot(schema, sent, batch.getRowCount()), transaction);
    }
  }

  /**
   * Waits for a batch of this writer, as {@link #flush} does for all of them.
   *
   * @param batch what {@link #append} returned
   * @throws VicinalException what ended the writer, or an interrupt that ended the wait
   */
  public WriteResult await(CompletableFuture<WriteResult> batch) {
    return call.await(batch);
  }

  /** The number of batches without acknowledgement. */
  public int inFlight() {
    return call.inFlight();
  }

  /**
   * Waits until every batch is acknowledged.
   *
   * @throws VicinalException what ended the writer, or an interrupt that ended the wait
   */
  public void flush() {
    call.awaitAll();
  }

  /**
   * Ends the stream after every batch is acknowledged, and frees it in any case; idempotent. An
   * interrupt ends the wait and the stream; the outcome of batches without acknowledgement is
   * unknown.
   *
   * @throws VicinalException what ended the writer, unless it was thrown before
   */
  @Override
  public void close() {
    call.close();
  }

  /** Ends the stream at once; the outcome of batches without acknowledgement is unknown. */
  public void abort() {
    call.abort();
  }

  private static Optional<WriteResult> answer(byte[] json) {
    if (Arrays.equals(json, HEARTBEAT)) {
      return Optional.empty();
    }
    PutAcknowledgement acknowledgement = PutAcknowledgement.parse(json);
    NodeWarnings.log(acknowledgement.warning());
    return Optional.of(acknowledgement.result());
  }

  private static List<String> names(Schema schema) {
    return schema.getFields().stream().map(Field::getName).toList();
  }
}
