package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.collection.SegmentReader;
import java.util.List;
import java.util.function.Supplier;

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
   * Searches on the calling thread, as {@link io.vicinal.api.VectorCollection#searchAll} does.
   *
   * @return a result for each request, in their order; they outlast the set
   * @throws VicinalException if a request does not fit the schema
   */
  public List<SearchResult> searchAll(List<SearchRequest> requests) {
    return searching(() -> SegmentReader.searchAll(readers, schema, requests));
  }

  /** As {@link #searchAll}, for a hybrid search. */
  public FusedResult searchFused(FusedRequest request) {
    return searching(() -> SegmentReader.searchFused(readers, schema, request));
  }

  private <T> T searching(Supplier<T> search) {
    if (closed) {
      throw new IllegalStateException("a search of segments that were closed");
    }
    try {
      return search.get();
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
