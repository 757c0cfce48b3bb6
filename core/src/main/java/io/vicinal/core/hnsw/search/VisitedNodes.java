package io.vicinal.core.hnsw.search;

import io.vicinal.core.vector.IntTable;
import java.util.Arrays;

/**
 * The set of nodes that a search has seen. One thread.
 *
 * <p>A node is in the set if its stamp is the current epoch, so that emptying the set is one
 * addition, but for each 255th time. Stamps of a byte stay in the second level of the cache for
 * indexes four times as large as those of an int.
 */
public final class VisitedNodes {
  private byte[] stamps = {};
  private byte epoch;

  /** Empties the set and makes room for nodes below {@code nodes}. */
  public void clear(int nodes) {
    if (stamps.length < nodes) {
      stamps = new byte[nodes + (nodes >>> 2)];
      epoch = 0;
    }
    if (++epoch == 0) {
      Arrays.fill(stamps, (byte) 0);
      epoch = 1;
    }
  }

  /** Adds a node; false if it was in the set. */
  public boolean add(int node) {
    if (node >= stamps.length) {
      grow(node);
    }
    boolean added = stamps[node] != epoch;
    stamps[node] = epoch;
    return added;
  }

  /**
   * Adds the nodes of a list that ends with a negative number, or after {@code width} elements.
   *
   * @param added receives those that were not in the set; has room for the list
   * @param at where in {@code added} they go
   * @return where they end
   */
  int addAll(int[] list, int from, int width, int[] added, int at) {
    byte[] seen = stamps;
    byte now = epoch;
    int count = at;
    for (int i = from; i < from + width; i++) {
      int node = IntTable.peek(list, i);
      if (node < 0) {
        break;
      }
      if (node >= seen.length) {
        seen = grow(node);
      }
      // Written in any case and kept if new: no branch depends on what was seen, for about half of
      // the neighbours were, and the processor guesses badly. A comparison would be compiled to a
      // branch at times; adding 255 to the bits that differ carries into the next byte if any do.
      added[count] = node;
      count += (((seen[node] ^ now) & 0xff) + 0xff) >>> Byte.SIZE;
      seen[node] = now;
    }
    IntTable.endPeeks();
    return count;
  }

  boolean contains(int node) {
    return node < stamps.length && stamps[node] == epoch;
  }

  /** The graph has grown since the search began. */
  private byte[] grow(int node) {
    stamps = Arrays.copyOf(stamps, node + (node >>> 2) + 1);
    return stamps;
  }
}
