package io.vicinal.server.flight.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Neighbor;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.ColumnWidth;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.NearestProgress;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.NeighborBatch;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.search.HighlightColumn;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.server.flight.call.BatchPacing;
import io.vicinal.server.flight.call.CallMemory;
import io.vicinal.server.flight.call.ClientBatches;
import io.vicinal.server.flight.call.FlightErrors;
import io.vicinal.server.flight.call.FlightLimits;
import io.vicinal.server.flight.call.InboundMessages;
import io.vicinal.server.flight.call.Limits;
import io.vicinal.server.flight.call.Metadata;
import io.vicinal.server.flight.call.ReadAhead;
import io.vicinal.server.flight.call.RunningCalls;
import io.vicinal.server.flight.scan.RecordSize;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * Serves a stream of searches: reads batches of queries, searches, and sends their neighbors in
 * order. Runs on one worker thread, which may wait.
 *
 * <p>When a client cancels, Flight frees the stream of queries on gRPC's thread, right after the
 * cancel handler, be the worker in the middle of reading it or not. So:
 *
 * <ol>
 *   <li>the worker touches the stream, and ends the call, only while it holds {@link #streamLock}
 *       and has seen under it that the call is not cancelled;
 *   <li>the handler marks the call as cancelled, interrupts a worker that holds the lock (it may be
 *       waiting for the client's next batch), and returns after it got the lock once.
 * </ol>
 */
public final class NearestStream {

  private final VectorCollection collection;
  private final SearchOptions options;
  private final @Nullable KeywordOptions keywords;
  private final NearestRequest command;
  private final ProtocolVersion version;
  private final ClientBatches queries;
  private final RunningCalls.Call call;
  private final ServerStreamListener client;
  private final SearchRequest template;
  private final BufferAllocator allocator;
  private final int maxBatchRows;
  private final Admission admission;
  private final RequestAccount account = CallMemory.current().account();
  private final ReadAhead<?, ?> readAhead = InboundMessages.current().orElseThrow().readAhead();
  private final ResponseWindow window;
  private final Thread worker = Thread.currentThread();
  private final ReentrantLock streamLock = new ReentrantLock();
  private volatile boolean cancelled;
  private long received;
  private long answered;

  private NearestStream(
      VectorCollection collection,
      NearestRequest command,
      RunningCalls.Call call,
      ClientBatches queries,
      ServerStreamListener client,
      FlightLimits limits,
      ProtocolVersion version) {
    this.collection = collection;
    this.options = command.search();
    this.keywords = command.keywords();
    this.command = command;
    this.version = version;
    this.call = call;
    this.queries = queries;
    this.client = client;
    // Refuses options that no query could have.
    CollectionSchema schema = collection.schema();
    this.template =
        keywords == null
            ? options.toRequest(schema, options.query(schema).orElseGet(DenseVector::of))
            : keywords.template(options, schema);
    this.allocator = limits.allocator();
    this.maxBatchRows = limits.maxBatchRows();
    this.admission = limits.admission();
    this.window = new ResponseWindow(client, readAhead, this::noticeCancel, admission);
  }

  /** Answers a stream of queries on the calling thread; returns when the call is over. */
  public static void answer(
      VectorCollection collection,
      NearestRequest command,
      RunningCalls.Call call,
      ClientBatches queries,
      ServerStreamListener client,
      FlightLimits limits,
      ProtocolVersion version) {
    new NearestStream(collection, command, call, queries, client, limits, version).run();
  }

  private void run() {
    client.setOnReadyHandler(window::wake);
    client.setOnCancelHandler(this::cancel);
    noticeCancel();
    try {
      answerAll();
      end(client::completed);
      call.end(cancelled ? FlightErrors.CANCELLED : FlightErrors.OK);
    } catch (RuntimeException | Error e) {
      endFailed(e);
    }
  }

  /** A cancel interrupts the worker: what it fails with then is no error. */
  private void endFailed(Throwable failure) {
    noticeCancel();
    if (cancelled) {
      call.end(FlightErrors.CANCELLED);
      return;
    }
    FlightRuntimeException told = FlightErrors.of(failure);
    readAhead.discardRest();
    end(() -> client.error(told));
    call.end(cancelled ? FlightErrors.CANCELLED : FlightErrors.statusName(told));
  }

  /** Only ever to true: the cancel handler may say so at any time on another thread. */
  private boolean noticeCancel() {
    if (client.isCancelled()) {
      cancelled = true;
    }
    return cancelled;
  }

  private void answerAll() {
    CollectionSchema schema = collection.schema();
    try (NeighborBatch neighbors =
        NeighborBatch.create(schema, options, queries.view(schema), allocator)) {
      client.start(neighbors.root());
      Optional<SearchQuery> one = options.query(schema);
      if (one.isPresent()) {
        answerOne(one.get(), neighbors);
        return;
      }
      VectorField field =
          keywords == null || keywords.hybrid() != null ? options.vectorField(schema) : null;
      QueryGroups groups =
          new QueryGroups(
              QueryGroups.rowsOf(options.selection()),
              options.projection(),
              rowBytes(neighbors),
              admission::stepBytes);
      for (List<NearestQuery> batch = readBatch(field); batch != null; batch = readBatch(field)) {
        queries.awaitTurn(answered == 0 ? BatchPacing.FIRST_WAIT : BatchPacing.SILENT_WAIT);
        answerBatch(batch, groups, neighbors);
      }
    }
  }

  private void answerOne(SearchQuery query, NeighborBatch neighbors) {
    // Whatever comes is refused, unless it is empty: any field will do.
    VectorField field = collection.schema().vectorFields().get(0);
    for (List<NearestQuery> batch = readBatch(field); batch != null; batch = readBatch(field)) {
      if (!batch.isEmpty()) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "query vectors beside the key '"
                + (options.recommend() != null
                    ? "recommend"
                    : options.text() != null
                        ? "text"
                        : options.match() != null ? "match" : "sparse")
                + "'; expected one of the two");
      }
    }
    SearchRequest request = options.toRequest(collection.schema(), query);
    queries.awaitTurn(BatchPacing.FIRST_WAIT);
    if (!cancelled) {
      SearchResult result = collection.search(request);
      sendAll(List.of(result), neighbors);
    }
  }

  private void answerBatch(List<NearestQuery> batch, QueryGroups groups, NeighborBatch neighbors) {
    int from = 0;
    while (from < batch.size() && !cancelled) {
      int to = Math.min(batch.size(), from + groups.next());
      try (RequestMeter meter = account.retryableMeter()) {
        Optional<List<SearchResult>> results =
            searchIfItFits(batch.subList(from, to), meter, groups);
        if (results.isPresent()) {
          groups.found(results.get());
          sendAll(results.get(), neighbors);
          from = to;
        }
      }
      account.trim();
    }
  }

  /** Empty if the queries are to be tried again: fewer of them, or one after a pause. */
  private Optional<List<SearchResult>> searchIfItFits(
      List<NearestQuery> some, RequestMeter meter, QueryGroups groups) {
    try {
      return Optional.of(meter.call(() -> search(some)));
    } catch (VicinalException e) {
      meter.clear();
      if (!groups.shrinksAfter(e, some.size())) {
        window.awaitMemory(e);
      }
      return Optional.empty();
    }
  }

  private List<SearchResult> search(List<NearestQuery> some) {
    if (keywords != null) {
      return keywords.search(
          collection.schema(), template, some, collection::searchAll, collection::searchFused);
    }
    return collection.searchAll(
        options.reranksByQueries()
            ? NearestQuery.reranked(template, some)
            : NearestQuery.requests(template, some));
  }

  /** A message has one result at least: all neighbours of a query are in one message. */
  private void sendAll(List<SearchResult> results, NeighborBatch neighbors) {
    long rowBytes = rowBytes(neighbors);
    long messageBytes = Math.min(RecordSize.MESSAGE_BYTES, admission.stepBytes());
    int from = 0;
    while (from < results.size()) {
      int to = from;
      long bytes = 0;
      for (; to < results.size() && bytes < messageBytes; to++) {
        bytes += bytes(results.get(to), rowBytes);
      }
      if (!window.awaitRoom(bytes)) {
        return;
      }
      send(results.subList(from, to), neighbors);
      from = to;
    }
  }

  /** About what the neighbours of a query take in a batch. */
  static long bytes(SearchResult result, long rowBytes) {
    long bytes = 0;
    for (Neighbor neighbor : result.neighbors()) {
      bytes +=
          RecordSize.of(neighbor.record(), rowBytes) + HighlightColumn.bytes(neighbor.highlights());
    }
    return bytes;
  }

  static long rowBytes(NeighborBatch neighbors) {
    return ColumnWidth.of(neighbors.root().getSchema().getFields());
  }

  private void send(List<SearchResult> results, NeighborBatch neighbors) {
    neighbors.load(Math.toIntExact(answered), results);
    answered += results.size();
    client.putNext(Metadata.of(NearestProgress.of(answered, results, command, version), allocator));
  }

  /** The next queries, or null after the last and when nobody wants answers any more. */
  private @Nullable List<NearestQuery> readBatch(@Nullable VectorField field) {
    streamLock.lock();
    try {
      if (cancelled || !queries.next()) {
        return null;
      }
      VectorSchemaRoot batch = queries.root();
      Limits.checkRows(batch.getRowCount(), maxBatchRows);
      Limits.checkQueries(received, batch.getRowCount());
      List<NearestQuery> read = QueryColumns.read(queries, field, command, received, allocator);
      received += read.size();
      return read;
    } finally {
      streamLock.unlock();
    }
  }

  private void cancel() {
    cancelled = true;
    window.wake();
    if (!streamLock.tryLock()) {
      worker.interrupt();
      streamLock.lock();
    }
    streamLock.unlock();
  }

  private void end(Runnable lastMessage) {
    streamLock.lock();
    try {
      if (!cancelled) {
        lastMessage.run();
      }
    } finally {
      streamLock.unlock();
    }
  }
}
