package io.vicinal.server.rest;

import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.server.flight.search.QueryGroups;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The results of many queries, searched for group by group while the answer is written. For one
 * thread.
 */
final class BatchedResults implements Iterator<SearchResult> {
  /** A slow reader keeps its group on the heap, where small records take many times their bytes. */
  private static final int HEAP_PER_BYTE = 32;

  private final VectorCollection collection;
  private final SearchRequest request;
  private final List<? extends SearchQuery> queries;
  private final QueryGroups groups;
  private final RequestMeter meter;
  private Iterator<SearchResult> found = Collections.emptyIterator();
  private int searched;

  BatchedResults(
      VectorCollection collection,
      SearchRequest request,
      List<? extends SearchQuery> queries,
      Exchange exchange) {
    this.collection = collection;
    this.request = request;
    this.queries = queries;
    this.groups =
        new QueryGroups(
            QueryGroups.rowsOf(request.selection()),
            request.projection(),
            Long.BYTES,
            () -> exchange.stepBytes() / HEAP_PER_BYTE);
    this.meter = exchange.retryableMeter();
  }

  @Override
  public boolean hasNext() {
    return found.hasNext() || searched < queries.size();
  }

  @Override
  public SearchResult next() {
    while (!found.hasNext() && searched < queries.size()) {
      search(queries.subList(searched, Math.min(queries.size(), searched + groups.next())));
    }
    return found.next();
  }

  private void search(List<? extends SearchQuery> some) {
    found = Collections.emptyIterator();
    meter.clear();
    List<SearchRequest> requests = new ArrayList<>(some.size());
    some.forEach(query -> requests.add(request.withQuery(query)));
    try {
      List<SearchResult> results = meter.call(() -> collection.searchAll(requests));
      found = results.iterator();
      searched += results.size();
      if (searched < queries.size()) {
        groups.found(results);
      }
    } catch (VicinalException e) {
      if (!groups.shrinksAfter(e, some.size())) {
        throw e;
      }
    }
  }
}
