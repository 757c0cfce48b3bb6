package io.vicinal.kafka.offsets;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import java.util.Map;

/**
 * Encodes a partition's stored offset as the number of its writer. That number can only grow, so
 * moving the offset by hand begins a new generation, in the same atomic commit.
 *
 * <pre>
 *   0 | generation, 13 bits | offset, 50 bits; all ones after a reset
 * </pre>
 *
 * <p>Releases before 0.3.0 store the bare offset, which is generation 0.
 */
public record Position(long generation, long offset) {
  private static final int OFFSET_BITS = 50;
  private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;
  private static final long RESET = OFFSET_MASK;
  private static final long MAX_GENERATION = Long.MAX_VALUE >>> OFFSET_BITS;

  /** Refuses a position that a writer's number cannot hold. */
  public Position {
    if (generation > MAX_GENERATION || offset > OFFSET_MASK) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          ("Cannot store offset %d after %d moves: expected an offset below 2^%d and at most %d"
                  + " moves. A new group with a start position counts its moves from 0")
              .formatted(offset, generation, OFFSET_BITS, MAX_GENERATION));
    }
  }

  static Position of(long number) {
    return new Position(number >>> OFFSET_BITS, number & OFFSET_MASK);
  }

  long number() {
    return (generation << OFFSET_BITS) | offset;
  }

  /** Readers go by the number, because earlier releases in the same group commit no property. */
  TransactionId transactionOf(String writer) {
    return new TransactionId(
        writer, number(), Map.of("offset", isReset() ? "reset" : Long.toString(offset)));
  }

  boolean isReset() {
    return offset == RESET;
  }

  /** False before the first commit, and after a reset. */
  boolean hasOffset() {
    return number() != 0 && !isReset();
  }

  /** Returns the offset, or zero after a reset. */
  public long offsetOrZero() {
    return isReset() ? 0 : offset;
  }

  Position advancedTo(long next) {
    return new Position(generation, next);
  }

  Position movedTo(long any) {
    return new Position(generation + 1, any);
  }

  Position reset() {
    return movedTo(RESET);
  }
}
