package io.vicinal.api;

/**
 * Marks a part of a stored text that a {@link MatchQuery} matched, in the {@link OffsetUnit} that
 * the query asked for. Those of one text ascend, and neither overlap nor touch.
 *
 * @param start the first offset, from 0
 * @param end the offset after the last
 */
public record Highlight(int start, int end) {
  /** A text has at most so many: the first ones. */
  public static final int MAX_PER_TEXT = 1000;
}
