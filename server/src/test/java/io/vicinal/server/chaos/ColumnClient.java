package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Writes and reads every column of a collection under {@link ColumnChanges}, each time through
 * another node, and with handles that keep an outdated schema for as long as they can.
 *
 * <p>A record's vector has the number of its write, from which each value follows. So a read is
 * compared exactly: it has a value in just the columns that both the writer and the reader knew.
 * For one thread; others may ask when it has ended.
 */
final class ColumnClient {
  static final CollectionSpec COLLECTION =
      new CollectionSpec(
          "c",
          new CollectionSchema(
              IdType.INT64,
              List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
              ColumnChanges.AT_FIRST),
          2);

  /** So many that some records outlive a few changes. */
  private static final List<RecordId> IDS =
      LongStream.range(0, 200).mapToObj(RecordId::of).toList();

  private final List<VectorDatabase> connections;
  private final Random random;
  private final Map<VectorDatabase, VectorCollection> handles = new HashMap<>();

  /** The numbers of the columns that each write filled. */
  private final List<Set<Integer>> writes = new ArrayList<>();

  private final Map<RecordId, Integer> acknowledged = new HashMap<>();

  /** These may take effect at any later time. */
  private final Set<Integer> ofUnknownOutcome = new HashSet<>();

  private long compared;

  ColumnClient(List<VectorDatabase> connections, Random random) {
    this.connections = connections;
    this.random = random;
  }

  void call() {
    VectorDatabase node = connections.get(random.nextInt(connections.size()));
    try {
      VectorCollection handle =
          handles.computeIfAbsent(node, each -> each.collection(COLLECTION.name()));
      switch (random.nextInt(20)) {
        case 0 -> handle.flush();
        case 1, 2, 3 -> compare(handle);
        default -> write(handle);
      }
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.UNKNOWN_FIELD) {
        handles.remove(node);
      } else if (e.category() != ErrorCategory.UNAVAILABLE) {
        throw e;
      }
    }
  }

  private void write(VectorCollection handle) {
    RecordId id = IDS.get(random.nextInt(IDS.size()));
    int number = writes.size();
    writes.add(
        handle.schema().attributes().stream()
            .map(ColumnChanges::number)
            .collect(Collectors.toSet()));
    try {
      handle.upsert(List.of(record(id, number, handle.schema())));
      acknowledged.put(id, number);
    } catch (VicinalException e) {
      if (e.category() != ErrorCategory.UNAVAILABLE) {
        ofUnknownOutcome.add(number);
        assertThat(e.code()).as("a writer goes on: " + e).isNotEqualTo(ErrorCode.UNKNOWN_FIELD);
        if (e.category() != ErrorCategory.UNKNOWN_OUTCOME) {
          throw e;
        }
      }
    }
  }

  /** What a write looks like in a schema. */
  private VectorRecord record(RecordId id, int write, CollectionSchema schema) {
    Map<String, Object> values = new HashMap<>();
    for (Attribute column : schema.attributes()) {
      int number = ColumnChanges.number(column);
      if (writes.get(write).contains(number)) {
        int value = Objects.hash(write, number);
        values.put(
            column.name(),
            column.type() == ScalarType.INT64 ? (Object) (long) value : (Object) value);
      }
    }
    return new VectorRecord(id, Map.of("v", DenseVector.of(write, IDS.indexOf(id))), values);
  }

  private void compare(VectorCollection handle) {
    List<VectorRecord> found = handle.get(IDS, Projection.ALL);
    assertThat(found).map(VectorRecord::id).containsAll(acknowledged.keySet());
    for (VectorRecord record : found) {
      int write = (int) Objects.requireNonNull(record.vectors().get("v")).component(0);
      if (!ofUnknownOutcome.contains(write)) {
        assertThat(write).as("the write of " + record).isEqualTo(acknowledged.get(record.id()));
      }
      assertThat(record).isEqualTo(record(record.id(), write, handle.schema()));
    }
    compared += found.size();
  }

  /** When nobody writes any more: a node has these columns, and the last write of each record. */
  void requireSettled(VectorDatabase database, List<Attribute> columns) {
    database.collection(COLLECTION.name()).awaitLatest();
    VectorCollection handle = database.collection(COLLECTION.name());
    assertThat(handle.schema().attributes()).isEqualTo(columns);
    assertThat(acknowledged).isNotEmpty();
    compare(handle);
  }

  /** How many records were read, and were as they must be. */
  long compared() {
    return compared;
  }
}
