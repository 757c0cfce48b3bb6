package io.vicinal.core.hnsw.search;

import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.MarkedRows;

/**
 * Keeps, for a filter that recurs, the matches within two hops of each of its matches. With them a
 * filtered search reads one list for each node, as if the matches had a graph of their own.
 *
 * <p>A list is added when a walk first comes to its node, while there is room. Thread safe; a
 * reader takes no lock.
 */
final class TwoHopLists {
  /** The position of a list that is not kept. */
  static final int ABSENT = 0;

  /** The room for lists, in ints: a large segment gets some where all would not be cached. */
  private static final int MOST_ROOM = 1 << 21;

  private final long[] matches;

  /** How many matches precede each word of {@link #matches}. */
  private final int[] preceding;

  /** The position of each match's list. */
  private final int[] positions;

  /** Each list is its length and then its nodes. */
  private final int[] lists;

  private int used = ABSENT + 1;
  private volatile boolean isFull;

  /**
   * Makes room for the lists of the matches among some nodes.
   *
   * @param length of the average list
   */
  TwoHopLists(MarkedRows matched, int nodes, int length) {
    this.matches = new long[words(nodes)];
    matched.stream().forEach(node -> matches[node >>> 6] |= 1L << node);
    this.preceding = new int[matches.length];
    int count = 0;
    for (int word = 0; word < matches.length; word++) {
      preceding[word] = count;
      count += Long.bitCount(matches[word]);
    }
    this.positions = new int[count];
    this.lists = new int[room(count, length)];
  }

  /** The heap that it takes. */
  static long bytes(int matches, int nodes, int length) {
    return (long) words(nodes) * (Long.BYTES + Integer.BYTES)
        + ((long) matches + room(matches, length)) * Integer.BYTES;
  }

  private static int words(int nodes) {
    return nodes / Long.SIZE + 1;
  }

  private static int room(int matches, int length) {
    return (int) Math.min(MOST_ROOM, matches * (length + 1L));
  }

  /** The array that holds the lists. */
  int[] lists() {
    return lists;
  }

  /** Where the list of a node is, or {@link #ABSENT}. */
  int position(int node) {
    return isMatch(node) ? IntTable.load(positions, rank(node)) : ABSENT;
  }

  /** Whether {@link #add} is likely to keep the list of a node. */
  boolean takes(int node) {
    return !isFull && isMatch(node);
  }

  /** Keeps the list of a match if there is room; returns its {@link #position}. */
  synchronized int add(int node, int[] list, int length) {
    if (position(node) == ABSENT) {
      if (length >= lists.length - used) {
        isFull = true;
        return ABSENT;
      }
      lists[used] = length;
      System.arraycopy(list, 0, lists, used + 1, length);
      IntTable.store(positions, rank(node), used);
      used += 1 + length;
    }
    return position(node);
  }

  private boolean isMatch(int node) {
    return (matches[node >>> 6] & (1L << node)) != 0;
  }

  private int rank(int node) {
    return preceding[node >>> 6] + Long.bitCount(matches[node >>> 6] & ((1L << node) - 1));
  }
}
