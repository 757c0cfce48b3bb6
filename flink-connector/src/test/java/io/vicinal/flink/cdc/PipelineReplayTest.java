package io.vicinal.flink.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.VicinalException;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.FlatMapFunction;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.cdc.common.event.AlterColumnTypeEvent;
import org.apache.flink.cdc.common.event.DropColumnEvent;
import org.apache.flink.cdc.common.event.Event;
import org.apache.flink.cdc.common.event.RenameColumnEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEvent;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.cdc.common.event.TruncateTableEvent;
import org.apache.flink.cdc.common.pipeline.SchemaChangeBehavior;
import org.apache.flink.cdc.common.schema.Schema;
import org.apache.flink.cdc.common.types.DataTypes;
import org.apache.flink.cdc.runtime.typeutils.EventTypeInfo;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.util.Collector;
import org.apache.flink.util.ExceptionUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Replays drops and renames, which are not idempotent, to a collection that has had them. */
final class PipelineReplayTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final TableId TABLE = TableId.tableId("shop", "docs");
  private static final List<Float> EAST = List.of(1f, 0f);
  private static final Rows FIRST =
      new Rows(
          TABLE,
          Schema.newBuilder()
              .physicalColumn("id", DataTypes.INT().notNull())
              .physicalColumn("v", DataTypes.ARRAY(DataTypes.FLOAT()))
              .physicalColumn("a", DataTypes.INT())
              .physicalColumn("b", DataTypes.INT())
              .primaryKey("id")
              .build());

  /** The source's log; static, as a job's functions are copies. */
  private static final List<Event> LOG = new CopyOnWriteArrayList<>();

  private static final AtomicBoolean FAIL = new AtomicBoolean();

  private final Map<String, Map<String, Object>> expected = new HashMap<>();
  private final Map<String, String> options =
      new HashMap<>(Map.of("vector.v.dimension", "2", "sink.buffer-flush.interval", "10 ms"));
  private Rows rows = FIRST;

  @Test
  void valuesStayInTheirColumnsWhenAJobGoesBackBehindItsChanges(@TempDir Path folder)
      throws Exception {
    try (TestNode node = TestNode.start(folder.resolve("node"))) {
      JobClient job = start(node, null);
      insert(Map.of("b", 10L), 1, EAST, 10, 11);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> node.exists("docs") && !node.records("docs").isEmpty());
      String savepoint =
          job.stopWithSavepoint(false, folder.toUri().toString(), SavepointFormatType.CANONICAL)
              .get();

      insert(Map.of("b", 20L), 2, EAST, 20, 21);
      alter(new DropColumnEvent(TABLE, List.of("b")));
      alter(new RenameColumnEvent(TABLE, Map.of("a", "b")));
      insert(Map.of("b", 30L), 3, EAST, 30);
      alter(rows.add("a", DataTypes.STRING()));
      alter(new AlterColumnTypeEvent(TABLE, Map.of("b", DataTypes.BIGINT())));
      insert(Map.of("b", 1L << 40, "a", "new"), 4, EAST, 1L << 40, "new");
      job = start(node, savepoint);
      awaitExpected(node, job);
      int schemaId = node.collection("docs").schemaId();

      // Flink CDC's coordinator keeps its latest schema, in which row 2 would lose its value.
      FAIL.set(true);
      assertThat(failureOf(job))
          .contains("Cannot restart table shop.docs", "resume the job from its latest");
      awaitExpected(node, null);

      insert(Map.of("b", 50L, "a", "last"), 5, EAST, 50L, "last");
      job = start(node, savepoint);
      awaitExpected(node, job);
      assertThat(node.collection("docs").schemaId()).isEqualTo(schemaId);
      assertThat(ChangeJournal.of(node.collection("docs")).pending()).isEmpty();

      String later =
          job.stopWithSavepoint(false, folder.toUri().toString(), SavepointFormatType.CANONICAL)
              .get();
      alter(new DropColumnEvent(TABLE, List.of("a")));
      expected.replaceAll((id, values) -> Map.of("b", Objects.requireNonNull(values.get("b"))));
      insert(Map.of("b", 60L), 6, EAST, 60L);
      job = start(node, later);
      awaitExpected(node, job);

      // After a mere drop, the job restarts by itself.
      FAIL.set(true);
      await().atMost(Duration.ofMinutes(2)).until(() -> !FAIL.get());
      insert(Map.of("b", 70L), 7, EAST, 70L);
      awaitExpected(node, job);
      resumeBehindATruncate(node, job, later);
    }
  }

  /** Follows the remedy of the error at which a running job stops. */
  private void resumeBehindATruncate(TestNode node, JobClient running, String savepoint)
      throws Exception {
    alter(new TruncateTableEvent(TABLE));
    assertThat(failureOf(running)).contains("Set 'sink.truncate' to 'apply'");
    awaitExpected(node, null);

    expected.clear();
    insert(Map.of("b", 80L), 8, EAST, 80L);
    options.put("sink.truncate", "apply");
    JobClient job = start(node, savepoint);

    awaitExpected(node, job);
    job.cancel().get();
    assertThat(failureOf(job)).contains("Cancel");
  }

  private void insert(Map<String, Object> inTheEnd, Object... values) {
    LOG.add(rows.insert(values));
    expected.put(values[0].toString(), inTheEnd);
  }

  private void alter(SchemaChangeEvent change) {
    LOG.add(change);
    rows = rows.after(change);
  }

  private static String failureOf(JobClient job) throws Exception {
    return job.getJobExecutionResult()
        .handle((result, error) -> ExceptionUtils.stringifyException(error))
        .get(2, TimeUnit.MINUTES);
  }

  private void awaitExpected(TestNode node, @Nullable JobClient job) {
    CompletableFuture<?> end =
        job == null ? new CompletableFuture<>() : job.getJobExecutionResult();
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(VicinalException.class)
        .untilAsserted(() -> {
          assertThat((Object) end.getNow(null)).isNull();
          Map<String, Map<String, Object>> stored = new HashMap<>();
          node.records("docs").forEach((id, record) -> stored.put(id, record.attributes()));
          assertThat(stored).isEqualTo(expected);
        });
  }

  /** Without periodic checkpoints, a failover goes back to the savepoint. */
  private JobClient start(TestNode node, @Nullable String savepoint) throws Exception {
    Configuration settings =
        new Configuration()
            .set(RestartStrategyOptions.RESTART_STRATEGY, "fixed-delay")
            .set(RestartStrategyOptions.RESTART_STRATEGY_FIXED_DELAY_DELAY, Duration.ZERO);
    if (savepoint != null) {
      settings.set(StateRecoveryOptions.SAVEPOINT_PATH, savepoint);
    }
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment(settings);
    DataGeneratorSource<Long> ticks =
        new DataGeneratorSource<>(
            tick -> tick, Long.MAX_VALUE, RateLimiterStrategy.perSecond(20), Types.LONG);
    DataStream<Event> events =
        env.fromSource(ticks, WatermarkStrategy.noWatermarks(), "ticks")
            .setParallelism(1)
            .flatMap(new Tail(), new EventTypeInfo())
            .setParallelism(1);
    options.put("uri", node.uri());
    Pipeline.attach(Pipeline.sink(options), SchemaChangeBehavior.EVOLVE, events, 2);
    return env.executeAsync();
  }

  /** Announces the table as it was at its position, as Flink CDC's sources do after a start. */
  private static final class Tail implements FlatMapFunction<Long, Event>, CheckpointedFunction {
    private static final long serialVersionUID = 1L;

    private transient @Nullable ListState<Integer> state;
    private int next;
    private boolean announced;

    @Override
    public void flatMap(Long tick, Collector<Event> out) {
      if (FAIL.getAndSet(false)) {
        throw new IllegalStateException("a failure for the test");
      }
      if (!announced) {
        Rows table = FIRST;
        for (int i = 0; i < next; i++) {
          table = LOG.get(i) instanceof SchemaChangeEvent change ? table.after(change) : table;
        }
        out.collect(table.create());
        announced = true;
      }
      while (next < LOG.size()) {
        out.collect(LOG.get(next++));
      }
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
      Objects.requireNonNull(state).update(List.of(next));
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
      state =
          context
              .getOperatorStateStore()
              .getListState(new ListStateDescriptor<>("next", Types.INT));
      state.get().forEach(position -> next = position);
    }
  }
}
