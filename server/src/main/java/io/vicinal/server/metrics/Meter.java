package io.vicinal.server.metrics;

import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordPage;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.scan.ForwardingPage;
import io.vicinal.server.flight.scan.BatchSource;
import java.util.List;

/** Runs a call of a database or a collection, and records the call in the node's metrics. */
@FunctionalInterface
public interface Meter {
  /** Records nothing. */
  Meter UNMEASURED = (metrics, call) -> call.invoke();

  /** Records one write, and the records that it changed. */
  Meter WRITES = Meter::write;

  /** Records one write for each result in the returned list. */
  Meter GROUPED_WRITES = Meter::writeGroup;

  /** Records one search for each request, and logs a slow batch. */
  Meter SEARCHES = Meter::searchAll;

  /** Records one hybrid search, and logs it if it is slow. */
  Meter HYBRID_SEARCHES = Meter::searchHybrid;

  /** Records a scan, which lasts until the returned cursor, page or batch source is closed. */
  Meter SCANS = Meter::scan;

  /** Describes a call that has not run yet. */
  interface Invocation {
    /** Returns the collection that is called. */
    VectorCollection collection();

    /** Returns an argument of the call. */
    <A> A argument(int index, Class<A> type);

    /** Returns an argument of the call that is a list. */
    <E> List<E> listArgument(int index, Class<E> elementType);

    /** Runs the call, and returns its result. */
    Object invoke();
  }

  /** Runs the call, and returns its result. */
  Object measure(NodeMetrics metrics, Invocation call);

  /** Returns a meter that records the duration and the errors of an operation. */
  static Meter timed(Operation operation) {
    return (metrics, call) -> metrics.measure(operation, call::invoke);
  }

  private static Object write(NodeMetrics metrics, Invocation call) {
    WriteResult result = (WriteResult) metrics.measure(Operation.WRITE, call::invoke);
    metrics.written(result);
    return result;
  }

  private static Object writeGroup(NodeMetrics metrics, Invocation call) {
    OngoingOperation writes = metrics.begin(Operation.WRITE);
    try {
      List<?> results = (List<?>) writes.step(call::invoke);
      writes.end(results.size());
      results.forEach(result -> metrics.written((WriteResult) result));
      return results;
    } finally {
      writes.end();
    }
  }

  private static Object searchAll(NodeMetrics metrics, Invocation call) {
    List<SearchRequest> requests = call.listArgument(0, SearchRequest.class);
    List<SearchResult> results =
        metrics.measure(
            Operation.SEARCH,
            requests.size(),
            () -> metrics.slowSearches().searchAll(call.collection(), requests));
    results.forEach(result -> metrics.searched(result.statistics()));
    return results;
  }

  private static Object searchHybrid(NodeMetrics metrics, Invocation call) {
    FusedRequest request = call.argument(0, FusedRequest.class);
    FusedResult result =
        metrics.measure(
            Operation.SEARCH, () -> metrics.slowSearches().searchFused(call.collection(), request));
    metrics.searched(result.statistics());
    return result;
  }

  private static Object scan(NodeMetrics metrics, Invocation call) {
    OngoingOperation scan = metrics.begin(Operation.SCAN);
    try {
      Object opened = call.invoke();
      if (opened instanceof BatchSource batches) {
        return new MeasuredBatchSource(batches, scan, metrics);
      }
      RecordCursor records = new MeasuredCursor((RecordCursor) opened, scan, metrics);
      return opened instanceof RecordPage page
          ? new ForwardingPage(records, page::nextCursor)
          : records;
    } catch (RuntimeException | Error e) {
      scan.failed(e);
      scan.end();
      throw e;
    }
  }
}
