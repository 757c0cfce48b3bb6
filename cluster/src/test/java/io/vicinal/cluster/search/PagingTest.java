package io.vicinal.cluster.search;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.PageRequest;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SortField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.testkit.Pages;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cursors on segments that are large enough for indexes, while everything else changes. */
class PagingTest {
  private static final int RECORDS = 1500;
  private static final ShardedOptions OPTIONS = SimulatedDatabase.OPTIONS;

  @ParameterizedTest
  @CsvSource({
    "1, INT64, false, false",
    "3, STRING, false, true",
    "2, INT64, true, true",
    "2, STRING, true, false"
  })
  void seesWhatStaysOnceThroughWritesMergesASplitAndARestart(
      int shards, IdType ids, boolean partitioned, boolean byText) {
    CollectionSchema schema = schema(ids);
    CollectionSpec spec =
        new CollectionSpec("points", partitioned ? schema.withPartitionKey("n") : schema, shards);
    Seed.ofRun()
        .run(random -> {
          PageRequest first = PageRequest.first(50);
          List<VectorRecord> found =
              pageWhileChanging(
                  spec, byText ? first.orderedBy(SortField.descending("text")) : first, random);

          assertThat(found)
              .isSortedAccordingTo(
                  Comparator.comparing((VectorRecord record) -> byText ? text(record) : "")
                      .reversed()
                      .thenComparing(VectorRecord::id));
          Set<RecordId> seen = found.stream().map(VectorRecord::id).collect(Collectors.toSet());
          assertThat(seen).hasSameSizeAs(found);
          assertThat(IntStream.range(0, RECORDS)).allMatch(i -> seen.contains(id(ids, 2 * i)));
        });
  }

  /** Even ids stay, and change their partition. Odd ones come and go. */
  private static List<VectorRecord> pageWhileChanging(
      CollectionSpec spec, PageRequest first, SplittableRandom random) {
    IdType ids = spec.schema().idType();
    FaultyDirectory disk = FaultyDirectory.create();
    SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
    List<VectorRecord> found = new ArrayList<>();
    PageRequest next = first;
    try (ShardedDatabase database = SimulatedDatabase.open(disk, OPTIONS, logs)) {
      ShardedCollection points = database.createCollection(spec);
      points.upsert(IntStream.range(0, RECORDS).mapToObj(i -> record(ids, 2 * i, i)).toList());
      for (int page = 0; page < 24; page++) {
        next = Pages.read(points, next, found::add).orElseThrow();
        points.upsert(
            random
                .ints(40, 0, 2 * RECORDS)
                .mapToObj(i -> record(ids, i, random.nextInt(9)))
                .toList());
        points.delete(random.ints(40, 0, RECORDS).mapToObj(i -> id(ids, 2 * i + 1)).toList());
        switch (page) {
          case 5, 11 -> points.flush();
          case 12 -> points.compact();
          case 17 -> database.admin().split("points", 2 * spec.shards());
          default -> {}
        }
      }
    }
    try (ShardedDatabase database = SimulatedDatabase.open(disk, OPTIONS, logs.restarted())) {
      found.addAll(Pages.all(database.collection("points"), next));
    }
    return found;
  }

  @Test
  void pagesWhatAScanFindsWhateverPlanTheFilterHas() {
    try (ShardedDatabase database =
        SimulatedDatabase.open(OPTIONS, SimulatedReplicatedLogs.create())) {
      ShardedCollection points = database.createCollection(Points.spec(1));
      points.upsert(Points.points(0, 5000));
      points.flush();
      points.upsert(Points.points(4900, 5200));
      String many =
          IntStream.range(0, 600).mapToObj(i -> "" + 30 * i).collect(Collectors.joining(","));
      for (String sql :
          List.of("n > 500", "n > 48000", "id IN (7, 4950)", "n NOT IN (" + many + ")")) {
        Filter filter = FilterParser.parse(sql);
        List<VectorRecord> expected = new ArrayList<>();
        try (RecordCursor scan = points.scan(ScanRequest.ALL.where(filter))) {
          scan.forEachRemaining(expected::add);
        }
        expected.sort(Comparator.comparing(VectorRecord::id));

        assertThat(Pages.all(points, PageRequest.first(1 + expected.size() / 8).where(filter)))
            .isEqualTo(expected);
        assertThat(points.count(Optional.of(filter))).isEqualTo(expected.size());
      }
    }
  }

  @Test
  void refusesEveryAlteredCursorAndThatOfAReplacedCollection() {
    try (ShardedDatabase database =
        SimulatedDatabase.open(OPTIONS, SimulatedReplicatedLogs.create())) {
      ShardedCollection points = database.createCollection(Points.spec(1));
      points.upsert(Points.points(0, 3));
      points.createSnapshot("monday", Optional.empty());
      PageRequest next = Pages.read(points, PageRequest.first(1), record -> {}).orElseThrow();
      String cursor = next.cursor().orElseThrow();
      for (int i = 0; i < cursor.length(); i++) {
        String start = cursor.substring(0, i);
        for (String altered :
            List.of(start, start + (char) (cursor.charAt(i) + 1) + cursor.substring(i + 1))) {
          assertRefused(
              ErrorCode.INVALID_ARGUMENT, () -> points.page(next.after(altered)), "altered");
        }
      }
      assertThat(Pages.all(database.addAttributes("points", Points.TAGS), next)).hasSize(2);
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> database.collection("points@monday").page(next),
          "snapshot");

      database.dropCollection("points");
      ShardedCollection again = database.createCollection(Points.spec(1));
      assertRefused(ErrorCode.INVALID_ARGUMENT, () -> again.page(next), "expired", "start again");
    }
  }

  private static CollectionSchema schema(IdType ids) {
    return new CollectionSchema(
        ids,
        Points.SCHEMA.vectorFields(),
        List.of(new Attribute("n", ScalarType.INT64), new Attribute("text", ScalarType.STRING)));
  }

  private static RecordId id(IdType type, int number) {
    return type == IdType.INT64 ? RecordId.of((long) number - RECORDS) : RecordId.of("é" + number);
  }

  /** Many texts are equal, and some differ only behind what an index knows of them. */
  private static VectorRecord record(IdType ids, int number, long partition) {
    String text = "x".repeat(number % 3 * 150) + number % 7;
    return new VectorRecord(
        id(ids, number), Map.of("v", DenseVector.of(1, 0)), Map.of("n", partition, "text", text));
  }

  private static String text(VectorRecord record) {
    return String.valueOf(record.attributes().get("text"));
  }
}
