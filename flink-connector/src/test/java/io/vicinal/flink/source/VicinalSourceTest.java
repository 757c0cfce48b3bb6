package io.vicinal.flink.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.GoldenSavepoints;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.testutils.CommonTestUtils;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.test.junit5.InjectMiniCluster;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The source in jobs that a test stops in the middle of a range, and checkpoints there. */
final class VicinalSourceTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String DOCS = "docs";
  private static final int RECORDS = 40;
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING,
          List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)),
          List.of(new Attribute("version", ScalarType.INT32)));

  private static TestNode node;
  private Path directory;
  private MiniCluster cluster;

  @BeforeAll
  static void startNode(@TempDir Path data) {
    node = TestNode.start(data);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void fill(@InjectMiniCluster MiniCluster running, @TempDir Path savepoints) {
    directory = savepoints;
    cluster = running;
    RowLog.ROWS.clear();
    if (node.exists(DOCS)) {
      node.database().dropCollection(DOCS);
    }
    node.create(new CollectionSpec(DOCS, SCHEMA, 2));
    write(0, RECORDS, 1);
  }

  @Test
  void aSnapshotIsReadOnceThroughAFailoverAndIsDeletedAtTheEnd() throws Exception {
    Map<String, String> atTheStart = truth();
    GatedSource.allow(10);
    JobClient job = start(source(), 2, new Configuration());
    awaitRows(10);
    checkpoint(job);
    write(0, 2 * RECORDS, 2);
    GatedSource.allow(10);
    awaitRows(20);

    failOver();
    job.getJobExecutionResult().get();

    assertThat(RowLog.replay()).isEqualTo(atTheStart);
    eventually(() -> assertThat(snapshots()).isEmpty());
  }

  @Test
  void aChangelogRepeatsItsStepsAfterAFailoverAndOutlastsTheNode() throws Exception {
    JobClient job = startInTheMiddleOfUpdates();
    checkpoint(job);
    GatedSource.open();
    write(RECORDS, RECORDS + 1, 3);
    awaitTruth();
    docs().write(List.of(new Mutation.Delete(id(RECORDS))));
    awaitTruth();
    List<String> beforeTheFailure = List.copyOf(RowLog.ROWS);

    failOver();
    eventually(() -> assertThat(RowLog.ROWS).containsExactlyInAnyOrderElementsOf(beforeTheFailure));
    assertThat(RowLog.ROWS).contains("INSERT a40 3", "DELETE a40 3");

    int starts = RowLog.STARTS.get();
    node.restart(() -> {});
    write(0, RECORDS, 4);
    awaitTruth();
    assertThat(RowLog.STARTS).hasValue(starts);
    assertThat(snapshots()).hasSizeGreaterThan(3);
    awaitSnapshotsAfterCheckpoints(job, 1);
    cancel(job);
  }

  @Test
  void aSavepointOutlastsLaterCheckpointsAndIsRestoredWithAnotherParallelism() throws Exception {
    JobClient first = startInTheMiddleOfUpdates();
    String savepoint = savepoint(first);
    GatedSource.open();
    for (int version = 3; version <= 5; version++) {
      write(version, RECORDS + version, version);
      awaitTruth();
    }
    awaitSnapshotsAfterCheckpoints(first, 3);
    cancel(first);
    write(0, 5, 6);

    JobClient second = start(changelog(StartupMode.INITIAL), 1, from(savepoint));
    awaitTruth();
    cancel(second);
  }

  static List<Path> savepoints() throws IOException {
    return GoldenSavepoints.of("source");
  }

  @Tag("layer")
  @ParameterizedTest
  @MethodSource("savepoints")
  void goesOnFromTheSavepointOfARelease(Path golden) throws Exception {
    Path names = golden.resolve("positions.txt");
    if (GoldenSavepoints.isRecording()) {
      JobClient job = startInTheMiddleOfUpdates();
      GoldenSavepoints.keep(savepoint(job), golden);
      Files.write(names, snapshots());
      cancel(job);
      return;
    }
    List<String> positions = Files.readAllLines(names);
    docs().createSnapshot(positions.get(0), Optional.empty());
    write(0, RECORDS, 2);
    docs().createSnapshot(positions.get(1), Optional.empty());
    write(0, 5, 3);

    GatedSource.open();
    JobClient job = start(changelog(StartupMode.INITIAL), 1, from(golden.toUri().toString()));
    awaitTruth();
    assertThat(RowLog.ROWS).hasSize(RECORDS + 2 * RECORDS + 2 * 5);
    cancel(job);
  }

  @Test
  @Tag("slow") // goesOnFromTheSavepointOfARelease restores the same savepoint with its positions.
  void aRestoredJobWhosePositionsAreGoneSaysWhatToDo() throws Exception {
    Path golden = savepoints().get(0);
    GatedSource.open();
    JobClient job = start(changelog(StartupMode.INITIAL), 1, from(golden.toUri().toString()));
    assertThatThrownBy(() -> job.getJobExecutionResult().get())
        .hasStackTraceContaining("has expired or was deleted")
        .hasStackTraceContaining("start it without state");
  }

  @Test
  void theLatestChangesComeUntilTheCollectionIsDropped() throws Exception {
    GatedSource.open();
    JobClient job = start(changelog(StartupMode.LATEST), 2, new Configuration());
    eventually(() -> assertThat(snapshots()).isNotEmpty());
    write(7, 8, 2);
    awaitRows(2);
    assertThat(RowLog.ROWS).containsExactly("UPDATE_PREIMAGE a7 1", "UPDATE_POSTIMAGE a7 2");

    node.database().dropCollection(DOCS);
    assertThatThrownBy(() -> job.getJobExecutionResult().get())
        .hasStackTraceContaining("no collection 'docs'");
  }

  @Test
  void aNodeThatStaysAwayFailsTheJob() throws Exception {
    GatedSource.open();
    String nobody = "grpc://127.0.0.1:" + TestPorts.reserve();
    JobClient job =
        start(source().setUri(nobody).setRetryTimeout(Duration.ZERO), 1, new Configuration());
    assertThatThrownBy(() -> job.getJobExecutionResult().get())
        .hasStackTraceContaining("the retry timeout is PT0S");
  }

  @Test
  void aSplitLacksJustTheIdsThatItHasEmittedWhereverTheyCome() {
    docs().createSnapshot("all", Optional.empty());
    Fingerprints emitted = new Fingerprints();
    IntStream.range(0, RECORDS).filter(i -> i % 10 > 0).forEach(i -> emitted.add(id(i)));
    assertThat(fetch(emitted)).containsExactlyInAnyOrder(id(0), id(10), id(20), id(30));

    emitted.add(RecordId.of("of another snapshot"));
    assertThatThrownBy(() -> fetch(emitted))
        .hasMessageContaining("36 of its rows count as emitted")
        .hasMessageContaining("expected 37");
  }

  @Test
  void aChangelogOutlastsANewColumnAndStopsAtOneThatChanged() {
    CollectionSchema opened = docs().schema();
    docs().createSnapshot("all", Optional.empty());
    node.database().addAttributes(DOCS, List.of(new Attribute("more", ScalarType.INT32)));
    assertThat(firstChange(opened).record().attributes()).isEqualTo(Map.of("version", 1));

    for (SchemaChange change :
        List.of(
            new SchemaChange.Widen("version", ScalarType.INT64),
            new SchemaChange.Rename("version", "edition"))) {
      node.database().updateSchema(DOCS, List.of(change));
      assertThatThrownBy(() -> firstChange(opened))
          .hasMessageContaining("Start the job again")
          .hasMessageContaining("column 'version'");
    }
  }

  private static SplitFetch.Change firstChange(CollectionSchema opened) {
    Reading changelog = new Reading.Changelog(StartupMode.INITIAL, Duration.ofSeconds(1));
    VicinalSplit whole = new VicinalSplit(0, 1, ChangeRange.upTo("all"), new Fingerprints());
    try (SplitFetch fetch = new SplitFetch(options(changelog), whole)) {
      return fetch.next(docs(), opened).get(0);
    }
  }

  private static SourceOptions options(Reading reading) {
    return new SourceOptions(
        Target.of(node.uri(), null, DOCS, null),
        Patience.DEFAULT,
        reading,
        Projection.Kind.ALL,
        List.of(),
        Duration.ofHours(1));
  }

  private static List<RecordId> fetch(Fingerprints emitted) {
    SourceOptions options = options(new Reading.Scan(null, null, null));
    VicinalSplit whole = new VicinalSplit(0, 1, ChangeRange.upTo("all"), emitted);
    List<RecordId> ids = new ArrayList<>();
    try (SplitFetch fetch = new SplitFetch(options, whole)) {
      for (var next = fetch.next(docs(), docs().schema());
          !next.isEmpty();
          next = fetch.next(docs(), docs().schema())) {
        next.forEach(change -> ids.add(change.record().id()));
      }
    }
    return ids;
  }

  /** A changelog that has emitted all records, and ten of the updates that each has got since. */
  private JobClient startInTheMiddleOfUpdates() throws Exception {
    GatedSource.allow(RECORDS + 2 * 10);
    JobClient job = start(changelog(StartupMode.INITIAL), 2, new Configuration());
    awaitRows(RECORDS);
    write(0, RECORDS, 2);
    awaitRows(RECORDS + 2 * 10);
    return job;
  }

  private static VicinalSourceBuilder<String> source() {
    return VicinalSource.<String>builder()
        .setUri(node.uri())
        .setCollection(DOCS)
        .setConverter(
            (type, record) -> {
              GatedSource.count();
              return RowLog.row(type, record);
            },
            Types.STRING);
  }

  private static VicinalSourceBuilder<String> changelog(StartupMode startup) {
    return source().setChangelog(startup).setPollInterval(Duration.ofMillis(20));
  }

  /** The job is restarted once, and has no checkpoints but those that a test asks for. */
  private JobClient start(
      VicinalSourceBuilder<String> source, int parallelism, Configuration settings)
      throws Exception {
    settings
        .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, Duration.ofDays(1))
        .set(RestartStrategyOptions.RESTART_STRATEGY, "fixed-delay")
        .set(RestartStrategyOptions.RESTART_STRATEGY_FIXED_DELAY_DELAY, Duration.ZERO);
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment(settings);
    env.setParallelism(1).setBufferTimeout(5);
    env.fromSource(
            new GatedSource(source.build()), WatermarkStrategy.noWatermarks(), "docs", Types.STRING)
        .uid("source")
        .setParallelism(parallelism)
        .map(new RowLog())
        .uid("log")
        .sinkTo(new DiscardingSink<>())
        .uid("sink");
    return env.executeAsync();
  }

  private static Configuration from(String savepoint) {
    RowLog.ROWS.clear();
    return new Configuration().set(StateRecoveryOptions.SAVEPOINT_PATH, savepoint);
  }

  private void checkpoint(JobClient job) throws Exception {
    CommonTestUtils.waitForAllTaskRunning(cluster, job.getJobID(), false);
    cluster.triggerCheckpoint(job.getJobID()).get();
  }

  private String savepoint(JobClient job) throws Exception {
    CommonTestUtils.waitForAllTaskRunning(cluster, job.getJobID(), false);
    return job.triggerSavepoint(directory.toUri().toString(), SavepointFormatType.CANONICAL).get();
  }

  /** Fails a reader, and lets all rows pass after the restart. */
  private static void failOver() {
    int starts = RowLog.STARTS.get();
    GatedSource.failOnce();
    eventually(() -> assertThat(RowLog.STARTS).hasValue(starts + 1));
    GatedSource.open();
  }

  private static void cancel(JobClient job) throws Exception {
    job.cancel().get();
    eventually(() -> assertThat(job.getJobStatus().get().isGloballyTerminalState()).isTrue());
  }

  private void awaitSnapshotsAfterCheckpoints(JobClient job, int left) {
    eventually(() -> {
      checkpoint(job);
      assertThat(snapshots()).hasSize(left);
    });
  }

  private static void awaitRows(int rows) {
    eventually(() -> assertThat(RowLog.ROWS).hasSize(rows));
  }

  private static void awaitTruth() {
    Map<String, String> truth = truth();
    eventually(() -> assertThat(RowLog.replay()).isEqualTo(truth));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(assertion);
  }

  private static Map<String, String> truth() {
    Map<String, String> versions = new TreeMap<>();
    node.records(DOCS)
        .forEach((id, record) -> versions.put(id, "" + record.attributes().get("version")));
    return versions;
  }

  private static List<String> snapshots() {
    return docs().snapshots().stream().map(Snapshot::name).toList();
  }

  private static RemoteCollection docs() {
    return node.collection(DOCS);
  }

  private static RecordId id(int number) {
    return RecordId.of("a" + number);
  }

  /** In a transaction, so that no position has half of it. */
  private static void write(int from, int to, int version) {
    docs()
        .commit(
            new TransactionId("test", docs().lastCommitted("test") + 1),
            IntStream.range(from, to)
                .mapToObj(i -> VectorRecord.of(id(i), "v", DenseVector.of(i)))
                .map(record -> record.withAttributes(Map.of("version", version)))
                .<Mutation>map(Mutation.Upsert::new)
                .toList());
  }
}
