package io.vicinal.core.engine.recall;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.index.IndexEffort;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a shard's recall targets to the queries that really come. A segment is calibrated on its
 * own rows, and queries of another kind find less. So a sample of them is checked in the
 * background, and searches are widened by what it needs. Thread safe.
 */
public final class RecallMonitor {
  private static final Logger logger = LoggerFactory.getLogger(RecallMonitor.class);

  /** A smaller shard is not checked. */
  public static final int LEAST_ROWS = 2000;

  /** A search keeps the margin if a larger share of its vectors was indexed after the check. */
  private static final double MOST_UNCHECKED_WITHOUT_MARGIN = 0.1;

  /** A check is repeated once this share of the vectors was indexed after it. */
  private static final double OUTDATING_SHARE = 0.5;

  private final Executor checks;
  private final Function<SchemaVersion, CheckedShard> searches;
  private final Runnable beforeQuery;
  private final RecallFile file;
  private final InstantSource clock;

  /** By the id of the column. */
  private final Map<Integer, FieldRecall> fields = new ConcurrentHashMap<>();

  /**
   * A monitor that has seen no query.
   *
   * @param checks runs them in the background; one that it drops is asked for again
   * @param searches opens the present state of the shard in a schema
   * @param beforeQuery is called between the steps of a check; what it throws ends the check
   * @param clock dates the results
   */
  public RecallMonitor(
      Executor checks,
      Function<SchemaVersion, CheckedShard> searches,
      Runnable beforeQuery,
      InstantSource clock) {
    this(checks, searches, beforeQuery, clock, RecallFile.none());
  }

  /** A monitor that continues from the state in a file, and keeps the file up to date. */
  public RecallMonitor(
      Executor checks,
      Function<SchemaVersion, CheckedShard> searches,
      Runnable beforeQuery,
      InstantSource clock,
      RecallFile file) {
    this.checks = checks;
    this.searches = searches;
    this.beforeQuery = beforeQuery;
    this.clock = clock;
    this.file = file;
    file.read().forEach((id, goals) -> fields.put(id, new FieldRecall(System::nanoTime, goals)));
  }

  /** One that never checks, for a reader that has no thread in the background. */
  public static RecallMonitor idle() {
    return new RecallMonitor(
        check -> {},
        schema -> {
          throw new IllegalStateException("an idle monitor checks nothing");
        },
        () -> {},
        InstantSource.fixed(Instant.EPOCH));
  }

  /** How to search a field for a goal in one state of the shard. */
  public ObservedRecall observed(CheckedShard shard, String field, RecallGoal goal) {
    FieldRecall recall = of(shard.schema(), field);
    ObservedRecall found = recall.observed(goal);
    if (found.segments().isEmpty()) {
      return found;
    }
    CheckedSegments checked = found.segments().get();
    double unchecked = checked.uncheckedShare(shard.segments(), field);
    // Checks search the present state, so another check would not help a snapshot.
    if (unchecked >= OUTDATING_SHARE && !checked.areNewerThan(shard.segments())) {
      recall.outdate(goal, found);
    }
    return unchecked > MOST_UNCHECKED_WITHOUT_MARGIN ? found.outdated() : found;
  }

  /**
   * Notes a batch of dense queries that took so long, and starts a check if one is due.
   *
   * @param nearest gives the distance of the nearest hit of each query; NaN under a filter
   */
  public void record(
      CheckedShard shard,
      String field,
      List<? extends SearchQuery> batch,
      IntToDoubleFunction nearest,
      RecallGoal goal,
      long nanos) {
    boolean downloads = RecallCheck.downloads(shard.segments(), field);
    if (of(shard.schema(), field).record(batch, nearest, goal, nanos, downloads)) {
      checkLater(shard.schema(), field);
    }
  }

  private FieldRecall of(SchemaVersion schema, String field) {
    return fields.computeIfAbsent(
        columnId(schema, field), id -> new FieldRecall(System::nanoTime, Map.of()));
  }

  /** The recall of real queries at the fields' own targets, by the fields that were checked. */
  public Map<String, CheckedRecall> observedIn(SchemaVersion schema) {
    Map<String, CheckedRecall> all = new TreeMap<>();
    for (VectorField field : schema.schema().vectorFields()) {
      FieldRecall known = fields.get(columnId(schema, field.name()));
      if (known != null) {
        known.recall(IndexEffort.of(field)).ifPresent(recall -> all.put(field.name(), recall));
      }
    }
    return all;
  }

  private static int columnId(SchemaVersion schema, String field) {
    return schema.ids().of(List.of(field));
  }

  private void checkLater(SchemaVersion schema, String field) {
    FieldRecall recall = of(schema, field);
    checks.execute(() -> {
      Map<RecallGoal, Double> before = widenings(recall);
      recall.check(sample -> check(schema, field, sample));
      if (!widenings(recall).equals(before)) {
        Map<Integer, Map<RecallGoal, ObservedRecall>> all = new TreeMap<>();
        fields.forEach((id, each) -> all.put(id, each.observed()));
        file.write(all);
      }
    });
  }

  /** Those above 1: a shard that needs none has no file. */
  private static Map<RecallGoal, Double> widenings(FieldRecall recall) {
    return recall.observed().entrySet().stream()
        .filter(each -> each.getValue().widening() > 1)
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().widening()));
  }

  private Map<RecallGoal, ObservedRecall> check(
      SchemaVersion schema, String field, FieldRecall.Sample sample) {
    FieldRecall recall = of(schema, field);
    Runnable beforeSearch =
        () -> {
          beforeQuery.run();
          recall.countSearchOfCheck();
        };
    try (CheckedShard search = searches.apply(schema)) {
      return new RecallCheck(search, field, sample, recall.observed(), beforeSearch)
          .run(clock.instant().truncatedTo(ChronoUnit.MILLIS));
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNAVAILABLE) {
        throw e;
      }
      // Its schema or shard has gone, or its remote store is down.
      logger.info("the recall of '{}' is not checked now: {}", field, e.getMessage());
      return Map.of();
    }
  }
}
