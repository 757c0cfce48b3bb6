package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Waiting.await;
import static java.util.Objects.requireNonNull;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.testkit.Sample;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;

/**
 * Both ends of a job, busy all the time: a thread writes to a topic, and another scans the
 * collection of the same name.
 */
final class Traffic implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(Sample.of(100, 25));

  /** With two, a commit is more than one entry of one log. */
  private static final int SHARDS = 2;

  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
          List.of(new Attribute("n", ScalarType.INT64)));

  private final ChangeTopic topic;
  private final RemoteDatabase database;
  private final VectorCollection collection;
  private final List<Map<Long, Long>> scans = new CopyOnWriteArrayList<>(List.of(Map.of()));
  private final Repetition writing;
  private final Repetition watching;

  private Traffic(ChangeTopic topic, RemoteDatabase database, VectorCollection collection) {
    this.topic = topic;
    this.database = database;
    this.collection = collection;
    this.writing = Repetition.start(topic::grow, PAUSE);
    this.watching = Repetition.start(() -> unlessKilled(() -> keep(records())), PAUSE);
  }

  /** Creates the topic and the collection, and begins. */
  static Traffic start(Pipeline pipeline, String name, SplittableRandom random)
      throws ExecutionException, InterruptedException {
    ChangeTopic topic = ChangeTopic.create(pipeline.bootstrapServers(), name, random);
    RemoteDatabase database = RemoteDatabase.connect(pipeline.nodeUri());
    return new Traffic(
        topic, database, database.createCollection(new CollectionSpec(name, SCHEMA, SHARDS)));
  }

  /** Returns when a change that is made after the call has gone all the way. */
  void awaitFlow() {
    long before = topic.newest();
    awaitScan(
        "an upsert after " + before, scan -> scan.values().stream().anyMatch(n -> n > before));
  }

  /** Ends the topic, and returns when the end of each partition has gone all the way. */
  History drain() throws ExecutionException, InterruptedException {
    writing.stop();
    Set<Long> ends = topic.finish();
    awaitScan("the last upserts " + ends, scan -> scan.values().containsAll(ends));
    return topic.read();
  }

  /** Ends watching with a last scan, and returns all that differ from the one before. */
  List<Map<Long, Long>> scans() {
    watching.stop();
    keep(records());
    return scans;
  }

  CommitSummary lastCommit(String writer) {
    return collection.lastCommit(writer);
  }

  @Override
  public void close() {
    try (topic;
        database) {
      try {
        writing.stop();
      } finally {
        watching.stop();
      }
    }
  }

  private void awaitScan(String what, Predicate<Map<Long, Long>> condition) {
    await(what + " in collection " + collection.name())
        .until(() -> {
          writing.check();
          watching.check();
          return condition.test(lastScan());
        });
  }

  /** Reads from a node, and gives up if that has just been killed. */
  static void unlessKilled(Runnable read) {
    try {
      read.run();
    } catch (VicinalException e) {
      boolean killed =
          e.category() == ErrorCategory.UNAVAILABLE
              || e.category() == ErrorCategory.UNKNOWN_OUTCOME;
      if (!killed) {
        throw e;
      }
    }
  }

  private void keep(Map<Long, Long> scan) {
    if (!scan.equals(lastScan())) {
      scans.add(Map.copyOf(scan));
    }
  }

  private Map<Long, Long> lastScan() {
    return scans.get(scans.size() - 1);
  }

  private Map<Long, Long> records() {
    Map<Long, Long> values = new HashMap<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL.returning(Projection.ATTRIBUTES))) {
      while (cursor.hasNext()) {
        VectorRecord record = cursor.next();
        long value = (Long) requireNonNull(record.attributes().get("n"));
        if (values.put(Long.valueOf(record.id().toString()), value) != null) {
          throw new AssertionError("a scan has key " + record.id() + " twice");
        }
      }
    }
    return values;
  }
}
