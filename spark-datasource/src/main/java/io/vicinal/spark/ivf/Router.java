package io.vicinal.spark.ivf;

import io.vicinal.spark.neighbors.scan.SideReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/** The rows of one side, each with its lists, which are found a batch at a time. For one thread. */
final class Router implements Iterator<Router.Routed> {
  private static final long BATCH_BYTES = 1 << 20;
  private static final int ROW_OVERHEAD = 200;

  private final Iterator<InternalRow> rows;
  private final SideReader reader;
  private final InvertedLists lists;
  private final Function<List<KeyedRow>, int[][]> search;
  private final List<KeyedRow> batch = new ArrayList<>();
  private int[][] found = {};
  private int taken;

  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record Routed(KeyedRow keyed, int[] lists) {}

  Router(
      Iterator<InternalRow> rows,
      SideReader reader,
      InvertedLists lists,
      Function<List<KeyedRow>, int[][]> search) {
    this.rows = rows;
    this.reader = reader;
    this.lists = lists;
    this.search = search;
  }

  @Override
  public boolean hasNext() {
    return taken < batch.size() || rows.hasNext();
  }

  @Override
  public Routed next() {
    if (taken == batch.size()) {
      readBatch();
    }
    return new Routed(batch.get(taken), found[taken++]);
  }

  private void readBatch() {
    batch.clear();
    long bytes = 0;
    do {
      UnsafeRow row = reader.binary(rows.next()).copy();
      UnsafeRow key = reader.key(row).copy();
      float[] read = lists.isClustered(key) ? reader.vector(row, lists.dimension()) : null;
      float[] vector = read == null ? KeyedRow.NO_VECTOR : read;
      batch.add(new KeyedRow(row, key, vector));
      bytes += row.getSizeInBytes() + (long) Float.BYTES * vector.length + ROW_OVERHEAD;
    } while (bytes < BATCH_BYTES && rows.hasNext());
    found = search.apply(batch);
    taken = 0;
  }
}
