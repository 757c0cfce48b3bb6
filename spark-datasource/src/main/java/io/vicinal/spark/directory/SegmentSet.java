package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.collection.SegmentReader;
import java.util.List;

/**
 * Open segments of a directory, which are searched as a collection of their records would be. For
 * one thread: each task opens a set of its own, and the sets share the segments.
 */
public final class SegmentSet implements AutoCloseable {
  private final CollectionSchema schema;
  private final List<SegmentReader> readers;
  private final List<SegmentCache.Lease> leases;
  private boolean closed;

  SegmentSet(
      CollectionSchema schema, List<SegmentReader> readers, List<SegmentCache.Lease> leases) {
    this.schema = schema;
    this.readers = List.copyOf(readers);
    this.leases = List.copyOf(leases);
  }

  /** The key and fields of the records. */
  public CollectionSchema schema() {
    return schema;
  }

  /**
   * Searches on the calling thread, as {@link io.vicinal.api.VectorCollection#searchEach} does.
   *
   * @param request is made for each query, which takes the place of its own
   * @return a result for each query, in their order; they outlast the set
   * @throws VicinalException if the request or a query does not fit the schema
   */
  public List<SearchResult> search(SearchRequest request, List<DenseVector> queries) {
    if (closed) {
      throw new IllegalStateException("a search of segments that were closed");
    }
    try {
      return SegmentReader.searchEach(readers, schema, request, queries);
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.STORAGE_FAILURE) {
        // They read with the client of the task that opened them, whose credentials may have
        // expired.
        leases.forEach(SegmentCache.Lease::discard);
      }
      throw DirectoryDamage.advised(e);
    }
  }

  /** Leaves the segments to the cache; idempotent. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      leases.forEach(SegmentCache.Lease::close);
    }
  }
}
