package io.vicinal.core.sparse;

import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Lists of postings in flat arrays: of each index its blocks, of each block its postings.
 * Immutable.
 *
 * @param indices that a row has, ascending
 * @param firstBlocks of each list the place of its first block, and at last the number of blocks
 * @param blocks the numbers of the blocks of rows, ascending in each list
 * @param firstPostings of each block the place of its first posting, and at last the number of
 *     postings
 * @param least the least value of each block
 * @param greatest the greatest value of each block
 * @param offsets of each posting, the place of its row in the block
 * @param values of each posting
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared; nobody else has the arrays.
record PostingArrays(
    int[] indices,
    int[] firstBlocks,
    int[] blocks,
    int[] firstPostings,
    float[] least,
    float[] greatest,
    byte[] offsets,
    float[] values)
    implements PostingLists {

  /**
   * The arrays of lists that lie one after the other.
   *
   * @param ends where each list begins, and at last where the last one ends
   * @param rows ascending in each list
   */
  static PostingArrays of(int[] indices, int[] ends, int[] rows, float[] values) {
    int[] firstBlocks = new int[indices.length + 1];
    int[] blocks = new int[countBlocks(ends, rows)];
    int[] firstPostings = new int[blocks.length + 1];
    byte[] offsets = new byte[rows.length];
    int count = 0;
    for (int list = 0; list < indices.length; list++) {
      firstBlocks[list] = count;
      for (int i = ends[list]; i < ends[list + 1]; i++) {
        offsets[i] = (byte) rows[i];
        if (beginsBlock(rows, i, ends[list])) {
          blocks[count] = rows[i] >>> BlockScores.SHIFT;
          firstPostings[count++] = i;
        }
      }
    }
    firstBlocks[indices.length] = count;
    firstPostings[count] = rows.length;
    float[] least = new float[count];
    float[] greatest = new float[count];
    for (int b = 0; b < count; b++) {
      least[b] = Float.POSITIVE_INFINITY;
      greatest[b] = Float.NEGATIVE_INFINITY;
      for (int i = firstPostings[b]; i < firstPostings[b + 1]; i++) {
        least[b] = Math.min(least[b], values[i]);
        greatest[b] = Math.max(greatest[b], values[i]);
      }
    }
    return new PostingArrays(
        indices, firstBlocks, blocks, firstPostings, least, greatest, offsets, values);
  }

  /**
   * The lists of some vectors. Building allocates no more than {@link SealedPostings#bytesToBuild}:
   * indices are sorted, since a map would take several times what the lists do.
   *
   * @throws ArithmeticException if there are more than 2³¹ − 1 components
   */
  static PostingArrays of(SparseEntries entries) {
    int[] count = {0};
    entries.forEach((row, index, value) -> count[0] = Math.incrementExact(count[0]));
    int[] sorted = new int[count[0]];
    entries.forEach((row, index, value) -> sorted[--count[0]] = index);
    Arrays.sort(sorted);
    int lists = 0;
    for (int i = 0; i < sorted.length; i++) {
      lists += beginsList(sorted, i) ? 1 : 0;
    }
    int[] indices = new int[lists];
    // The end of each list starts at its beginning, and moves with each posting that it gets.
    int[] ends = new int[lists + 1];
    for (int i = 0, list = 0; i < sorted.length; i++) {
      if (beginsList(sorted, i)) {
        indices[list++] = sorted[i];
        ends[list] = i;
      }
    }
    int[] postingRows = sorted;
    float[] values = new float[postingRows.length];
    entries.forEach((row, index, value) -> {
      int place = ends[Arrays.binarySearch(indices, index) + 1]++;
      postingRows[place] = row;
      values[place] = value;
    });
    return of(indices, ends, postingRows, values);
  }

  private static boolean beginsList(int[] sorted, int place) {
    return place == 0 || sorted[place] != sorted[place - 1];
  }

  private static int countBlocks(int[] ends, int[] rows) {
    int count = 0;
    for (int list = 0; list + 1 < ends.length; list++) {
      for (int i = ends[list]; i < ends[list + 1]; i++) {
        count += beginsBlock(rows, i, ends[list]) ? 1 : 0;
      }
    }
    return count;
  }

  private static boolean beginsBlock(int[] rows, int place, int listStart) {
    return place == listStart
        || rows[place] >>> BlockScores.SHIFT != rows[place - 1] >>> BlockScores.SHIFT;
  }

  /**
   * The first index of which these are other lists than those, or which only one of them has; empty
   * when they are the same.
   */
  OptionalInt firstDifference(PostingArrays other) {
    int lists = Math.min(indices.length, other.indices.length);
    for (int list = 0; list < lists; list++) {
      if (indices[list] != other.indices[list] || !hasSameList(other, list)) {
        return OptionalInt.of(Math.min(indices[list], other.indices[list]));
      }
    }
    if (indices.length != other.indices.length) {
      return OptionalInt.of(indices.length > lists ? indices[lists] : other.indices[lists]);
    }
    return OptionalInt.empty();
  }

  /** Of a list before which all lists are the same, so that both begin at the same place. */
  private boolean hasSameList(PostingArrays other, int list) {
    int block = firstBlocks[list];
    int blockEnd = firstBlocks[list + 1];
    int posting = firstPostings[block];
    int end = firstPostings[blockEnd];
    return other.firstBlocks[list + 1] == blockEnd
        && other.firstPostings[blockEnd] == end
        && Arrays.equals(blocks, block, blockEnd, other.blocks, block, blockEnd)
        && Arrays.equals(firstPostings, block, blockEnd, other.firstPostings, block, blockEnd)
        && Arrays.equals(offsets, posting, end, other.offsets, posting, end)
        && Arrays.equals(values, posting, end, other.values, posting, end);
  }

  @Override
  public Optional<Blocks> blocks(int index, double weight) {
    int list = Arrays.binarySearch(indices, index);
    if (list < 0) {
      return Optional.empty();
    }
    int from = firstBlocks[list];
    int to = firstBlocks[list + 1];
    float[] extremes = weight < 0 ? least : greatest;
    return Optional.of(
        new Blocks(
            weight,
            Arrays.copyOfRange(blocks, from, to),
            Arrays.copyOfRange(firstPostings, from, to + 1),
            IntStream.range(from, to)
                .map(block -> Float.floatToRawIntBits(extremes[block]))
                .toArray()));
  }

  @Override
  public void read(int from, int to, byte[] rows, int[] bits) {
    for (int i = from; i < to; i++) {
      rows[i - from] = offsets[i];
      bits[i - from] = Float.floatToRawIntBits(values[i]);
    }
  }
}
