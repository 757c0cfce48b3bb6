package io.vicinal.flink.lifecycle;

import static java.util.Objects.requireNonNull;
import static org.apache.flink.util.ExceptionUtils.stringifyException;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.KeyedChanges;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.Warnings;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.function.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a sink through events in a random order. After each, the collection equals the model, or
 * the sink has named a remedy, which is followed to equality. An event that loses nothing must need
 * no remedy.
 */
public final class LifeCycle {
  /** The name that sinks write to. */
  public static final String ALIAS = "mirror";

  private static final Logger LOG = LoggerFactory.getLogger(LifeCycle.class);
  private static final String REMEDY = "start the job without state into a new, empty collection";
  private static final Duration LONGEST = Duration.ofMinutes(1);

  private enum Step {
    ADD_COLUMN,
    DROP_COLUMN,
    SWAP_STORED_COLUMNS,
    WIDEN_COLUMN,
    RESTART,
    RESCALE,
    RESTART_WITHOUT_STATE,
    RESTORE_SOURCE,
    RECREATE,
    ROLL_BACK,
    SWITCH_ALIAS
  }

  /** A sample takes one step of each group. */
  private static final List<Set<Step>> GROUPS =
      List.of(
          EnumSet.range(Step.ADD_COLUMN, Step.WIDEN_COLUMN),
          EnumSet.range(Step.RESTART, Step.RESTORE_SOURCE),
          EnumSet.range(Step.RECREATE, Step.SWITCH_ALIAS));

  private final SinkUnderTest sink;
  private final TestNode node;
  private final Path savepoints;
  private final SplittableRandom random;
  private final ModelTable table;
  private final Map<String, String> options = new HashMap<>();
  private String collection = "docs";
  private int parallelism = 2;

  /** What the model calls the columns that the collection has renamed. */
  private Map<String, String> renamed = Map.of();

  private @Nullable JobClient job;
  private CompletableFuture<String> failure = new CompletableFuture<>();

  private LifeCycle(SinkUnderTest sink, TestNode node, Path savepoints, SplittableRandom random) {
    this.sink = sink;
    this.node = node;
    this.savepoints = savepoints;
    this.random = random;
    this.table = new ModelTable(random, sink.deletes());
    options.put("uri", node.uri());
  }

  /** Runs one life; sinks with different names get different lives from one seed. */
  public static void run(SinkUnderTest sink, Path folder) throws Exception {
    Seed seed = Seed.ofRun();
    SplittableRandom random = new SplittableRandom(seed.value() + sink.toString().hashCode());
    List<Step> steps = steps(new Random(random.nextLong()));
    LOG.info("{} with {}: {}", sink, seed, steps);
    try (TestNode node = TestNode.start(folder.resolve("node"))) {
      LifeCycle life = new LifeCycle(sink, node, folder.resolve("savepoints"), random);
      String stage = "the start";
      try {
        life.table.change();
        life.reload();
        for (Step step : steps) {
          stage = step.name();
          life.take(step);
        }
      } catch (Exception | AssertionError e) {
        throw new AssertionError("with %s, at %s of %s".formatted(seed, stage, steps), e);
      } finally {
        life.cancel();
      }
    }
  }

  private static List<Step> steps(Random random) {
    List<Step> steps = new ArrayList<>();
    for (Set<Step> group : GROUPS) {
      List<Step> shuffled = new ArrayList<>(group);
      Collections.shuffle(shuffled, random);
      steps.addAll(shuffled.subList(0, Sample.of(1, group.size())));
    }
    Collections.shuffle(steps, random);
    return steps;
  }

  private void take(Step step) throws Exception {
    LOG.info("{} with {}", step, options);
    Map<Long, Map<String, Long>> backup = table.rows();
    if (step == Step.ROLL_BACK) {
      node.collection(collection).createSnapshot("earlier", Optional.empty());
    }
    changeRows();
    switch (step) {
      case ADD_COLUMN -> alter(table::addColumn);
      case DROP_COLUMN -> alter(table::dropColumn);
      case WIDEN_COLUMN -> alter(table::widenColumn);
      case SWAP_STORED_COLUMNS -> writeWhileSwapped();
      case RESTART -> start(stop());
      case RESCALE -> {
        parallelism = 3 - parallelism;
        start(stop());
      }
      case RESTART_WITHOUT_STATE -> {
        cancel();
        start(null);
      }
      case RESTORE_SOURCE -> restoreSource(backup);
      case RECREATE -> replace(this::recreate);
      case ROLL_BACK ->
          replace(() ->
              node.database()
                  .restoreCollection(collection + "@earlier", collection, Existing.REPLACED));
      case SWITCH_ALIAS -> replace(this::switchToNewCollection);
    }
    changeRows();
  }

  private void changeRows() {
    table.change();
    awaitEquality();
  }

  /** The collection gives two columns each other's names, and the job is not told. */
  private void writeWhileSwapped() throws Exception {
    String first = table.fields().get(0).name();
    String second = table.fields().get(1).name();
    List<SchemaChange> swap =
        List.of(
            new SchemaChange.Rename(first, "t"),
            new SchemaChange.Rename(second, first),
            new SchemaChange.Rename("t", second));
    node.database().updateSchema(collection, swap);
    renamed = Map.of(first, second, second, first);
    changeRows();
    start(stop());
    changeRows();
    node.database().updateSchema(collection, swap);
    renamed = Map.of();
  }

  private void alter(Runnable alteration) throws Exception {
    if (sink.announcesColumns()) {
      alteration.run();
    } else if (sink.capturesDatabase()) {
      String folder = savepoints.toUri().toString();
      String earlier =
          requireNonNull(job).triggerSavepoint(folder, SavepointFormatType.CANONICAL).get();
      alteration.run();
      table.change();
      awaitEqualityOr(() -> false);
      if (failure.getNow("").contains("Cannot read a row")) {
        // As a managed platform does, against the error's advice.
        start(earlier);
        awaitEqualityOr(() -> false);
        assertThat(failure.getNow("")).contains("Cannot resume table");
      }
      settle(() -> failure.getNow("").contains(REMEDY));
    } else {
      String savepoint = stop();
      alteration.run();
      start(savepoint);
    }
  }

  private void restoreSource(Map<Long, Map<String, Long>> backup) throws Exception {
    if (!sink.capturesDatabase()) {
      table.restore(backup);
      return;
    }
    cancel();
    table.restore(backup);
    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      start(null);
      settle(() -> !warnings.containing(REMEDY).isEmpty());
    }
  }

  /** While the stream is quiet, or the job is stopped. The sink warns or fails, as it was told. */
  private void replace(ThrowingRunnable<Exception> replacement) throws Exception {
    boolean failing = options.containsKey("sink.on-replaced-collection");
    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      String savepoint = random.nextBoolean() ? stop() : null;
      replacement.run();
      if (savepoint != null) {
        start(savepoint);
      }
      // Later jobs take the other reaction.
      options.compute("sink.on-replaced-collection", (key, value) -> failing ? null : "fail");
      settle(() ->
          failure.getNow("").contains(REMEDY)
              || (!failing && !warnings.containing(REMEDY).isEmpty()));
    }
  }

  private void settle(BooleanSupplier advised) throws Exception {
    awaitEqualityOr(advised);
    if (advised.getAsBoolean()) {
      reload();
    } else {
      awaitEquality();
    }
  }

  /** Follows the remedy. */
  private void reload() throws Exception {
    cancel();
    switchToNewCollection();
    start(null);
    awaitEquality();
  }

  private void awaitEquality() {
    awaitEqualityOr(() -> false);
    assertThat(failure.getNow("")).as("the failure of the job").isEmpty();
  }

  private void awaitEqualityOr(BooleanSupplier advised) {
    await()
        .atMost(LONGEST)
        .pollInterval(Duration.ofMillis(50))
        // A scan that an alteration overtakes is refused.
        .ignoreExceptionsMatching(
            e -> e instanceof VicinalException known && known.code() == ErrorCode.UNKNOWN_FIELD)
        .untilAsserted(() -> {
          if (!failure.isDone() && !advised.getAsBoolean()) {
            assertThat(stored()).isEqualTo(table.rows());
          }
        });
  }

  private Map<Long, Map<String, Long>> stored() {
    Map<Long, Map<String, Long>> rows = new TreeMap<>();
    node.records(collection)
        .forEach((id, record) -> {
          Map<String, Object> values = new HashMap<>();
          record
              .attributes()
              .forEach((name, value) -> values.put(renamed.getOrDefault(name, name), value));
          rows.put(Long.valueOf(id), table.project(values));
        });
    return rows;
  }

  private void recreate() throws Exception {
    node.database().dropCollection(collection);
    create();
  }

  private void switchToNewCollection() throws Exception {
    collection = "docs" + node.database().collectionNames().size();
    create();
  }

  private void create() throws Exception {
    node.create(CollectionSpec.of(collection, KeyedChanges.SCHEMA));
    node.setAlias(ALIAS, collection);
  }

  private void start(@Nullable String savepoint) throws Exception {
    Configuration settings =
        new Configuration()
            .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, Duration.ofMillis(100))
            .set(RestartStrategyOptions.RESTART_STRATEGY, "none")
            // Operators without uids keep their ids through rescaling only if no chain changes.
            .set(PipelineOptions.OPERATOR_CHAINING, false);
    if (savepoint == null) {
      table.snapshot();
    } else {
      settings.set(StateRecoveryOptions.SAVEPOINT_PATH, savepoint);
    }
    if (!sink.capturesDatabase()) {
      node.database()
          .addAttributes(
              collection,
              table.fields().stream()
                  .map(field -> new Attribute(field.name(), ScalarType.INT64))
                  .toList());
    }
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment(settings);
    env.setParallelism(1);
    job = sink.start(table, ModelTable.positions(env), parallelism, new HashMap<>(options));
    failure = job.getJobExecutionResult().handle((result, error) -> stringifyException(error));
  }

  private String stop() throws Exception {
    String folder = savepoints.toUri().toString();
    String savepoint =
        requireNonNull(job).stopWithSavepoint(false, folder, SavepointFormatType.CANONICAL).get();
    failure.get();
    return savepoint;
  }

  /** A job that is just failing refuses to be cancelled, and ends all the same. */
  private void cancel() throws Exception {
    if (job != null && !failure.isDone()) {
      CompletableFuture<?> unused = job.cancel();
      failure.get();
    }
  }
}
