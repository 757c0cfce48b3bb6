package io.vicinal.server;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.NamedWriter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.cluster.write.CurrentAttempt;
import io.vicinal.protocol.WriterName;
import io.vicinal.server.flight.FlightOptions;
import io.vicinal.server.flight.FlightService;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.flight.scan.BatchSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Has a write reach its shard after its client has given it up and written a newer value. */
class LateWriteTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64, List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)), List.of());
  private static final RecordId ID = RecordId.of(1);
  private static final List<Mutation> DELAYED = upsert(1);

  private final Queue<Runnable> onTheirWay = new ConcurrentLinkedQueue<>();
  private final NamedWriter sink = new NamedWriter(WriterName.alone("sink"));
  private volatile Optional<ErrorCode> epochFailure = Optional.empty();
  private Path data;
  private ShardedDatabase database;
  private FlightService service;
  private RemoteDatabase client;
  private RemoteDatabase successor;

  @BeforeEach
  void start(@TempDir Path folder) {
    data = folder;
    serve(data);
    database.createCollection(CollectionSpec.of("points", SCHEMA));
  }

  private void serve(Path folder) {
    database = ShardedDatabase.open(folder, ShardedOptions.DEFAULT);
    service =
        FlightService.start(
            new DelayingDatabase(), FlightOptions.loopback(0), database.allocator());
    client = RemoteDatabase.connect(ConnectionOptions.of(service.uri()));
    successor =
        RemoteDatabase.connect(ConnectionOptions.of(service.uri()).withRetry(RetryPolicy.NONE));
  }

  @AfterEach
  void stop() {
    client.close();
    successor.close();
    service.close();
    database.close();
  }

  @Test
  void aClientFencesWhatItHasGivenUpAndSparesItsOtherStreams() {
    RemoteCollection points = client.collection("points");
    BatchWriter concurrent = points.openWriter();
    assertRefused(ErrorCode.UNKNOWN_OUTCOME, () -> points.write(DELAYED));
    points.write(upsert(2));
    writeAndClose(concurrent, upsert(3));

    assertLateWriteLeaves(3);
  }

  @Test
  void aRescaledWriterFencesTheStreamOfAnotherProcess() {
    BatchWriter former = client.collection("points").openWriter(new WriterName("sink", 3, 4));
    giveUp(former.continueWith(former.schema()));
    writeAndClose(
        successor.collection("points").openWriter(new WriterName("sink", 0, 2)), upsert(2));

    assertLateWriteLeaves(2);
  }

  @Test
  void aRetriedTaskFencesItsAttemptInAnotherProcess() {
    giveUp(client.collection("points").openTaskWriter("task", 0));
    writeAndClose(successor.collection("points").openTaskWriter("task", 1), upsert(2));

    assertLateWriteLeaves(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "UNKNOWN_OUTCOME", "READ_ONLY"})
  void aNamedWriterOpensNoStreamUntilTheFirstShardResponds(ErrorCode failure) {
    giveUp(openAfter(failure));
    writeAndClose(openAfter(failure), upsert(2));

    assertLateWriteLeaves(2);
  }

  private BatchWriter openAfter(ErrorCode failure) {
    RemoteCollection points = successor.collection("points");
    epochFailure = Optional.of(failure);
    assertRefused(failure, () -> sink.open(points).close());
    epochFailure = Optional.empty();
    return sink.open(points);
  }

  @Test
  void aWriterThatOutlivesARestoredVolumeDoesNotFenceItsSuccessor(@TempDir Path backup)
      throws IOException {
    stop();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, backup.resolve(data.relativize(file)));
      }
    }
    serve(data);
    for (int i = 0; i < 20; i++) {
      database.collection("points").write(upsert(9));
    }
    writeAndClose(sink.open(client.collection("points")), upsert(9));
    stop();
    serve(backup);

    writeAndClose(sink.open(client.collection("points")), upsert(9));
    giveUp(sink.open(client.collection("points")));
    writeAndClose(successor.collection("points").openWriter("sink"), upsert(2));

    assertLateWriteLeaves(2);
  }

  @Test
  void aWriterThatReturnsNeitherEndsNorOverwritesItsSuccessor() {
    RemoteCollection points = client.collection("points");
    giveUp(sink.open(points));
    BatchWriter newer = successor.collection("points").openWriter("sink");
    newer.await(newer.append(upsert(2)));

    // The node refuses it while the successor's stream is open, and the shard does afterward.
    assertRefused(ErrorCode.WRITER_REPLACED, () -> writeAndClose(sink.open(points), upsert(9)));
    writeAndClose(newer, upsert(3));
    assertRefused(ErrorCode.WRITER_REPLACED, () -> writeAndClose(sink.open(points), upsert(9)));
    assertLateWriteLeaves(3);
  }

  @Test
  void aHighEpochDoesNotFollowItsWriterIntoAnotherCollection() {
    for (int i = 0; i < 10; i++) {
      database.collection("points").write(upsert(9));
    }
    writeAndClose(sink.open(client.collection("points")), upsert(9));
    database.dropCollection("points");
    database.createCollection(CollectionSpec.of("points", SCHEMA));
    writeAndClose(sink.open(client.collection("points")), upsert(9));
    giveUp(sink.open(client.collection("points")));
    writeAndClose(successor.collection("points").openWriter("sink"), upsert(2));

    assertLateWriteLeaves(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "UNKNOWN_OUTCOME", "READ_ONLY"})
  void aWriterWithoutAnEpochHasTheFenceOfItsNode(ErrorCode failure) {
    BatchWriter former = client.collection("points").openWriter("sink");
    former.await(former.append(upsert(2)));
    epochFailure = Optional.of(failure);

    writeAndClose(successor.collection("points").openWriter("sink"), upsert(3));
    assertRefused(ErrorCode.WRITER_REPLACED, () -> writeAndClose(former, upsert(9)));
  }

  private void assertLateWriteLeaves(float value) {
    assertRefused(ErrorCode.WRITER_REPLACED, onTheirWay.remove()::run);
    assertThat(database.collection("points").get(List.of(ID), Projection.ALL))
        .containsExactly(point(value));
  }

  private static void giveUp(BatchWriter writer) {
    assertRefused(ErrorCode.UNKNOWN_OUTCOME, () -> writeAndClose(writer, DELAYED));
  }

  private static void writeAndClose(BatchWriter writer, List<Mutation> changes) {
    try (writer) {
      assertThat(writer.await(writer.append(changes)).upserted()).isOne();
    }
  }

  private static List<Mutation> upsert(float value) {
    return List.of(new Mutation.Upsert(point(value)));
  }

  private static VectorRecord point(float value) {
    return VectorRecord.of(ID, "v", DenseVector.of(value));
  }

  private final class DelayingDatabase implements BatchDatabase {
    @Override
    public VectorDatabase database() {
      return database;
    }

    @Override
    public BatchCollection collection(String name) {
      return new DelayingCollection(database.collection(name), onTheirWay, epochFailure);
    }
  }

  /** Holds {@link #DELAYED} back behind the node's own fences, as a slow way to a leader does. */
  private record DelayingCollection(
      ShardedCollection collection, Queue<Runnable> delayed, Optional<ErrorCode> epochFailure)
      implements BatchCollection {
    @Override
    public WriteResult write(VectorSchemaRoot batch) {
      if (!WriteBatches.of(SCHEMA).decode(batch).equals(DELAYED)) {
        return collection.writeBatch(batch);
      }
      Optional<WriteAttempt> attempt = CurrentAttempt.get();
      delayed.add(() -> CurrentAttempt.call(attempt, () -> collection.write(DELAYED)));
      throw new VicinalException(ErrorCode.UNKNOWN_OUTCOME, "the leader has not responded");
    }

    @Override
    public BatchCollection atSchema(int id) {
      return this;
    }

    @Override
    public Optional<UUID> uuid() {
      return Optional.of(collection.uuid());
    }

    @Override
    public ShardedStaging staging() {
      if (epochFailure.isPresent()) {
        throw new VicinalException(epochFailure.get(), "the first shard takes no writes");
      }
      return collection.staging();
    }

    @Override
    public int shards() {
      return collection.shards();
    }

    @Override
    public BatchSource scan(int shard, ScanRequest request, BufferAllocator allocator) {
      return BatchCollection.ofRecords(collection).scan(shard, request, allocator);
    }
  }
}
