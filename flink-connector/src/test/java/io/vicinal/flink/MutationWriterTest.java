package io.vicinal.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.client.MutationSize;
import io.vicinal.client.RemoteStaging.Receipt;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.transaction.StagedBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.apache.arrow.memory.RootAllocator;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The writer against a node without network, in a task without Flink. */
final class MutationWriterTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING,
          List.of(VectorField.of("v", 2, Metric.COSINE)),
          List.of(new Attribute("n", ScalarType.INT64)));
  static final SinkWriter.Context CONTEXT = new NoContext();

  private final FakeNode node = new FakeNode(SCHEMA);
  private final FakeTask task = new FakeTask();
  private final RootAllocator allocator = new RootAllocator();
  private final ExecutorService taskThread = Executors.newSingleThreadExecutor();
  private Batching batching = new Batching(3, 1 << 20, Duration.ofSeconds(1), 2);
  private Patience patience = new Patience(Duration.ofSeconds(10), Duration.ofSeconds(10));
  private MutationConverter<Long> converter = MutationWriterTest::change;
  private InvalidRecordHandler<Long> invalidRecords = InvalidRecordHandler.fail();
  private final List<MutationWriter<Long>> writers = new ArrayList<>();

  @AfterEach
  void leavesNothingBehind() throws Exception {
    node.answerAll();
    for (MutationWriter<Long> writer : writers) {
      writer.close();
    }
    taskThread.shutdownNow();
    assertThat(allocator.getAllocatedMemory()).isZero();
    // The threads of a pool that is shut down end by themselves, a moment later.
    await()
        .pollDelay(Duration.ZERO)
        .untilAsserted(() ->
            assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("vicinal-sink")));
  }

  private MutationWriter<Long> open() throws Exception {
    return open(node);
  }

  private MutationWriter<Long> open(Transport transport) throws Exception {
    SinkOptions options =
        new SinkOptions(new Target("grpc://node:1", null, "docs", null), batching, patience);
    MutationWriter<Long> writer =
        MutationWriter.open(
            new WriterParts<>(
                options,
                converter,
                invalidRecords,
                FakeNode::noDocuments,
                FakeNode.noSources(),
                allocator),
            task.services(),
            transport);
    writers.add(writer);
    return writer;
  }

  private static Mutation change(long n) {
    RecordId id = RecordId.of("key " + n % 5);
    return n % 4 == 0 ? new Mutation.Delete(id) : new Mutation.Upsert(record(id, n));
  }

  private static VectorRecord record(RecordId id, long n) {
    return VectorRecord.of(id, "v", DenseVector.of((float) n, 1)).withAttributes(Map.of("n", n));
  }

  private static void write(MutationWriter<Long> writer, long from, long to) throws Exception {
    for (long n = from; n <= to; n++) {
      writer.write(n, CONTEXT);
    }
  }

  private static List<Mutation> changes(long from, long to) {
    List<Mutation> changes = new ArrayList<>();
    for (long n = from; n <= to; n++) {
      changes.add(change(n));
    }
    return changes;
  }

  /** Runs in a thread of its own, which is the task's as long as it lasts. */
  private CompletableFuture<Void> inTask(ThrowingStep step) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            step.run();
          } catch (RuntimeException e) {
            throw e;
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        },
        taskThread);
  }

  @Test
  void handsOutAfterItsEndWhatWasStagedAndNotTaken() throws Exception {
    StagedPart part = new StagedPart(new UUID(1, 2));
    Semaphore calls = new Semaphore(0);
    Function<MutationBatch, Receipt> stage =
        batch -> {
          calls.release();
          return new Receipt(part, 0);
        };
    MutationWriter<Long> writer = open(() -> new StagingChannel(SCHEMA, stage, () -> {}));
    write(writer, 1, 3);
    calls.acquire();

    writer.close();

    assertThat(writer.takeStaged()).extracting(StagedBatch::part).containsExactly(part);
  }

  @Test
  void sendsABatchWhenItHasEnoughRows() throws Exception {
    MutationWriter<Long> writer = open();
    write(writer, 1, 8);
    await().until(() -> node.applied().size() == 2);
    assertThat(node.applied()).containsExactly(changes(1, 3), changes(4, 6));
  }

  @Test
  void passesOverAnElementThatStandsForNoChange() throws Exception {
    converter =
        new MutationConverter<>() {
          private static final long serialVersionUID = 1L;

          @Override
          public Mutation convert(Long n) {
            return change(n);
          }

          @Override
          public Optional<Mutation> changeOf(Long n) {
            return n == 0 ? Optional.empty() : Optional.of(convert(n));
          }
        };
    write(open(), 0, 3);
    await().until(() -> node.applied().size() == 1);
    assertThat(node.applied()).containsExactly(changes(1, 3));
  }

  @Test
  void sendsABatchWhenItHasEnoughBytes() throws Exception {
    batching = new Batching(1_000, 2 * MutationSize.of(change(1)), Duration.ofSeconds(1), 2);
    MutationWriter<Long> writer = open();
    write(writer, 1, 3);
    await().until(() -> node.applied().size() == 1);
    assertThat(node.applied()).containsExactly(changes(1, 2));
  }

  @Test
  void sendsABatchWhenItsFirstRecordIsOldEnough() throws Exception {
    MutationWriter<Long> writer = open();
    write(writer, 1, 1);
    task.timers.advance(600);
    write(writer, 2, 2);
    task.timers.advance(399);
    assertThat(node.applied()).isEmpty();
    task.timers.advance(1);
    await().until(() -> node.applied().size() == 1);
    assertThat(node.applied()).containsExactly(changes(1, 2));
  }

  @Test
  void countsTheAgeOfEachBatchFromItsOwnFirstRecord() throws Exception {
    MutationWriter<Long> writer = open();
    write(writer, 1, 3);
    task.timers.advance(600);
    write(writer, 4, 4);
    task.timers.advance(999);
    await().until(() -> node.applied().size() == 1);
    task.timers.advance(1);
    await().until(() -> node.applied().size() == 2);
    assertThat(node.applied()).containsExactly(changes(1, 3), changes(4, 4));
  }

  @Test
  void letsACheckpointPassOnlyWhenEverythingIsAcknowledged() throws Exception {
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    write(writer, 1, 4);
    CompletableFuture<Void> checkpoint = inTask(() -> writer.flush(false));
    await().until(() -> node.pending() == 2);
    node.acknowledge(1);
    await().until(() -> task.metrics.count("numRecordsSend") == 3);
    assertThat(checkpoint).isNotDone();

    node.acknowledge(1);
    checkpoint.join();
    assertThat(node.changes()).isEqualTo(changes(1, 4));
  }

  @Test
  void makesTheStreamWaitWhenTooManyBatchesAreInFlight() throws Exception {
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    write(writer, 1, 8);
    CompletableFuture<Void> ninth = inTask(() -> write(writer, 9, 9));
    await().until(() -> node.pending() == 2);
    assertThat(ninth).isNotDone();
    assertThat(task.metrics.gauge("inFlightBatches")).isEqualTo(2L);

    node.acknowledge(1);
    ninth.join();
    node.answerAll();
    await().until(() -> node.applied().size() == 3);
    assertThat(node.changes()).isEqualTo(changes(1, 9));
  }

  @Test
  void lookAgainLaterWhenABatchIsOldButThereIsNoRoom() throws Exception {
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    write(writer, 1, 7);
    await().until(() -> node.pending() == 2);
    task.timers.advance(1_500);
    assertThat(node.pending()).isEqualTo(2);

    node.answerAll();
    task.mailbox.yield();
    await()
        .until(() -> {
          task.mailbox.tryYield();
          task.timers.advance(1_000);
          return node.applied().size() == 3;
        });
    assertThat(node.changes()).isEqualTo(changes(1, 7));
  }

  @Test
  void sendsAgainInOrderWhatABrokenConnectionLeftUnanswered() throws Exception {
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    write(writer, 1, 6);
    await().until(() -> node.pending() == 2);
    node.breakConnection(1, FakeNode.lost());
    await().until(() -> node.pending() == 2);
    node.answerAll();
    writer.flush(false);

    assertThat(node.applied()).containsExactly(changes(1, 3), changes(1, 3), changes(4, 6));
    assertThat(task.metrics.gauge("numBatchesResent")).isEqualTo(2L);
    assertThat(node.connections()).isEqualTo(2);
  }

  @Test
  void neverLetsABatchOvertakeAnotherHoweverConnectionsBreak() throws Exception {
    long seed = Long.getLong("vicinal.seed", System.nanoTime());
    System.out.println("replay with -Dvicinal.seed=" + seed);
    Random random = new Random(seed);
    batching = new Batching(2, 1 << 20, Duration.ofSeconds(1), 4);
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    int records = 100;
    CompletableFuture<Void> job =
        inTask(() -> {
          write(writer, 1, records);
          writer.flush(true);
        });
    int breaks = 0;
    while (!job.isDone()) {
      await().until(() -> job.isDone() || node.pending() > 0);
      int pending = node.pending();
      if (pending > 0 && breaks < 15 && random.nextInt(3) == 0) {
        breaks++;
        node.breakConnection(random.nextInt(pending + 1), FakeNode.lost());
      } else if (pending > 0) {
        node.acknowledge(1 + random.nextInt(pending));
      }
    }
    job.join();

    // Each batch is the next one, or one that was applied before.
    int next = 0;
    for (List<Mutation> batch : node.applied()) {
      int index = batches(records).indexOf(batch);
      assertThat(index).isBetween(0, next);
      next = Math.max(next, index + 1);
    }
    assertThat(next).isEqualTo(records / 2);
    assertThat(node.applied().get(node.applied().size() - 1)).isEqualTo(changes(99, 100));
  }

  private static List<List<Mutation>> batches(int records) {
    List<List<Mutation>> batches = new ArrayList<>();
    for (int n = 1; n <= records; n += 2) {
      batches.add(changes(n, n + 1));
    }
    return batches;
  }

  @Test
  void waitsForANodeThatIsAwayAndComesBack() throws Exception {
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    write(writer, 1, 6);
    await().until(() -> node.pending() == 2);
    node.refuse(FakeNode.away());
    node.breakConnection(0, FakeNode.lost());
    await().until(() -> node.attempts() >= 3);
    node.refuse(null);
    node.answerAll();
    writer.flush(false);
    assertThat(node.changes()).isEqualTo(changes(1, 6));
  }

  @Test
  void failsWhenTheNodeIsAwayForTooLong() throws Exception {
    patience = new Patience(Duration.ofMillis(100), Duration.ofSeconds(10));
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    write(writer, 1, 3);
    await().until(() -> node.pending() == 1);
    node.refuse(FakeNode.away());
    node.breakConnection(0, FakeNode.lost());
    assertThatThrownBy(() -> writer.flush(false))
        .isInstanceOf(VicinalException.class)
        .hasMessageContaining("the retry timeout is PT0.1S: nothing answers")
        .extracting(e -> ((VicinalException) e).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void waitsForANodeThatIsAwayWhenTheJobStarts() throws Exception {
    node.refuse(FakeNode.away());
    CompletableFuture<Void> opening = inTask(this::open);
    await().until(() -> node.attempts() >= 2);
    node.refuse(null);
    opening.join();
    assertThat(node.connections()).isEqualTo(1);
  }

  @Test
  void failsAtOnceOnAnErrorThatNoRetryHelps() throws Exception {
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    write(writer, 1, 3);
    await().until(() -> node.pending() == 1);
    node.breakConnection(0, new VicinalException(ErrorCode.FORBIDDEN, "the key may only read"));
    assertThatThrownBy(() -> writer.flush(false)).hasMessage("the key may only read");
    assertThat(node.connections()).isEqualTo(1);
  }

  @Test
  void failsWhenTheCollectionHasAnotherSchemaAfterwards() throws Exception {
    node.holdingAnswers();
    MutationWriter<Long> writer = open();
    write(writer, 1, 3);
    await().until(() -> node.pending() == 1);
    node.change(new CollectionSchema(IdType.STRING, SCHEMA.vectorFields(), List.of()));
    node.breakConnection(0, FakeNode.lost());
    assertThatThrownBy(() -> writer.flush(false))
        .hasMessageContaining("the schema of the collection changed while the job ran");
  }

  @Test
  void failsTheJobOnARecordThatCannotBeWritten() throws Exception {
    converter =
        n -> new Mutation.Upsert(VectorRecord.of(RecordId.of("k"), "v", DenseVector.of(Float.NaN)));
    MutationWriter<Long> writer = open();
    assertThatThrownBy(() -> write(writer, 1, 1))
        .hasMessage("record k, vector field 'v': dimension 1; expected 2");
  }

  @Test
  void leavesOutAndCountsWhatItIsToldToSkip() throws Exception {
    invalidRecords = InvalidRecordHandler.skip();
    converter = MutationWriterTest::changeOrNonsense;
    MutationWriter<Long> writer = open();
    write(writer, 1, 6);
    writer.flush(false);
    assertThat(node.changes()).containsExactly(change(1), change(5));
    assertThat(task.metrics.count("numInvalidRecords")).isEqualTo(4);
    assertThat(task.metrics.count("numRecordsSendErrors")).isEqualTo(4);
    assertThat(task.metrics.count("numRecordsSend")).isEqualTo(2);
  }

  /** A change, but for 2: a zero vector, 3: no vector, 4: an exception, 6: an unknown attribute. */
  private static Mutation changeOrNonsense(long n) {
    RecordId id = RecordId.of("key");
    return switch ((int) n) {
      case 2 -> new Mutation.Upsert(VectorRecord.of(id, "v", DenseVector.of(0, 0)));
      case 3 -> new Mutation.Upsert(new VectorRecord(id, Map.of(), Map.of()));
      case 4 -> throw new IllegalArgumentException("four");
      case 6 -> new Mutation.Upsert(record(id, 6).withAttributes(Map.of("m", 6L)));
      default -> change(n);
    };
  }

  @Test
  void givesInvalidElementsToAHandlerThatACheckpointWaitsFor() throws Exception {
    RecordingHandler handler = new RecordingHandler();
    invalidRecords = handler;
    converter = MutationWriterTest::changeOrNonsense;
    MutationWriter<Long> writer = open();
    write(writer, 1, 6);
    writer.flush(false);
    writer.close();
    assertThat(handler.events)
        .containsExactly(
            "open",
            "2 INVALID_VECTOR",
            "3 INVALID_RECORD",
            "4 INVALID_RECORD",
            "6 UNKNOWN_FIELD",
            "flush",
            "close");
  }

  @Test
  void failsForAMissingOptionAndHandsNoElementToTheHandler() throws Exception {
    RecordingHandler handler = new RecordingHandler();
    invalidRecords = handler;
    converter =
        n -> {
          throw new VicinalException(ErrorCode.INVALID_CONFIGURATION, "set 'key-format'");
        };
    MutationWriter<Long> writer = open();
    assertThatThrownBy(() -> write(writer, 1, 1)).hasMessage("set 'key-format'");
    assertThat(handler.events).containsExactly("open");
  }

  @Test
  void usesTheMemoryOfItsBatchesAgain() throws Exception {
    MutationWriter<Long> writer = open();
    write(writer, 1, 1);
    long oneBatch = allocator.getAllocatedMemory();
    write(writer, 2, 3_000);
    writer.flush(false);
    assertThat(node.changes()).isEqualTo(changes(1, 3_000));
    assertThat(allocator.getPeakMemoryAllocation())
        .isLessThanOrEqualTo(oneBatch * (batching.maxInFlight() + 1));
  }

  @Test
  void tellsWhatItSent() throws Exception {
    MutationWriter<Long> writer = open();
    write(writer, 1, 1);
    task.timers.advance(250);
    writer.flush(false);
    assertThat(task.metrics.count("numRecordsSend")).isEqualTo(1);
    assertThat(task.metrics.count("numBytesSend")).isEqualTo(MutationSize.of(change(1)));
    assertThat(task.metrics.gauge("freshness")).isEqualTo(250L);
    assertThat((Long) task.metrics.gauge("currentSendTime")).isNotNegative();
    assertThat(task.metrics.gauge("inFlightBatches")).isEqualTo(0L);
  }

  /** Remembers what happened to it. */
  private static final class RecordingHandler implements InvalidRecordHandler<Long> {
    private static final long serialVersionUID = 1L;
    private final ArrayList<String> events = new ArrayList<>();

    @Override
    public void open() {
      events.add("open");
    }

    @Override
    public void handle(Long element, VicinalException error) {
      events.add(element + " " + error.code());
    }

    @Override
    public void flush() {
      events.add("flush");
    }

    @Override
    public void close() {
      events.add("close");
    }
  }

  @FunctionalInterface
  private interface ThrowingStep {
    void run() throws Exception;
  }

  private static final class NoContext implements SinkWriter.Context {
    @Override
    public long currentWatermark() {
      return Long.MIN_VALUE;
    }

    @Override
    public Long timestamp() {
      return 0L;
    }
  }
}
