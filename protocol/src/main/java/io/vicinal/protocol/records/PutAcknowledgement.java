package io.vicinal.protocol.records;

import io.vicinal.api.WriteResult;
import io.vicinal.protocol.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a DoPut result: one for each batch, in the order of the batches.
 *
 * @param batch number of the batch in its stream, from 0
 * @param sequence the position of the write in the order of all writes
 * @param upserted number of records inserted or replaced
 * @param deleted number of records removed
 * @param replayed true of a transaction that was committed before; absent otherwise, as clients
 *     without transactions refuse keys that they do not know
 * @param warning says that texts of the batch got no vector; absent otherwise
 */
public record PutAcknowledgement(
    long batch,
    long sequence,
    long upserted,
    long deleted,
    @Nullable Boolean replayed,
    @Nullable String warning) {
  /** The acknowledgement of a batch. */
  public static PutAcknowledgement of(long batch, WriteResult result) {
    return of(batch, result, null);
  }

  /** The same with a warning, which clients before version 3 of the protocol would refuse. */
  public static PutAcknowledgement of(long batch, WriteResult result, @Nullable String warning) {
    return new PutAcknowledgement(
        batch,
        result.sequenceNumber(),
        result.upserted(),
        result.deleted(),
        result.replayed() ? true : null,
        warning);
  }

  /** The metadata of a result. */
  public static PutAcknowledgement parse(byte[] json) {
    return Json.readResponse(json, PutAcknowledgement.class);
  }

  /** What the write did. */
  public WriteResult result() {
    return new WriteResult(sequence, upserted, deleted, replayed != null && replayed);
  }
}
