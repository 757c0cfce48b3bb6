package io.vicinal.server.flight.search;

import static io.vicinal.core.memory.MemoryPart.REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.client.NeighborStream;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.Reservation;
import io.vicinal.protocol.FlightCommand;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.flight.FlightOptions;
import io.vicinal.server.flight.FlightService;
import io.vicinal.server.flight.call.CallObserver;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.testkit.ExactDatabase;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.arrow.flight.CallOptions;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightClient.ExchangeReaderWriter;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightGrpcUtils;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Streams of searches on a node with 59 MiB for requests; 64 queries or neighbours are 1 MiB. */
@SuppressWarnings("try") // Closing a call of Flight may be interrupted.
class ResponseWindowTest {
  private static final int DIMENSION = 4096;
  private static final DenseVector ORIGIN = DenseVector.of(new float[DIMENSION]);

  private final MemoryBudget budget = MemoryBudget.ofHeap(256 << 20);
  private final Reservation others = budget.charge(REQUESTS, 0);
  private final ExactDatabase stored = new ExactDatabase();
  private final BufferAllocator memory = new RootAllocator();
  private final FlightService service =
      FlightService.start(
          request -> BatchDatabase.ofRecords(watched(VectorDatabase.class, stored)),
          FlightOptions.loopback(0),
          memory,
          CallObserver.NONE,
          new Admission(budget));
  private final HeldReads reads = new HeldReads();
  private final FlightClient client =
      FlightGrpcUtils.createFlightClient(
          memory,
          NettyChannelBuilder.forAddress("127.0.0.1", service.port())
              .usePlaintext()
              .flowControlWindow(64 << 10)
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .intercept(reads)
              .build());

  private volatile Runnable beforeSearch = () -> {};

  ResponseWindowTest() {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64, List.of(VectorField.of("v", DIMENSION, Metric.EUCLIDEAN)), List.of());
    stored
        .createCollection(CollectionSpec.of("points", schema))
        .upsert(
            IntStream.range(0, 10)
                .mapToObj(id -> VectorRecord.of(RecordId.of(id), "v", ORIGIN))
                .toList());
  }

  @AfterEach
  void everythingWasGivenBack() throws InterruptedException {
    others.close();
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(1))
        .until(() -> budget.used(REQUESTS) == 0);
    client.close();
    service.close();
    memory.close();
  }

  @Test
  void takesFourBatchesFromAClientThatDoesNotReadThoughNoMemoryIsSpare() throws Exception {
    others.set(budget.limit(REQUESTS) / 2);
    try (Searches stream = new Searches(2)) {
      stream.send(NeighborStream.MAX_UNANSWERED, 256);

      // The network's buffers may hold them too, but need not.
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> budget.used(REQUESTS) - others.bytes() >= 20 << 20);
      assertThat(stream.readRest()).isEqualTo(2 * 4 * 256);
    }
  }

  @Test
  void tellsAClientThatIsStillSendingThatItsQueriesDoNotFit() throws Exception {
    try (Searches stream = new Searches(10)) {
      stream.send(1, 128);
      stream.read();
      // Room for the answers, and not for two more batches.
      others.set(budget.limit(REQUESTS) * 5 / 4 - (24 << 20));
      stream.send(5, 768);

      assertThatThrownBy(stream::readRest).hasMessageContaining("not enough memory");
    }
  }

  @Test
  void letsResponsesPileUpForAClientThatSendsEverythingFirst() throws Exception {
    try (Searches stream = new Searches(1)) {
      stream.send(20, 64);

      assertThat(stream.readRest()).isEqualTo(20 * 64);
    }
  }

  @Test
  void aStreamThatIsUnderWayWaitsForMemory() throws Exception {
    AtomicInteger searches = new AtomicInteger();
    // More than it takes to shrink a group to one query.
    AtomicInteger refusalsLeft = new AtomicInteger(6);
    beforeSearch =
        () -> {
          if (searches.incrementAndGet() == 2) {
            others.set(2 * budget.limit(REQUESTS));
          }
          try {
            RequestMeter.current().take(16 << 20);
          } catch (VicinalException e) {
            if (refusalsLeft.decrementAndGet() == 0) {
              others.set(0);
            }
            throw e;
          }
        };
    try (Searches stream = new Searches(10)) {
      stream.send(1, 128);

      assertThat(stream.readRest()).isEqualTo(1280);
      // Responses that wait for the client may cause more.
      assertThat(refusalsLeft).hasValueLessThanOrEqualTo(0);
    }
  }

  @Test
  void sevenStreamsOfWideRowsShareTheMemory() throws Exception {
    List<Searches> streams = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      Searches stream = new Searches(10);
      streams.add(stream);
      stream.send(1, 48);
      stream.read();
    }

    for (Searches stream : streams) {
      try (stream) {
        assertThat(stream.readRest()).isEqualTo(480);
      }
    }
  }

  /** The same database or collection, whose searches first run {@link #beforeSearch}. */
  private <T> T watched(Class<T> type, T target) {
    InvocationHandler calls =
        (self, method, arguments) -> {
          if (method.getName().equals("searchAll")) {
            beforeSearch.run();
          }
          Object result = method.invoke(target, arguments);
          return result instanceof VectorCollection found
              ? watched(VectorCollection.class, found)
              : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  /** A stream of searches for whole records. */
  private final class Searches implements AutoCloseable {
    private final VectorSchemaRoot batch =
        VectorSchemaRoot.create(NearestColumns.queries(DIMENSION), memory);
    private final ExchangeReaderWriter call;
    private long rows;

    Searches(int k) {
      SearchOptions search = SearchOptions.nearest(k).returning(Projection.ALL);
      byte[] command = Json.write(FlightCommand.of(NearestRequest.of("points", search, null)));
      call =
          client.doExchange(
              FlightDescriptor.command(command), CallOptions.timeout(2, TimeUnit.MINUTES));
      call.getWriter().start(batch);
    }

    void send(int batches, int queries) {
      batch.clear();
      for (int i = 0; i < queries; i++) {
        ColumnValues.writeVector(batch.getVector(NearestColumns.VECTOR), i, ORIGIN);
      }
      batch.setRowCount(queries);
      for (int i = 0; i < batches; i++) {
        call.getWriter().putNext();
      }
    }

    void read() {
      assertThat(call.getReader().next()).isTrue();
      rows += call.getReader().getRoot().getRowCount();
    }

    /** Returns how many rows came in all. */
    long readRest() {
      call.getWriter().completed();
      reads.release();
      while (call.getReader().next()) {
        rows += call.getReader().getRoot().getRowCount();
      }
      return rows;
    }

    @Override
    public void close() throws Exception {
      reads.release();
      try (batch) {
        call.getReader().close();
      }
    }
  }

  /**
   * Lets calls receive a schema and one batch until they are released. Flight for Java receives an
   * exchange whether or not it is read; that for Python does not.
   */
  private static final class HeldReads implements ClientInterceptor {
    private final Queue<ClientCall<?, ?>> held = new ConcurrentLinkedQueue<>();

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, io.grpc.CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, io.grpc.Metadata headers) {
          super.start(listener, headers);
          super.request(2);
          held.add(delegate());
        }

        @Override
        public void request(int ignored) {}
      };
    }

    void release() {
      for (ClientCall<?, ?> call = held.poll(); call != null; call = held.poll()) {
        call.request(Integer.MAX_VALUE);
      }
    }
  }
}
