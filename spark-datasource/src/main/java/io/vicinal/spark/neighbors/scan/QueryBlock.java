package io.vicinal.spark.neighbors.scan;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;

/**
 * As many queries as fit into the memory of a task, numbered from 0, by the targets that they are
 * compared with. It is filled, sealed, and then read. For one thread.
 */
final class QueryBlock {
  private static final float[] NO_VECTOR = {};
  private static final int[] NO_LISTS = {};

  private static final int QUERY_OVERHEAD = 80;
  private static final int KEY_OVERHEAD = 160;

  /** An int in an array that is two thirds full. */
  private static final int PROBE_BYTES = 6;

  private static final int MOST_NEIGHBORS = 1 << 28;

  private final int k;
  private final RowPool rows;
  private final List<float[]> added = new ArrayList<>();
  private final List<int[]> probed = new ArrayList<>();
  private final IntList ownLists = new IntList();
  private final Map<UnsafeRow, IntList> byKey = new HashMap<>();
  private final List<IntList> byList = new ArrayList<>();
  private float[][] vectors = {};
  private int[] rowNumbers = {};
  private int unlisted;
  private long bytes;

  QueryBlock(int columns, int k) {
    this.k = k;
    this.rows = new RowPool(columns);
  }

  /** Copies a query that matches nothing. */
  void add(UnsafeRow row) {
    add(row, NO_VECTOR, NO_LISTS, 0);
  }

  /** Copies a query for all targets of a key, which stays the caller's. */
  void add(UnsafeRow row, float[] vector, UnsafeRow key) {
    if (!byKey.containsKey(key)) {
      bytes += KEY_OVERHEAD + key.getSizeInBytes();
    }
    byKey.computeIfAbsent(key.copy(), first -> new IntList()).add(unlisted);
    add(row, vector, NO_LISTS, 0);
  }

  /** Copies a query for the targets of some lists. */
  void add(UnsafeRow row, float[] vector, int[] lists, int ownList) {
    rows.add(row);
    ownLists.add(ownList);
    added.add(vector);
    probed.add(lists);
    unlisted += lists.length == 0 ? 1 : 0;
    bytes += QUERY_OVERHEAD + (long) Float.BYTES * vector.length;
    bytes += (long) PROBE_BYTES * lists.length + (long) Long.BYTES * k;
  }

  /**
   * Numbers the queries: first those without lists, in their order, and then the others by their
   * first list. The vectors that a list meets then lie together, which saves cache misses.
   */
  void seal() {
    long[] order = new long[size()];
    for (int i = 0; i < order.length; i++) {
      int[] lists = probed.get(i);
      order[i] = (lists.length == 0 ? 0 : lists[0] + 1L) << Integer.SIZE | i;
    }
    Arrays.sort(order);
    vectors = new float[order.length][];
    rowNumbers = new int[order.length];
    for (int query = 0; query < order.length; query++) {
      int row = (int) order[query];
      rowNumbers[query] = row;
      vectors[query] = added.set(row, NO_VECTOR).clone();
      post(query, probed.set(row, NO_LISTS));
    }
  }

  private void post(int query, int[] lists) {
    for (int list : lists) {
      while (byList.size() <= list) {
        byList.add(new IntList());
      }
      byList.get(list).add(query);
    }
  }

  /** The queries for the targets of a key in a list, in ascending order; null for none. */
  @Nullable IntList queriesOf(UnsafeRow key, int list) {
    // The queries of one key either all probe lists, or none does.
    return list < byList.size() && byList.get(list).size() > 0 ? byList.get(list) : byKey.get(key);
  }

  /** Whether any query is to be compared with targets. */
  boolean needsTargets() {
    return !byKey.isEmpty() || !byList.isEmpty();
  }

  boolean probes(int query) {
    return query >= unlisted;
  }

  /** Valid until the next call. */
  UnsafeRow row(int query) {
    return rows.row(rowNumbers[query]);
  }

  /** The best of all lists of a query that {@link #probes}. */
  int ownList(int query) {
    return ownLists.at(rowNumbers[query]);
  }

  float[] vector(int query) {
    return vectors[query];
  }

  /** Of the queries that have one. */
  List<float[]> vectors() {
    return Arrays.stream(vectors).filter(vector -> vector.length > 0).toList();
  }

  int size() {
    return rows.size();
  }

  /** Whether the array of {@link NearestTargets} would get too long with more queries. */
  boolean isFull() {
    return size() >= MOST_NEIGHBORS / k;
  }

  /** The memory that it takes, with the distances of its neighbours but without their rows. */
  long bytes() {
    return bytes + rows.bytes();
  }
}
