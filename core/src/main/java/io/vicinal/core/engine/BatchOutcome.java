package io.vicinal.core.engine;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import java.util.Optional;

/**
 * What became of a batch in a log entry.
 *
 * @param counts what it did: nothing, if there is a conflict
 * @param conflict why it was refused, if it was
 */
public record BatchOutcome(WriteResult counts, Optional<Conflict> conflict) {
  /**
   * Why a batch was refused when its turn came.
   *
   * @param code {@link ErrorCode#CONDITION_FAILED}, or {@link ErrorCode#TOO_LARGE} of one writer
   *     too many
   * @param message for whoever wrote the batch
   */
  public record Conflict(ErrorCode code, String message) {}

  /** A batch that was applied, now or before. */
  public static BatchOutcome of(WriteResult counts) {
    return new BatchOutcome(counts, Optional.empty());
  }

  /** A batch that had no effect. */
  public static BatchOutcome refused(long sequenceNumber, Conflict conflict) {
    return new BatchOutcome(new WriteResult(sequenceNumber, 0, 0), Optional.of(conflict));
  }

  /**
   * What the batch did.
   *
   * @throws VicinalException that of the conflict, if there is one
   */
  public WriteResult result() {
    if (conflict.isPresent()) {
      throw new VicinalException(conflict.get().code(), conflict.get().message());
    }
    return counts;
  }
}
