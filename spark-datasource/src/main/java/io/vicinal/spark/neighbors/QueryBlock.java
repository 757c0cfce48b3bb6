package io.vicinal.spark.neighbors;

import io.vicinal.core.hnsw.StreamingScan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/** As many queries as fit into the memory of a task, by their {@link JoinKeys}. */
final class QueryBlock {
  /** Of the objects around the arrays of a query, or of a neighbour. */
  private static final int QUERY_OVERHEAD = 400;

  private static final int NEIGHBOR_OVERHEAD = 100;

  private final List<ScannedQuery> all = new ArrayList<>();
  private final Map<UnsafeRow, List<ScannedQuery>> byKey = new HashMap<>();
  private final long neighborBytes;
  private long bytes;

  /** An empty block of queries that each keep k targets of about so many bytes. */
  QueryBlock(int k, long targetBytes) {
    this.neighborBytes = k * (targetBytes + NEIGHBOR_OVERHEAD);
  }

  /** Adds a query that is compared with nothing. */
  void addIdle(ScannedQuery query) {
    all.add(query);
    bytes += query.row().getSizeInBytes() + QUERY_OVERHEAD;
  }

  /** Adds a query that is compared with the targets of a key, which stays the caller's. */
  void add(ScannedQuery query, UnsafeRow key) {
    addIdle(query);
    List<ScannedQuery> alike = byKey.computeIfAbsent(key.copy(), first -> new ArrayList<>());
    int lanes = StreamingScan.panelQueries();
    // The vector as it came and as it is prepared, and a whole panel for the first of each.
    long vectors = 2L + (alike.size() % lanes == 0 ? lanes : 0);
    bytes += vectors * Float.BYTES * query.vector().length + neighborBytes;
    alike.add(query);
  }

  /** The memory that it takes, about, once all its queries have their neighbours. */
  long bytes() {
    return bytes;
  }

  /** All queries, in their order. */
  List<ScannedQuery> all() {
    return all;
  }

  /** Those that are compared with targets. */
  Map<UnsafeRow, List<ScannedQuery>> byKey() {
    return byKey;
  }
}
