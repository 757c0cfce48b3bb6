package io.vicinal.server.flight;

import static io.vicinal.core.memory.MemoryPart.REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.NeighborStream;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.Reservation;
import io.vicinal.protocol.FlightCommand;
import io.vicinal.protocol.FlightCommand.NearestDocument;
import io.vicinal.protocol.Json;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.server.admission.Admission;
import io.vicinal.testkit.ExactDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.arrow.flight.CallOptions;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightClient.ExchangeReaderWriter;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.Location;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Streams of searches on a node with 59 MiB for requests; 64 queries or neighbours are 1 MiB. */
class ResponseWindowTest {
  private static final int DIMENSION = 4096;
  private static final DenseVector ORIGIN = DenseVector.of(new float[DIMENSION]);

  private final MemoryBudget budget = MemoryBudget.ofHeap(256 << 20);
  private final Reservation others = budget.charge(REQUESTS, 0);
  private final ExactDatabase stored = new ExactDatabase();
  private final BufferAllocator memory = new RootAllocator();
  private final FlightService service =
      FlightService.start(
          authorization -> BatchDatabase.ofRecords(stored),
          FlightOptions.loopback(0),
          memory,
          CallObserver.NONE,
          new Admission(budget));
  private final RemoteDatabase database =
      RemoteDatabase.connect(ConnectionOptions.of(service.uri()), memory);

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
  void everythingWasGivenBack() {
    others.close();
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(1))
        .until(() -> budget.used(REQUESTS) == 0);
    database.close();
    service.close();
    memory.close();
  }

  @Test
  void takesFourBatchesFromAClientThatDoesNotReadThoughNoMemoryIsSpare() {
    others.set(budget.limit(REQUESTS) / 2);
    try (NeighborStream stream = open(4)) {
      for (int i = 0; i < NeighborStream.MAX_UNANSWERED; i++) {
        send(stream, 256);
      }

      assertThat(readRest(stream)).isEqualTo(4 * stream.sent());
    }
  }

  @Test
  void tellsAClientThatIsStillSendingThatItsQueriesDoNotFit() {
    try (NeighborStream stream = open(10)) {
      send(stream, 320);
      assertThat(stream.loadNext()).isTrue();
      // Room for the answers, and not for another batch.
      others.set(budget.limit(REQUESTS) * 5 / 4 - (24 << 20));
      for (int i = 1; i < NeighborStream.MAX_UNANSWERED; i++) {
        send(stream, 1024);
      }

      assertThatThrownBy(() -> readRest(stream))
          .hasMessageContaining("not enough memory")
          .isInstanceOfSatisfying(
              VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
    }
  }

  @Test
  @SuppressWarnings("try") // Closing a client of Flight may be interrupted.
  void letsResponsesPileUpForAClientThatSendsEverythingFirst() throws Exception {
    byte[] command = Json.write(FlightCommand.of(NearestDocument.of("points", search(1), null)));
    try (FlightClient client = FlightClient.builder(memory, new Location(service.uri())).build();
        ExchangeReaderWriter call =
            client.doExchange(
                FlightDescriptor.command(command), CallOptions.timeout(1, TimeUnit.MINUTES));
        VectorSchemaRoot batch = queries(64)) {
      call.getWriter().start(batch);
      for (int i = 0; i < 22; i++) {
        call.getWriter().putNext();
      }
      call.getWriter().completed();

      int rows = 0;
      while (call.getReader().next()) {
        rows += call.getReader().getRoot().getRowCount();
      }
      assertThat(rows).isEqualTo(22 * 64);
    }
  }

  @Test
  void aStreamThatIsUnderWayWaitsForMemory() {
    try (NeighborStream stream = open(10)) {
      send(stream, 320);
      assertThat(stream.loadNext()).isTrue();
      long first = stream.root().getRowCount();

      others.set(2 * budget.limit(REQUESTS));
      CompletableFuture<Long> rest = CompletableFuture.supplyAsync(() -> readRest(stream));
      await().during(Duration.ofMillis(300)).until(() -> !rest.isDone());
      others.set(0);

      assertThat(first + rest.join()).isEqualTo(3200);
    }
  }

  @Test
  void twelveStreamsOfWideRowsShareTheMemory() {
    List<NeighborStream> streams = new ArrayList<>();
    long rows = 0;
    for (int i = 0; i < 12; i++) {
      NeighborStream stream = open(10);
      streams.add(stream);
      send(stream, 32);
      assertThat(stream.loadNext()).isTrue();
      rows += stream.root().getRowCount();
    }
    for (NeighborStream stream : streams) {
      try (stream) {
        rows += readRest(stream);
      }
    }

    assertThat(rows).isEqualTo(12 * 320);
  }

  private NeighborStream open(int k) {
    return database.collection("points").nearest(search(k));
  }

  private static SearchOptions search(int k) {
    return SearchOptions.nearest(k).returning(Projection.ALL);
  }

  private void send(NeighborStream stream, int count) {
    try (VectorSchemaRoot batch = queries(count)) {
      stream.send(batch);
    }
  }

  private VectorSchemaRoot queries(int count) {
    VectorSchemaRoot batch = VectorSchemaRoot.create(NearestColumns.queries(DIMENSION), memory);
    for (int i = 0; i < count; i++) {
      ColumnValues.writeVector(batch.getVector(NearestColumns.VECTOR), i, ORIGIN);
    }
    batch.setRowCount(count);
    return batch;
  }

  private static long readRest(NeighborStream stream) {
    stream.finishSending();
    long rows = 0;
    while (stream.loadNext()) {
      rows += stream.root().getRowCount();
    }
    return rows;
  }
}
