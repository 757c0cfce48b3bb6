package io.vicinal.api;

/**
 * The right to commit as a writer, until somebody {@linkplain Staging#claim claims} it again.
 *
 * @param writer its id, as in {@link TransactionId}
 * @param epoch 1 or more: how often the writer has been claimed
 */
public record WriterClaim(String writer, long epoch) {
  /** Refuses other values, with {@link ErrorCode#INVALID_ARGUMENT}. */
  public WriterClaim {
    TransactionId.checkWriter(writer);
    if (epoch < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "epoch " + epoch + " of writer '" + writer + "'; expected that of its claim, 1 or more");
    }
  }
}
