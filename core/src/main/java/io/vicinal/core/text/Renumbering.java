package io.vicinal.core.text;

import io.vicinal.core.index.IndexPart;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Numbers the live rows of an index that is merged, from some number on. Immutable. */
final class Renumbering implements IntUnaryOperator {
  private final int firstRow;
  private final long[] live;

  /**
   * For each word of {@link #live} and the one after the last, the number of its first live row.
   */
  private final int[] firsts;

  private Renumbering(IndexPart<TextIndex> part, int first) {
    firstRow = part.index().firstRow();
    int rows = part.index().endRow() - firstRow;
    live = new long[(rows + Long.SIZE - 1) / Long.SIZE];
    for (int i = 0; i < rows; i++) {
      live[i / Long.SIZE] |= part.isLive().test(firstRow + i) ? 1L << i : 0;
    }
    firsts = new int[live.length + 1];
    firsts[0] = first;
    for (int word = 0; word < live.length; word++) {
      firsts[word + 1] = firsts[word] + Long.bitCount(live[word]);
    }
  }

  /** The live rows of some parts in their order, numbered from a row on. */
  static TextWriter.Content merge(List<IndexPart<TextIndex>> parts, int firstRow) {
    List<TermSource> sources = new ArrayList<>();
    IntStream.Builder lengths = IntStream.builder();
    int next = firstRow;
    for (IndexPart<TextIndex> part : parts) {
      TextIndex index = part.index();
      Renumbering numbers = new Renumbering(part, next);
      sources.add(index.source(numbers));
      IntStream.range(index.firstRow(), index.endRow())
          .filter(row -> numbers.applyAsInt(row) >= 0)
          .map(index::length)
          .forEach(lengths);
      next = numbers.firsts[numbers.live.length];
    }
    return new TextWriter.Content(firstRow, lengths.build().toArray(), sources);
  }

  /** −1 for a deleted row. */
  @Override
  public int applyAsInt(int row) {
    int i = row - firstRow;
    long word = live[i / Long.SIZE];
    return (word & 1L << i) == 0
        ? -1
        : firsts[i / Long.SIZE] + Long.bitCount(word & ((1L << i) - 1));
  }
}
