package io.vicinal.flink;

import static org.apache.flink.runtime.testutils.CommonTestUtils.getLatestCompletedCheckpointPath;
import static org.apache.flink.runtime.testutils.CommonTestUtils.waitForAllTaskRunning;
import static org.apache.flink.util.ExceptionUtils.stringifyException;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TransactionId;
import io.vicinal.testkit.NodeKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExternalizedCheckpointRetention;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.core.execution.CheckpointingMode;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.client.JobStatusMessage;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.test.junit5.InjectMiniCluster;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The exactly-once sink through failures and savepoints, in a MiniCluster. */
final class ExactlyOnceSinkIT {
  @RegisterExtension
  static final MiniClusterExtension CLUSTER =
      SmallCluster.create(
          new Configuration().set(CheckpointingOptions.MAX_RETAINED_CHECKPOINTS, 10_000));

  private static final Duration LONGEST = Duration.ofMinutes(2);
  private static final int KEYS = 50;
  private static final AtomicBoolean FAILED = new AtomicBoolean();
  private static final AtomicLong CONVERTED = new AtomicLong();

  private Path directory;
  private MiniCluster flink;
  private TestNode node;

  @BeforeEach
  void startNode(@TempDir Path temporary, @InjectMiniCluster MiniCluster cluster) {
    flink = cluster;
    directory = temporary;
    node = TestNode.start(directory.resolve("node"));
    node.create(new CollectionSpec("points", KeyedChanges.SCHEMA, 2));
  }

  /** The job of a failed test would keep the slots that the next tests need. */
  @AfterEach
  void stopJobsAndNode() throws Exception {
    for (JobStatusMessage job : flink.listJobs().get()) {
      if (!job.getJobState().isGloballyTerminalState()) {
        flink.cancelJob(job.getJobId()).get();
      }
    }
    node.close();
  }

  @Test
  @Tag("slow") // FlinkProcessesIT judges what a reader sees while it kills Flink and the node.
  void readersSeeOnlyPrefixesOfTheStreamThroughAFailoverAndARestartOfTheNode() throws Exception {
    FAILED.set(false);
    JobClient running = restartingOnce(job(sink("job"), 2, new Configuration(), 1_000));

    long seen = watch(0, 1_500);
    node.restart(() -> {});
    watch(seen, seen + 1_000);

    assertThat(FAILED).isTrue();
    stop(running);
  }

  @Test
  void whatWasStagedForACheckpointThatFailedIsGoneAfterTheNext() throws Exception {
    FAILED.set(false);
    CONVERTED.set(0);
    VicinalSinkBuilder<Long> sink =
        sink("job")
            .setConverter(n -> {
              CONVERTED.accumulateAndGet(n, Math::max);
              return KeyedChanges.change(n, KEYS);
            });
    DataStream<Long> changes = changes(1, new Configuration(), -1);
    changes.keyBy(n -> n % KEYS).sinkTo(sink.build());
    changes.map(new CheckpointSpoiler()).disableChaining();
    JobClient running = restartingOnce(changes.getExecutionEnvironment());

    await().atMost(LONGEST).untilTrue(FAILED);
    watch(0, CONVERTED.get() + 1);
    stop(running);

    assertThat(node.stagedParts()).isZero();
  }

  @Test
  void goesOnFromItsLastSavepointAtAnotherParallelismAndRefusesAnOlderOne() throws Exception {
    JobClient first = job(sink("job"), 2, new Configuration(), -1).executeAsync();
    watch(0, 100);
    String older = stop(first);
    JobClient second = job(sink("job").setTransactionBytes(1), 1, from(older), -1).executeAsync();
    watch(position(), position() + 100);
    stop(second);
    long reached = position();

    assertThatThrownBy(() -> job(sink("job"), 2, from(older), -1).execute())
        .hasStackTraceContaining("restored from an older state");
    assertThat(position()).isEqualTo(reached);

    JobClient renamed = job(sink("again"), 2, from(older), -1).executeAsync();
    await().atMost(LONGEST).until(() -> newest(KeyedChanges.versions(node)) > reached + KEYS);
    stop(renamed);
    assertThat(position()).isGreaterThan(reached);
  }

  @Test
  // failsAtOnceOnAnErrorThatNoRetryHelps has a refused key, and FlinkProcessesIT resumes a job.
  @Tag("slow")
  void failsWhenItsKeyIsRevokedAndGoesOnFromItsLastCheckpointWithAnother() throws Exception {
    NodeKeys keys = node.askForKeys();
    String revoked = keys.create("first", "write");
    Path checkpoints = directory.resolve("checkpoints");
    JobClient first =
        job(sink("job").setApiKey(revoked), 2, retainingIn(checkpoints), -1).executeAsync();
    watch(0, 100);

    keys.revoke("first");

    assertThatThrownBy(() -> first.getJobExecutionResult().get())
        .hasStackTraceContaining("expected one that was made and not revoked")
        .satisfies(e -> assertThat(stringifyException(e)).doesNotContain(revoked));
    long reached = position();
    String last = getLatestCompletedCheckpointPath(first.getJobID(), flink).orElseThrow();
    JobClient second =
        job(sink("job").setApiKey(keys.create("second", "write")), 2, from(last), -1)
            .executeAsync();
    watch(reached, reached + 500);
    stop(second);
  }

  @Test
  void goesOnWithAPromotedStandbyFromTheCheckpointThatItsRefusalNames() throws Exception {
    Path store = Files.createDirectory(directory.resolve("store"));
    node.close();
    node = TestNode.sharing(directory.resolve("first"), store);
    SchemaChange sharing = new SchemaChange.SetProperty("vicinal.shared", Optional.of("true"));
    node.create(
        new CollectionSpec(
            "points", SchemaChange.applyAll(KeyedChanges.SCHEMA, List.of(sharing)), 2));
    Path checkpoints = directory.resolve("checkpoints");
    Configuration keepingAll =
        retainingIn(checkpoints)
            .set(
                CheckpointingOptions.EXTERNALIZED_CHECKPOINT_RETENTION,
                ExternalizedCheckpointRetention.RETAIN_ON_CANCELLATION);
    JobClient first = job(sink("job"), 2, keepingAll, -1).executeAsync();
    watch(0, 100);
    node.collection("points").leaseVersion(1);
    long lost = watch(0, position() + 200);
    first.cancel().get();
    await().atMost(LONGEST).until(() -> first.getJobStatus().get().isGloballyTerminalState());
    String latest = getLatestCompletedCheckpointPath(first.getJobID(), flink).orElseThrow();
    node.close();

    node = TestNode.sharing(directory.resolve("second"), store);
    node.promote("points");
    long promoted = position();
    assertThat(promoted).isBetween(100L, lost - 1);
    String checkpoint =
        node.collection("points").lastCommit("flink/job").properties().get("flink.checkpoint");
    assertThatThrownBy(() -> job(sink("job"), 2, from(latest), -1).execute())
        .hasStackTraceContaining("restore the job from checkpoint " + checkpoint + ",");
    Path named = checkpoints.resolve(first.getJobID() + "/chk-" + checkpoint);
    assertThat(named).isNotEmptyDirectory();
    JobClient second = job(sink("job"), 1, from(named.toUri().toString()), -1).executeAsync();

    watch(promoted, lost + 200);
    stop(second);
  }

  static List<Path> savepoints() throws IOException {
    return GoldenSavepoints.of("sink");
  }

  @ParameterizedTest
  @MethodSource("savepoints")
  void goesOnFromTheSavepointOfARelease(Path golden) throws Exception {
    Path facts = golden.resolve("transaction-and-position.txt");
    if (GoldenSavepoints.isRecording()) {
      JobClient job = job(sink("golden"), 2, new Configuration(), -1).executeAsync();
      watch(0, 100);
      GoldenSavepoints.keep(stop(job), golden);
      CommitSummary last = node.collection("points").lastCommit("flink/golden");
      List<String> lines = new ArrayList<>(List.of("" + last.number(), "" + position()));
      last.properties().forEach((key, value) -> lines.add(key + "=" + value));
      Files.write(facts, lines);
      return;
    }
    List<String> lines = Files.readAllLines(facts);
    long transaction = Long.parseLong(lines.get(0));
    long position = Long.parseLong(lines.get(1));
    Map<String, String> properties =
        lines.stream()
            .skip(2)
            .map(line -> line.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    node.collection("points")
        .commit(
            new TransactionId("flink/golden", transaction, properties),
            LongStream.rangeClosed(1, position)
                .mapToObj(n -> KeyedChanges.change(n, KEYS))
                .toList());

    JobClient job = job(sink("golden"), 1, from(golden.toUri().toString()), -1).executeAsync();
    watch(position, position + 100);
    stop(job);

    assertThat(lastCommitted("golden")).isGreaterThan(transaction);
  }

  @Test
  void refusesCheckpointsThatAreNotAlignedOrOutlastTheirBatches() {
    Configuration unaligned =
        new Configuration()
            .set(
                CheckpointingOptions.CHECKPOINTING_CONSISTENCY_MODE,
                CheckpointingMode.AT_LEAST_ONCE);

    assertThatThrownBy(() -> job(sink("job"), 1, unaligned, -1).execute())
        .hasMessageContaining("expected EXACTLY_ONCE");
    VicinalSinkBuilder<Long> hasty = sink("job").setTransactionTimeout(Duration.ofMinutes(1));
    assertThatThrownBy(() -> job(hasty, 1, new Configuration(), -1).execute())
        .hasMessageContaining("a transaction timeout of PT1M; expected more than the PT10M0.1S");
  }

  /** Reads until the collection has so many changes, none of which it ever loses again. */
  private long watch(long from, long until) {
    AtomicLong seen = new AtomicLong(from);
    await()
        .atMost(LONGEST)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          long now = position();
          assertThat(now).isGreaterThanOrEqualTo(seen.getAndSet(now));
          return now >= until;
        });
    return seen.get();
  }

  /** The length of the prefix of the stream that the collection holds, which it must. */
  private long position() {
    Map<String, Object> versions = KeyedChanges.versions(node);
    long newest = newest(versions);
    // The last change may be a deletion.
    long position = versions.equals(KeyedChanges.lastChanges(newest, KEYS)) ? newest : newest + 1;
    assertThat(versions).isEqualTo(KeyedChanges.lastChanges(position, KEYS));
    return position;
  }

  private static long newest(Map<String, Object> versions) {
    return versions.values().stream().mapToLong(Long.class::cast).max().orElse(0);
  }

  private long lastCommitted(String id) {
    return node.collection("points").lastCommitted("flink/" + id);
  }

  private VicinalSinkBuilder<Long> sink(String id) {
    return KeyedChanges.sink(node.uri(), KEYS)
        .setBatchRows(20)
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalId(id);
  }

  private static Configuration retainingIn(Path checkpoints) {
    return new Configuration()
        .set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, checkpoints.toUri().toString())
        .set(
            CheckpointingOptions.EXTERNALIZED_CHECKPOINT_RETENTION,
            ExternalizedCheckpointRetention.DELETE_ON_CANCELLATION);
  }

  private static Configuration from(String savepoint) {
    return new Configuration().set(StateRecoveryOptions.SAVEPOINT_PATH, savepoint);
  }

  private String stop(JobClient job) throws Exception {
    // A restored committer commits while it initializes, when Flink still refuses savepoints.
    waitForAllTaskRunning(flink, job.getJobID(), false);
    String folder = directory.resolve("savepoints").toUri().toString();
    String savepoint = job.stopWithSavepoint(false, folder, SavepointFormatType.CANONICAL).get();
    job.getJobExecutionResult().get();
    return savepoint;
  }

  private static JobClient restartingOnce(StreamExecutionEnvironment env) throws Exception {
    env.configure(
        new Configuration()
            .set(RestartStrategyOptions.RESTART_STRATEGY, "fixed-delay")
            .set(RestartStrategyOptions.RESTART_STRATEGY_FIXED_DELAY_ATTEMPTS, 1)
            .set(RestartStrategyOptions.RESTART_STRATEGY_FIXED_DELAY_DELAY, Duration.ZERO));
    return env.executeAsync();
  }

  private static StreamExecutionEnvironment job(
      VicinalSinkBuilder<Long> sink, int parallelism, Configuration settings, long failAt) {
    DataStream<Long> changes = changes(parallelism, settings, failAt);
    changes.keyBy(n -> n % KEYS).sinkTo(sink.build()).uid("sink");
    return changes.getExecutionEnvironment();
  }

  /** Changes without end; the job fails once at that of a number. */
  private static DataStream<Long> changes(int parallelism, Configuration settings, long failAt) {
    settings
        .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, Duration.ofMillis(100))
        .set(RestartStrategyOptions.RESTART_STRATEGY, "none")
        .set(PipelineOptions.GENERIC_TYPES, false);
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment(settings);
    env.setParallelism(parallelism);
    DataGeneratorSource<Long> changes =
        new DataGeneratorSource<>(
            i -> {
              if (i == failAt && FAILED.compareAndSet(false, true)) {
                throw new IllegalStateException("injected");
              }
              return i + 1;
            },
            Long.MAX_VALUE,
            RateLimiterStrategy.perSecond(1_000),
            Types.LONG);
    return env.fromSource(changes, WatermarkStrategy.noWatermarks(), "changes")
        .uid("changes")
        .setParallelism(1);
  }

  /** Beside a sink of one writer: fails a checkpoint for which that has handed on batches. */
  private static final class CheckpointSpoiler
      implements MapFunction<Long, Long>, CheckpointedFunction {
    private static final long serialVersionUID = 1L;
    private long last;

    @Override
    public Long map(Long n) {
      last = n;
      return n;
    }

    @Override
    public void initializeState(FunctionInitializationContext context) {}

    @Override
    public void snapshotState(FunctionSnapshotContext context) {
      if (last > KEYS && !FAILED.get()) {
        await().atMost(LONGEST).until(() -> CONVERTED.get() > last);
        FAILED.set(true);
        throw new IllegalStateException("injected");
      }
    }
  }
}
