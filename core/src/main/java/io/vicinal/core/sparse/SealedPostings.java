package io.vicinal.core.sparse;

import io.vicinal.api.SparseVector;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.sparse.PostingLists.Blocks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * An index of rows that never change. Immutable.
 *
 * <p>Implementation note: rows are in blocks of {@value BlockScores#ROWS}, and of each list the
 * least and the greatest value in each block is known (block-max indexes, Ding and Suel, SIGIR
 * 2011; blocks of row numbers, which all lists share, visited by falling bounds, Mallia, Suel and
 * Tonellotto, SIGIR 2024). A search
 *
 * <ol>
 *   <li>adds up for each block the most that each component of the query can contribute, 0 at
 *       least, since a row may lack it,
 *   <li>scores the rows of the blocks, that with the largest sum first, and
 *   <li>stops at the first block whose sum is farther than the k-th row found.
 * </ol>
 *
 * Values may be negative: what a component contributes at most is its product with the least value
 * or with the greatest. The bound of a block is not below the score of any of its rows, rounding
 * included: both are sums in the same order, of which each term of the one is at least that of the
 * other, and rounding to nearest keeps the order of what is rounded.
 */
public final class SealedPostings implements SparseIndex {
  private final int rows;
  private final PostingLists postings;

  SealedPostings(int rows, PostingLists postings) {
    this.rows = rows;
    this.postings = postings;
  }

  /**
   * The most heap that building an index whose file has so many bytes takes, itself included: four
   * bytes more for each posting, which has five, and for each list, which has eight.
   */
  public static long bytesToBuild(long fileBytes) {
    return 2 * fileBytes;
  }

  @Override
  public SparseResult nearest(SparseVector query, int k, IntPredicate accept, RowOrder ties) {
    List<Blocks> lists = new ArrayList<>();
    for (int i = 0; i < query.size(); i++) {
      postings.blocks(query.index(i), query.value(i)).ifPresent(lists::add);
    }
    NearestRows nearest = new NearestRows(k, ties, Float.POSITIVE_INFINITY);
    BlockScores scores = new BlockScores();
    byte[] offsets = new byte[BlockScores.ROWS];
    int[] values = new int[BlockScores.ROWS];
    for (long candidate : blocks(lists)) {
      // What stands first has the least distance, the negated bound.
      if (nearest.isTooFar(NearestRows.distance(candidate))) {
        break;
      }
      int block = NearestRows.row(candidate);
      for (Blocks list : lists) {
        int place = Arrays.binarySearch(list.numbers(), block);
        if (place >= 0) {
          int from = list.firstPostings()[place];
          int to = list.firstPostings()[place + 1];
          postings.read(from, to, offsets, values);
          scores.addAll(offsets, values, to - from, list.weight());
        }
      }
      scores.handOver(block, accept, nearest);
    }
    return nearest.result();
  }

  /** The blocks that have a row with an index of the query, each with its bound, best first. */
  private long[] blocks(List<Blocks> lists) {
    double[] bounds = new double[(rows + BlockScores.ROWS - 1) >>> BlockScores.SHIFT];
    Arrays.fill(bounds, -1);
    int count = 0;
    for (Blocks list : lists) {
      for (int place = 0; place < list.numbers().length; place++) {
        int block = list.numbers()[place];
        count += bounds[block] < 0 ? 1 : 0;
        bounds[block] = Math.max(0, bounds[block]) + list.greatestProduct(place);
      }
    }
    long[] found = new long[count];
    for (int block = 0, next = 0; block < bounds.length; block++) {
      if (bounds[block] >= 0) {
        found[next++] = NearestRows.entry(block, bounds[block]);
      }
    }
    Arrays.sort(found);
    return found;
  }
}
