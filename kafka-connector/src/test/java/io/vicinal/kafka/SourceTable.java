package io.vicinal.kafka;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.protocol.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Publishes random changes of a table whose columns change, and keeps the model of its rows. */
final class SourceTable {
  static final int PARTITIONS = 3;
  private static final int KEYS = 12;

  /** A null row is a delete. */
  private record Change(int key, @Nullable Map<String, Long> row) {}

  private final Books topic;
  private final SplittableRandom random;
  private final List<Change> log = new ArrayList<>();

  /** Of every column that the table ever had. */
  private final Map<String, ScalarType> types = new LinkedHashMap<>();

  private final List<String> columns = new ArrayList<>();

  SourceTable(Books topic, SplittableRandom random) {
    this.topic = topic;
    this.random = random;
    addColumn();
    addColumn();
  }

  void addColumn() {
    String name = "c" + types.size();
    types.put(name, ScalarType.INT32);
    columns.add(random.nextInt(columns.size() + 1), name);
    write();
  }

  void dropColumn() {
    columns.remove(random.nextInt(columns.size()));
    write();
  }

  void widenColumn() {
    types.put(columns.get(random.nextInt(columns.size())), ScalarType.INT64);
    write();
  }

  void write() {
    for (int i = 0; i < KEYS / 2; i++) {
      Map<String, Long> row = new LinkedHashMap<>();
      columns.forEach(name ->
          row.put(
              name, types.get(name) == ScalarType.INT64 ? random.nextLong() : random.nextInt()));
      row.keySet().removeIf(name -> random.nextInt(5) == 0);
      Change change = new Change(random.nextInt(KEYS), random.nextInt(4) == 0 ? null : row);
      log.add(change);
      publish(change);
    }
  }

  /** Creates the topic anew, from a backup that lacks the last changes. */
  void restore() {
    log.subList(log.size() - random.nextInt(1, KEYS / 2), log.size()).clear();
    topic.deleteTopic();
    topic.createTopic(PARTITIONS);
    log.forEach(this::publish);
  }

  private void publish(Change change) {
    String value = null;
    if (change.row() != null) {
      Map<String, Object> fields = new LinkedHashMap<>(change.row());
      fields.put("embedding", List.of(1, 2));
      value = Json.writeString(fields);
    }
    topic.publish(change.key() % PARTITIONS, "k" + change.key(), value);
  }

  long end(int partition) {
    return log.stream().filter(change -> change.key() % PARTITIONS == partition).count();
  }

  Map<String, Map<String, Long>> rows() {
    Map<String, Map<String, Long>> rows = new TreeMap<>();
    log.forEach(change -> rows.compute("k" + change.key(), (key, former) -> change.row()));
    return rows;
  }

  /** The rows, as a bulk load writes them. */
  List<VectorRecord> records() {
    List<VectorRecord> records = new ArrayList<>();
    rows()
        .forEach((id, row) -> {
          Map<String, Object> values = new HashMap<>(row);
          values.replaceAll((name, value) ->
              types.get(name) == ScalarType.INT32 ? Math.toIntExact((Long) value) : value);
          records.add(
              VectorRecord.of(RecordId.of(id), "embedding", DenseVector.of(1, 2))
                  .withAttributes(values));
        });
    return records;
  }

  CollectionSchema schema() {
    return new CollectionSchema(
        IdType.STRING,
        List.of(VectorField.of("embedding", 2, Metric.EUCLIDEAN)),
        types.entrySet().stream()
            .map(each -> new Attribute(each.getKey(), each.getValue()))
            .toList());
  }
}
