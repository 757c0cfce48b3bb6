package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Existing;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.StreamingQueryException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a streaming write through random events. After each, the collection equals a model of the
 * source, or the query has stopped with a remedy that leads there.
 */
@ExtendWith(SparkFixture.Extension.class)
final class StreamLifeCycleTest {
  private static final AtomicInteger NUMBERS = new AtomicInteger();

  private final SparkFixture spark;
  private final SparkSession session;
  private final Path folder;
  private final String alias = unique("streamed");
  private final Map<String, String> options = new HashMap<>();

  /** The source's columns beside id and v, with their types. */
  private final Map<String, String> columns = new TreeMap<>(Map.of("a", "INT", "b", "INT"));

  /** Their values, by id. */
  private final List<Map<String, Long>> model = new ArrayList<>();

  private String collection = unique(alias);
  private int tasks = 1;
  private @Nullable StreamingQuery query;

  private enum Event {
    ADD_COLUMN,
    DROP_COLUMN,
    WIDEN_COLUMNS,
    CHANGE_PARALLELISM,
    RESTART,
    RESTART_WITHOUT_STATE,
    RECREATE,
    ROLL_BACK,
    SWITCH_ALIAS,
    RESTORE_SOURCE
  }

  StreamLifeCycleTest(SparkFixture spark, @TempDir Path folder) {
    this.spark = spark;
    this.session = spark.interpretingSession();
    this.folder = folder;
  }

  @BeforeEach
  void create() throws IOException {
    Files.createDirectory(folder.resolve("source"));
    createTable();
    forgetState();
  }

  @AfterEach
  void stop() throws TimeoutException {
    if (query != null) {
      query.stop();
      query = null;
    }
  }

  @Test
  void theCollectionEqualsTheSourceOrTheQueryNamesARemedy() throws Exception {
    Random random = new Random(Seed.ofRun().value());
    options.put("on-replaced-collection", "fail");
    List<Event> events = new ArrayList<>();
    for (int round = 0; round < Sample.of(1, 6); round++) {
      events.addAll(List.of(Event.values()));
    }
    Collections.shuffle(events, random);
    System.out.println(Seed.ofRun() + ": " + events);
    arrive(random);
    catchUp();

    for (Event event : events.subList(0, Sample.of(5, events.size()))) {
      happen(event, random);
      arrive(random);
      followRemedies();
      assertThat(stored()).as("after %s with %s", event, Seed.ofRun()).isEqualTo(model);
    }
  }

  @Test
  void byDefaultOnlyACertainLossStopsTheQuery() throws Exception {
    Random random = new Random(Seed.ofRun().value());
    arrive(random);
    catchUp();
    session.sql("REPLACE TABLE vec.%1$s AS SELECT * FROM vec.%1$s".formatted(collection));
    arrive(random);
    catchUp();
    // An empty epoch is not committed, and so leaves a gap that is no loss.
    deliver("");
    catchUp();
    assertThat(stored()).isEqualTo(model);

    happen(Event.ROLL_BACK, random);
    arrive(random);
    assertThatThrownBy(this::catchUp).hasStackTraceContaining("'on-replaced-collection' to warn");
    stop();
    options.put("on-replaced-collection", "warn");
    catchUp();
    assertThat(stored()).hasSize(model.size() - 1);
  }

  /** The query keeps running while its collection changes. */
  private void happen(Event event, Random random) throws Exception {
    switch (event) {
      case ADD_COLUMN -> restart(() -> columns.put(unique("c"), "INT"));
      case DROP_COLUMN -> restart(this::dropColumn);
      case WIDEN_COLUMNS -> restart(() -> columns.replaceAll((name, type) -> "BIGINT"));
      case CHANGE_PARALLELISM -> restart(() -> tasks = tasks % 3 + 1);
      case RESTART -> stop();
      case RESTART_WITHOUT_STATE -> restart(this::forgetState);
      case RECREATE -> {
        spark.database().dropCollection(collection);
        createTable();
      }
      case ROLL_BACK -> restoreAs(collection, random);
      case SWITCH_ALIAS -> restoreAs(unique(alias), random);
      // Restored files have other names, so their rows arrive again.
      case RESTORE_SOURCE ->
          deliver(
              IntStream.range(0, model.size()).mapToObj(this::line).collect(Collectors.joining()));
    }
  }

  private void restart(Runnable change) throws TimeoutException {
    stop();
    change.run();
  }

  private void dropColumn() {
    columns.keySet().stream().findFirst().ifPresent(columns::remove);
    model.forEach(row -> row.keySet().retainAll(columns.keySet()));
  }

  private void restoreAs(String name, Random random) throws Exception {
    String snapshot = unique("s");
    spark.database().collection(collection).createSnapshot(snapshot, Optional.empty());
    arrive(random);
    catchUp();
    spark.database().restoreCollection(collection + "@" + snapshot, name, Existing.REPLACED);
    collection = name;
    spark.alias(alias, name);
  }

  private void followRemedies() throws Exception {
    for (int remedies = 0; remedies < 2; remedies++) {
      try {
        catchUp();
        return;
      } catch (StreamingQueryException e) {
        String message = String.valueOf(e.getMessage());
        if (message.contains("start the query with a new checkpointLocation")) {
          restart(this::forgetState);
        } else if (message.contains("is one too many") && message.contains("option mergeSchema")) {
          restart(() -> options.put("mergeSchema", "true"));
        } else if (message.contains("write to a table with these columns")) {
          collection = unique(alias);
          restart(this::createTable);
        } else {
          throw e;
        }
      }
    }
    catchUp();
  }

  private void catchUp() throws TimeoutException, StreamingQueryException {
    if (query == null) {
      query =
          session
              .readStream()
              .schema(schema())
              .json(folder.resolve("source").toString())
              .repartition(tasks)
              .writeStream()
              .format("vicinal")
              .option("uri", spark.uri())
              .option("collection", alias)
              .options(options)
              .start();
    }
    query.processAllAvailable();
  }

  private void arrive(Random random) throws IOException {
    Map<String, Long> row = new HashMap<>();
    columns.forEach(
        (name, type) -> row.put(name, type.equals("INT") ? random.nextInt() : random.nextLong()));
    model.add(row);
    deliver(line(model.size() - 1));
  }

  private String line(int id) {
    return model.get(id).entrySet().stream()
        .map(value -> ", \"" + value.getKey() + "\": " + value.getValue())
        .collect(Collectors.joining("", "{\"v\": [1], \"id\": " + id, "}\n"));
  }

  private void deliver(String lines) throws IOException {
    Path whole = Files.writeString(folder.resolve("draft"), lines + "\n");
    Files.move(whole, folder.resolve("source").resolve(unique("rows")));
  }

  private List<Map<String, Long>> stored() {
    return session.table("vec." + alias).collectAsList().stream()
        .sorted(Comparator.comparing(row -> row.<Long>getAs("id")))
        .map(this::values)
        .toList();
  }

  private Map<String, Long> values(Row row) {
    return columns.keySet().stream()
        .filter(name -> row.getAs(name) != null)
        .collect(Collectors.toMap(name -> name, name -> row.<Number>getAs(name).longValue()));
  }

  private String schema() {
    return columns.entrySet().stream()
        .map(column -> column.getKey() + " " + column.getValue() + ", ")
        .collect(Collectors.joining("", "", "id BIGINT, v ARRAY<FLOAT>"));
  }

  private void createTable() {
    session.sql(
        "CREATE TABLE vec.%s (%s) TBLPROPERTIES ('vector.v.dimension' = '1')"
            .formatted(collection, schema()));
    spark.alias(alias, collection);
  }

  private void forgetState() {
    options.put("checkpointLocation", folder.resolve(unique("checkpoint")).toString());
  }

  private static String unique(String prefix) {
    return prefix + "_" + NUMBERS.incrementAndGet();
  }
}
