package io.vicinal.kafka.batch;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import io.vicinal.client.Retries;
import io.vicinal.client.internal.KnownSchema;
import io.vicinal.kafka.connection.Destination;
import java.util.function.Consumer;

/** Reads stored chunks for a batch of documents, and makes sure that they are in its schema. */
public record ChunkReader(Destination destination, KnownSchema schema) implements StoredChunks {

  /** Says that the batch must be made anew, since a name may now mean another column. */
  public static final class ColumnsChanged extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * {@inheritDoc}
   *
   * @throws VicinalException that never {@linkplain Decoding#blamesMessage blames a message}
   */
  @Override
  public void scan(ScanRequest request, Consumer<VectorRecord> each) {
    try {
      scanAndVerify(request, each);
    } catch (VicinalException e) {
      if (!Decoding.blamesMessage(e)) {
        throw e;
      }
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot read the chunks of collection %s: %s"
              .formatted(destination.name(), e.getMessage()),
          e);
    }
  }

  /** A node reads by the names that it has at that moment, so only a later look can tell. */
  private void scanAndVerify(ScanRequest request, Consumer<VectorRecord> each) {
    try {
      StoredChunks.of(destination.collection()).scan(request, each);
    } catch (VicinalException e) {
      if (!Retries.isRetryable(e)) {
        requireSameColumns();
      }
      throw e;
    }
    requireSameColumns();
  }

  private void requireSameColumns() {
    if (!schema.hasIdOf(KnownSchema.of(destination.reopen()))) {
      throw new ColumnsChanged();
    }
  }
}
