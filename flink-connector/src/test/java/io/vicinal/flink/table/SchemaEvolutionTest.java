package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Existing;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.testkit.FullRunSource;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the columns of a collection while a job writes it. */
final class SchemaEvolutionTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final Logger LOG = LoggerFactory.getLogger(SchemaEvolutionTest.class);
  private static final AtomicInteger ATTEMPT = new AtomicInteger();
  private static final AtomicLong EMITTED = new AtomicLong();
  private static final AtomicBoolean FAIL = new AtomicBoolean();

  /** Afterwards {@code a} and {@code b} have each other's names, so no write by name is right. */
  private static final Map<String, List<SchemaChange>> CHANGES = new LinkedHashMap<>();

  static {
    CHANGES.put("add", List.of(new SchemaChange.Add(new Attribute("c", ScalarType.INT32))));
    CHANGES.put(
        "drop",
        List.of(
            new SchemaChange.Drop("gone"),
            new SchemaChange.Add(new Attribute("gone", ScalarType.INT32))));
    CHANGES.put(
        "rename",
        List.of(
            new SchemaChange.Rename("a", "t"),
            new SchemaChange.Rename("b", "a"),
            new SchemaChange.Rename("t", "b")));
    CHANGES.put("widen", List.of(new SchemaChange.Widen("b", ScalarType.INT64)));
    CHANGES.put("make nullable", List.of(new SchemaChange.MakeNullable("b")));
    CHANGES.put(
        "change fields",
        List.of(
            new SchemaChange.Drop(List.of("r", "x")),
            new SchemaChange.Rename(List.of("r", "y"), "x")));
    CHANGES.put("rename a vector", List.of(new SchemaChange.Rename("v", "embedding")));
    CHANGES.put("drop a vector", List.of(new SchemaChange.Drop("w")));
  }

  private Path folder;
  private TestNode node;
  private @Nullable JobClient job;

  @BeforeEach
  void startNode(@TempDir Path temporary) {
    folder = temporary;
    FAIL.set(false);
    node = TestNode.start(folder.resolve("node"));
  }

  @AfterEach
  void stopJobAndNode() {
    cancel();
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = "exactly-once")
  @FullRunSource("at-least-once")
  void aJobWritesOnThroughEveryChangeAFailoverAndASavepoint(String guarantee) throws Exception {
    load("docs", 100);
    start("docs", guarantee, 1, null);
    changeEachWithoutRewriteOrRestart("docs");

    FAIL.set(true);
    await().atMost(Duration.ofMinutes(2)).until(() -> ATTEMPT.get() == 1);
    awaitNewRows("docs");
    String savepoint =
        Objects.requireNonNull(job)
            .stopWithSavepoint(false, folder.toUri().toString(), SavepointFormatType.CANONICAL)
            .get();
    start("docs", guarantee, 2, savepoint);

    assertThat(ATTEMPT).hasValue(0);
    long last = awaitNewRows("docs");
    // At least once, the two writers flush at different times.
    await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> assertHasRowsUpTo(last));
  }

  private void assertHasRowsUpTo(long last) {
    Map<String, VectorRecord> records = node.records("docs");
    for (int id = -100; id <= last; id++) {
      assertThat(records.get(Integer.toString(id)))
          .isEqualTo(
              VectorRecord.of(RecordId.of(id), "embedding", vector(id))
                  .withAttributes(Map.of("b", (long) id, "a", id + 1, "r", Map.of("x", id + 3))));
    }
  }

  /** Prints the times. The property {@code vicinal.evolution.rows} sets the larger size. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  @Tag("slow") // Loads a million rows.
  void aChangeOfManyRowsRewritesNoFileAndRestartsNoJob() throws Exception {
    Map<String, List<Double>> millis = new TreeMap<>();
    int many = Integer.getInteger("vicinal.evolution.rows", 1_000_000);
    // The first round only warms the JVM up.
    List<Integer> sizes = List.of(100, 1_000, many, 1_000, many, 1_000, many);
    sizes.stream().distinct().forEach(rows -> load("rows" + rows, rows));
    for (int round = 0; round < sizes.size(); round++) {
      int rows = sizes.get(round);
      String name = "docs" + round;
      node.database().restoreCollection("rows" + rows + "@loaded", name, Existing.REPLACED);
      start(name, "exactly-once", 1, null);
      changeEachWithoutRewriteOrRestart(name)
          .forEach((change, time) ->
              millis
                  .computeIfAbsent("%s, %d rows".formatted(change, rows), key -> new ArrayList<>())
                  .add(time));
      cancel();
      node.database().dropCollection(name);
    }
    millis.forEach((change, times) ->
        LOG.warn(
            "{}: median {} ms of {}",
            change,
            times.stream().sorted().toList().get(times.size() / 2),
            times));
  }

  /** Returns the milliseconds of each. */
  private Map<String, Double> changeEachWithoutRewriteOrRestart(String name) {
    Map<String, Double> millis = new HashMap<>();
    for (Map.Entry<String, List<SchemaChange>> change : CHANGES.entrySet()) {
      Set<String> files = dataFiles();
      long start = System.nanoTime();
      node.database().updateSchema(name, change.getValue());
      millis.put(change.getKey(), (System.nanoTime() - start) / 1e6);
      awaitNewRows(name);
      assertThat(dataFiles()).as("after %s", change.getKey()).isNotEmpty().containsAll(files);
    }
    assertThat(ATTEMPT).hasValue(0);
    return millis;
  }

  /** The files of segments, each with its size and time. */
  private Set<String> dataFiles() {
    return filesBelow(folder.resolve("node").toFile())
        .filter(file -> new File(file.getParentFile(), "segment.json").exists())
        .map(file -> file + " " + file.length() + " " + file.lastModified())
        .collect(Collectors.toSet());
  }

  /** Unlike {@code Files.walk}, it bears the node's temporary files that vanish meanwhile. */
  private static Stream<File> filesBelow(File file) {
    File[] children = file.listFiles();
    return children == null
        ? Stream.of(file)
        : Stream.of(children).flatMap(SchemaEvolutionTest::filesBelow);
  }

  /** Waits for two rows that the job has not read yet, and returns the id of the second. */
  private long awaitNewRows(String name) {
    long next = EMITTED.get() + 1;
    CompletableFuture<?> end = Objects.requireNonNull(job).getJobExecutionResult();
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(20))
        .until(() ->
            end.isDone()
                || node.collection(name)
                        .get(List.of(RecordId.of(next), RecordId.of(next + 1)), Projection.ID_ONLY)
                        .size()
                    == 2);
    assertThat((Object) end.getNow(null)).isNull();
    return next + 1;
  }

  /** Rows with negative ids, in segments and in the snapshot "loaded". */
  private void load(String name, int rows) {
    HnswParameters cheap = HnswParameters.of(4, 8, 8);
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64,
            List.of(
                new VectorField("v", 2, Metric.EUCLIDEAN, cheap),
                new VectorField("w", 2, Metric.EUCLIDEAN, cheap).asNullable()),
            List.of(
                new Attribute("a", ScalarType.INT32, false),
                new Attribute("b", ScalarType.INT32),
                new Attribute("gone", ScalarType.INT32),
                new Attribute("r", TypeText.parse("struct<x: int32, y: int32>"))));
    ConnectionOptions patient =
        ConnectionOptions.of(node.uri()).withRequestTimeout(Duration.ofMinutes(10));
    try (RemoteDatabase database = RemoteDatabase.connect(patient)) {
      RemoteCollection collection = database.createCollection(CollectionSpec.of(name, schema));
      for (int from = -rows; from < 0; from += 10_000) {
        collection.upsert(
            IntStream.range(from, Math.min(0, from + 10_000))
                .mapToObj(SchemaEvolutionTest::record)
                .toList());
      }
      collection.flush();
      collection.compact();
      collection.createSnapshot("loaded", Optional.empty());
    }
  }

  /** Loaded rows are scattered, since a graph of points on a line is slow to build. */
  private static DenseVector vector(int id) {
    SplittableRandom random = new SplittableRandom(id);
    return id < 0 ? DenseVector.of(random.nextFloat(), random.nextFloat()) : DenseVector.of(id, 1);
  }

  private static VectorRecord record(int id) {
    return VectorRecord.of(RecordId.of(id), "v", vector(id))
        .withAttributes(
            Map.of("a", id, "b", id + 1, "gone", id, "r", Map.of("x", id + 2, "y", id + 3)));
  }

  private void start(String name, String guarantee, int writers, @Nullable String savepoint) {
    Configuration settings =
        new Configuration()
            .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, Duration.ofMillis(100))
            .set(RestartStrategyOptions.RESTART_STRATEGY, "fixed-delay")
            .set(RestartStrategyOptions.RESTART_STRATEGY_FIXED_DELAY_DELAY, Duration.ZERO)
            .set(PipelineOptions.OPERATOR_CHAINING, false);
    if (savepoint == null) {
      EMITTED.set(0);
    } else {
      settings.set(StateRecoveryOptions.SAVEPOINT_PATH, savepoint);
    }
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment(settings);
    env.setParallelism(1);
    DataGeneratorSource<Long> ids =
        new DataGeneratorSource<>(
            id -> id, Long.MAX_VALUE, RateLimiterStrategy.perCheckpoint(4), Types.LONG);
    StreamTableEnvironment sql = StreamTableEnvironment.create(env);
    sql.createTemporaryView(
        "ids", env.fromSource(ids, WatermarkStrategy.noWatermarks(), "ids").map(new Probe()));
    sql.executeSql(
        """
        CREATE TABLE docs (
          id BIGINT PRIMARY KEY NOT ENFORCED, v ARRAY<FLOAT>, w ARRAY<FLOAT>, a INT, b INT,
          gone INT, r ROW<x INT, y INT>
        ) WITH (
          'connector' = 'vicinal', 'uri' = '%s', 'collection' = '%s', 'sink.parallelism' = '%d',
          'sink.delivery-guarantee' = '%s', 'sink.transactional-id' = 'evolving')\
        """
            .formatted(node.uri(), name, writers, guarantee));
    job =
        sql.executeSql(
                """
                INSERT INTO docs
                SELECT f0, ARRAY[f0, 1], ARRAY[f0, 2], f0, f0 + 1, f0, ROW(f0 + 2, f0 + 3)
                FROM ids\
                """)
            .getJobClient()
            .orElseThrow();
    awaitNewRows(name);
  }

  private void cancel() {
    if (job != null && !job.getJobExecutionResult().isDone()) {
      CompletableFuture<?> end = job.getJobExecutionResult();
      CompletableFuture<?> unused = job.cancel();
      await().atMost(Duration.ofMinutes(1)).until(end::isDone);
    }
    job = null;
  }

  /** Tells how far the job is and in which attempt, and fails when it is told to. */
  private static final class Probe extends RichMapFunction<Long, Integer> {
    private static final long serialVersionUID = 1L;

    @Override
    public Integer map(Long id) {
      ATTEMPT.set(getRuntimeContext().getTaskInfo().getAttemptNumber());
      if (FAIL.getAndSet(false)) {
        throw new IllegalStateException("a failure for the test");
      }
      EMITTED.accumulateAndGet(id, Math::max);
      return Math.toIntExact(id);
    }
  }
}
