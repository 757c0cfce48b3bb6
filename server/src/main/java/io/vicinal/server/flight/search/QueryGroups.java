package io.vicinal.server.flight.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Selection;
import io.vicinal.api.VicinalException;
import io.vicinal.server.flight.scan.RecordSize;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Chooses how many queries of a request are answered together, from the size of the neighbors found
 * last and the free memory. A group's neighbors are all on the heap before any is sent. For one
 * thread.
 */
public final class QueryGroups {
  private static final int MOST_ROWS = 1 << 15;
  private static final long MOST_BYTES = 4 * RecordSize.MESSAGE_BYTES;

  /** Neighbours of a group while nothing is known of their fields, which may be large. */
  private static final int FIRST_ROWS = 256;

  private final int rowsOfAQuery;
  private final LongSupplier stepBytes;

  /** What a request can hold at all. */
  private long mostRows = MOST_ROWS;

  /** What is tried next, if their bytes allow it. */
  private long rows;

  /** Of the largest record that was found last. */
  private long recordBytes;

  private boolean measured;

  /**
   * The groups of a request.
   *
   * @param rowBytes what a record is taken to have until some are found
   * @param stepBytes how many bytes the next group may have
   */
  public QueryGroups(int rowsOfAQuery, Projection fields, long rowBytes, LongSupplier stepBytes) {
    this.stepBytes = stepBytes;
    this.rowsOfAQuery = rowsOfAQuery;
    this.rows = fields.equals(Projection.ID_ONLY) ? MOST_ROWS : FIRST_ROWS;
    this.recordBytes = Math.max(1, rowBytes);
  }

  /** The rows that a query counts for. A reranked query takes so long that it is sent by itself. */
  public static int rowsOf(Selection selection) {
    return selection.rerank().isPresent() ? MOST_ROWS : selection.size();
  }

  /** Queries of the next group, one at least. */
  public int next() {
    long bytes = Math.min(MOST_BYTES, stepBytes.getAsLong());
    return (int) Math.max(1, Math.min(rows, bytes / recordBytes) / rowsOfAQuery);
  }

  /** Whether the search of so many queries failed for memory, and fewer are to be tried. */
  public boolean shrinksAfter(VicinalException failure, int queries) {
    if (queries > 1 && failure.code() == ErrorCode.TOO_LARGE) {
      tooLarge(queries);
      return true;
    }
    if (queries > 1 && failure.code() == ErrorCode.OVERLOADED) {
      overloaded(queries);
      return true;
    }
    return false;
  }

  /** Learns that a group of so many queries takes too much: later ones have an eighth at most. */
  void tooLarge(int queries) {
    overloaded(queries);
    mostRows = rows;
  }

  /** Learns that such a group does not fit beside other requests: the next has an eighth. */
  void overloaded(int queries) {
    rows = Math.max(1, (long) queries * rowsOfAQuery / 8);
  }

  /** Learns from the results of a group. */
  public void found(List<SearchResult> results) {
    results.stream()
        .flatMap(result -> result.neighbors().stream())
        .mapToLong(neighbor -> RecordSize.of(neighbor.record()))
        .max()
        .ifPresent(this::grow);
  }

  private void grow(long largest) {
    rows = measured ? Math.min(mostRows, 2 * rows) : mostRows;
    measured = true;
    recordBytes = largest;
  }
}
