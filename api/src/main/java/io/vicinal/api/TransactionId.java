package io.vicinal.api;

/**
 * Which transaction of which writer some changes are; see {@link VectorCollection#commit}.
 *
 * @param writer 1..{@value #MAX_WRITER_LENGTH} printable ASCII characters without spaces; the same
 *     after the writer's restarts, since a collection forgets none
 * @param number 1 or more, and larger than that of the writer's transaction before; with gaps or
 *     without, so that it may be an offset in a source
 */
public record TransactionId(String writer, long number) {
  /** The characters of the longest id of a writer. */
  public static final int MAX_WRITER_LENGTH = 128;

  /** The most writers of a collection. It decides what entries of a log do: part of the format. */
  public static final int MAX_WRITERS = 4096;

  /** Refuses values outside the ranges above, with {@link ErrorCode#INVALID_ARGUMENT}. */
  public TransactionId {
    checkWriter(writer);
    if (number < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "transaction " + number + " of writer '" + writer + "'; expected a number of 1 or more");
    }
  }

  /**
   * Refuses what is no id of a writer.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static void checkWriter(String writer) {
    Names.checkWriter(writer);
  }
}
