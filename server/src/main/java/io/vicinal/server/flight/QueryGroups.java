package io.vicinal.server.flight;

import io.vicinal.api.Projection;
import io.vicinal.api.SearchResult;
import java.util.List;

/**
 * How many queries of a stream are answered together: their neighbours are all on the heap before
 * any is sent. It goes by the size of those that were found last. For one thread.
 */
final class QueryGroups {
  private static final int MOST_ROWS = 1 << 15;
  private static final long MOST_BYTES = 4 * RecordSize.MESSAGE_BYTES;

  /** Neighbours of a group while nothing is known of their fields, which may be large. */
  private static final int FIRST_ROWS = 256;

  private final int rowsOfAQuery;
  private final long mostBytes;
  private long mostRows = MOST_ROWS;
  private long rows;

  /** The groups of a request that may hold so many bytes; they take a small part of these. */
  QueryGroups(int rowsOfAQuery, Projection fields, long requestBytes) {
    this.mostBytes = Math.min(MOST_BYTES, requestBytes / 16);
    this.rowsOfAQuery = rowsOfAQuery;
    this.rows = fields.equals(Projection.ID_ONLY) ? MOST_ROWS : FIRST_ROWS;
  }

  /** Queries of the next group, one at least. */
  int next() {
    return (int) Math.max(1, rows / rowsOfAQuery);
  }

  /** Learns that a group of so many queries takes too much: later ones have an eighth at most. */
  void tooLarge(int queries) {
    mostRows = (long) queries * rowsOfAQuery / 8;
    rows = Math.min(rows, mostRows);
  }

  /** Learns from the results of a group. */
  void found(List<SearchResult> results) {
    results.stream()
        .flatMap(result -> result.neighbors().stream())
        .mapToLong(neighbor -> RecordSize.of(neighbor.record()))
        .max()
        .ifPresent(largest -> rows = Math.min(mostRows, mostBytes / largest));
  }
}
