package io.vicinal.client;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.WriteResult;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.collection.CollectionList;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.PutAcknowledgement;
import io.vicinal.protocol.transport.ErrorHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.ErrorFlightMetadata;
import org.apache.arrow.flight.FlightServer;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.NoOpFlightProducer;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A node with one collection, which takes every stream and answers none. It leaves to the garbage
 * collector what clients send and it does not read.
 */
final class SilentNode implements AutoCloseable {
  private final CollectionSpec spec;
  private final CountDownLatch end = new CountDownLatch(1);
  private final AtomicInteger streams = new AtomicInteger();
  private final AtomicInteger unarySearches = new AtomicInteger();
  private final BufferAllocator allocator = new RootAllocator();
  private final FlightServer server;
  private final AtomicInteger alterations = new AtomicInteger();
  private volatile boolean startsScans = true;
  private volatile boolean endsWrites;
  private volatile boolean lacksSearch;
  private volatile boolean stopsAfterWrites;

  private SilentNode(CollectionSpec spec, String host) {
    this.spec = spec;
    Location anyPort = Location.forGrpcInsecure(host, 0);
    this.server = FlightServer.builder(allocator, anyPort, new Producer()).build();
  }

  static SilentNode start(CollectionSpec spec, String host) {
    SilentNode node = new SilentNode(spec, host);
    try {
      node.server.start();
      return node;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  int port() {
    return server.getPort();
  }

  /** From now on scans have not even a schema. */
  void startNoScans() {
    startsScans = false;
  }

  /** From now on streams of writes end after their first batch, without an answer. */
  void endWritesEarly() {
    endsWrites = true;
  }

  /** From now on it answers the first batch of a stream of writes, and then says that it stops. */
  void stopAfterWrites() {
    stopsAfterWrites = true;
  }

  /**
   * From now on it refuses the unary search as release 0.1.0 does, and fails streams of searches.
   */
  void lackSearch() {
    lacksSearch = true;
  }

  /** How many changes of columns or names came; each ends with an unknown outcome. */
  int alterations() {
    return alterations.get();
  }

  int unarySearches() {
    return unarySearches.get();
  }

  /** How many streams came. */
  int streams() {
    return streams.get();
  }

  @Override
  public void close() {
    end.countDown();
    try {
      server.shutdown();
      server.awaitTermination();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void keepSilent() {
    streams.incrementAndGet();
    try {
      end.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private final class Producer extends NoOpFlightProducer {
    @Override
    public void doAction(CallContext context, Action action, StreamListener<Result> answer) {
      if (action.getType().equals(Actions.SEARCH)) {
        unarySearches.incrementAndGet();
        if (lacksSearch) {
          throw error(
              CallStatus.INVALID_ARGUMENT.withDescription(
                  "action 'search'; expected one of [flush]"),
              ErrorCode.INVALID_ARGUMENT);
        }
        keepSilent();
      }
      if (List.of(Actions.UPDATE_SCHEMA, Actions.RENAME_COLLECTION).contains(action.getType())) {
        alterations.incrementAndGet();
        throw error(CallStatus.UNKNOWN, ErrorCode.UNKNOWN_OUTCOME);
      }
      Object document =
          action.getType().equals(Actions.LIST_COLLECTIONS)
              ? new CollectionList(List.of(spec.name()))
              : new CollectionDescription(
                  CollectionJson.of(spec),
                  new CollectionStatistics(0, 0, 0, 0, 0, Map.of()),
                  null,
                  null,
                  null,
                  null,
                  null);
      answer.onNext(new Result(Json.write(document)));
      answer.onCompleted();
    }

    @Override
    public Runnable acceptPut(
        CallContext context, FlightStream stream, StreamListener<PutResult> acknowledgements) {
      if (stopsAfterWrites) {
        return () -> answerAndStop(stream, acknowledgements);
      }
      return endsWrites ? stream::next : SilentNode.this::keepSilent;
    }

    private void answerAndStop(FlightStream stream, StreamListener<PutResult> acknowledgements) {
      stream.next();
      byte[] json = Json.write(PutAcknowledgement.of(0, new WriteResult(1, 1, 0)));
      ArrowBuf metadata = allocator.buffer(json.length);
      metadata.writeBytes(json);
      try (PutResult answer = PutResult.metadata(metadata)) {
        acknowledgements.onNext(answer);
      }
      throw error(CallStatus.UNAVAILABLE, ErrorCode.UNAVAILABLE);
    }

    private static RuntimeException error(CallStatus status, ErrorCode code) {
      ErrorFlightMetadata error = new ErrorFlightMetadata();
      error.insert(ErrorHeader.NAME, ErrorHeader.value(code));
      return status.withMetadata(error).toRuntimeException();
    }

    @Override
    public void doExchange(CallContext context, FlightStream reader, ServerStreamListener writer) {
      if (lacksSearch) {
        throw error(
            CallStatus.NOT_FOUND.withDescription("said by the stream"),
            ErrorCode.UNKNOWN_COLLECTION);
      }
      keepSilent();
    }

    @Override
    public void getStream(CallContext context, Ticket ticket, ServerStreamListener listener) {
      try (VectorSchemaRoot root =
          VectorSchemaRoot.create(
              ArrowSchemas.records(spec.schema(), Projection.ID_ONLY), allocator)) {
        if (startsScans) {
          listener.start(root);
        }
        keepSilent();
      }
    }
  }
}
