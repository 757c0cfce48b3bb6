package io.vicinal.server.flight.scan;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.client.BatchStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.client.verify.ComparedState;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.protocol.AggregateJson;
import io.vicinal.protocol.AggregateJson.Kind;
import io.vicinal.protocol.DigestJson;
import io.vicinal.protocol.SortKey;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.flight.FlightFixture;
import io.vicinal.server.flight.FlightOptions;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Aggregates and first records of a scan of many batches, as a client gets them. */
final class ReducedScanTest {
  private static final int BATCH_ROWS = 3;
  private static final int RECORDS = 2 * ReducedScan.BATCHES_BETWEEN_SIGNS * BATCH_ROWS + 5;

  private final FlightFixture node =
      new FlightFixture(FlightOptions.loopback(0), SmallBatches::new);
  private final RemoteCollection points = node.points(RECORDS);
  private int emptyBatches;

  @AfterEach
  void stop() {
    node.close();
  }

  private <T> List<T> read(List<ScanEndpoint> plan, BiFunction<VectorSchemaRoot, Integer, T> row) {
    List<T> rows = new ArrayList<>();
    try (BatchStream stream = points.openScan(plan.get(0))) {
      while (stream.loadNext()) {
        int count = stream.root().getRowCount();
        emptyBatches += count == 0 ? 1 : 0;
        IntStream.range(0, count).forEach(i -> rows.add(row.apply(stream.root(), i)));
      }
    }
    return rows;
  }

  @Test
  void digestsLocateAChangeAndCarryOnlyNumbers() {
    DigestJson wanted = new DigestJson(points.schema().fieldNames(), new TreeMap<>(), null);
    ScanEndpoint ranges = points.planDigests(wanted).get(0);
    points.delete(List.of(RecordId.of(7)));
    RangeDigests before = ComparedState.readRanges(points, ranges);
    points.upsert(List.of(FlightFixture.point(7)));

    BitSet changed = ComparedState.readRanges(points, ranges).differingFrom(before);

    assertThat(before.records()).isEqualTo(RECORDS - 1);
    assertThat(read(List.of(ranges), (batch, row) -> batch.getSchema()))
        .containsOnly(DigestBatches.rangeColumns());
    assertThat(emptyBatches).isEqualTo(2);
    assertThat(
            read(
                points.planDigests(wanted.ofRecordsIn(changed)),
                (batch, row) -> batch.contentToTSVString()))
        .singleElement()
        .asString()
        .matches("id\tattributes\tvectors\tversion\n7\t-?\\d+\t-?\\d+\tnull\n");
  }

  @Test
  void digestsOfUnknownColumnsOrRangesAreRefused() {
    Map.of(
            "{}",
            "fields",
            "{'fields': ['nope']}",
            "nope",
            "{'fields': [], 'ranges': [4096]}",
            "0..4095",
            "{'fields': [], 'embedded': {'title': null}}",
            "embedded")
        .forEach((json, message) ->
            assertThatThrownBy(() ->
                    points.planDigests(
                        Json.read(json.replace('\'', '"'), DigestJson.class, "digests")))
                .isInstanceOf(VicinalException.class)
                .hasMessageContaining(message));
  }

  @Test
  void aggregatesComeAsOneRowAfterSignsOfWork() {
    List<AggregateJson> wanted =
        List.of(
            new AggregateJson(Kind.COUNT, null),
            new AggregateJson(Kind.MIN, "id"),
            new AggregateJson(Kind.MAX, "title"));

    assertThat(
            read(
                points.planAggregates(Optional.empty(), wanted),
                (batch, row) -> batch.contentToTSVString()))
        .containsExactly("count(*)\tmin(id)\tmax(title)\n" + RECORDS + "\t0\tpoint 99\n");
    assertThat(emptyBatches).isEqualTo(2);
  }

  @Test
  void theFirstRecordsComeWholeAndInTheirOrder() {
    List<VectorRecord> expected =
        IntStream.range(0, RECORDS)
            .boxed()
            .sorted(Comparator.<Integer, String>comparing(String::valueOf).reversed())
            .limit(25)
            .map(FlightFixture::point)
            .toList();

    List<ScanEndpoint> plan =
        points.planScan(ScanRequest.ALL.limit(25), List.of(new SortKey("title", true, null)));

    assertThat(read(plan, RecordBatches.of(points.schema(), Projection.ALL)::read))
        .isEqualTo(expected);
    assertThat(emptyBatches).isEqualTo(2);
  }

  @Test
  void refusesWhatHasNoOrderOrNoLimitWhenItIsPlanned() {
    List<SortKey> byTags = List.of(new SortKey("tags", null, null));
    List<AggregateJson> ofNothing = List.of(new AggregateJson(Kind.COUNT, "year"));

    assertThatThrownBy(() -> points.planScan(ScanRequest.ALL.limit(1), byTags))
        .hasMessageContaining("the values of attribute 'tags' have no order");
    assertThatThrownBy(() -> points.planScan(ScanRequest.ALL, byTags))
        .hasMessageContaining("expected a limit of 1..10000");
    assertThatThrownBy(() -> points.planAggregates(Optional.empty(), ofNothing))
        .hasMessageContaining("no field 'year'");
    assertThatThrownBy(() -> points.planScan(ScanRequest.ALL.limit(1), nCopies(33, byTags.get(0))))
        .hasMessageContaining("key 'orderBy' has 33 elements; expected at most 32");
    assertThatThrownBy(() -> points.planAggregates(Optional.empty(), nCopies(33, ofNothing.get(0))))
        .hasMessageContaining("key 'aggregates' has 33 elements; expected at most 32");
  }

  @Test
  void onlyTheRecordsThatAreStillAmongTheFirstCountAsKept() {
    long ofFiveMore = keptBy(10) - keptBy(5);

    assertThat(ofFiveMore).isGreaterThan(5 * RecordSize.of(FlightFixture.point(RECORDS)));
    assertThat(keptBy(5)).isLessThan(2 * ofFiveMore);
  }

  private long keptBy(int limit) {
    try (RequestAccount account = new Admission(MemoryBudget.ofHeap(1 << 30)).open()) {
      account.meter().run(() -> keepLast(limit));
      return account.used();
    }
  }

  private void keepLast(int limit) {
    List<SortKey> order = List.of(new SortKey("id", true, null));
    Reduction.Blocking last =
        new FirstRecords(points.schema(), order, ScanRequest.ALL.limit(limit));
    try (BatchStream stream = points.openScan(points.planScan(ScanRequest.ALL).get(0))) {
      while (stream.loadNext()) {
        last.add(stream.root());
      }
    }
  }

  private record SmallBatches(VectorDatabase database) implements BatchDatabase {
    @Override
    public BatchCollection collection(String name) {
      return new SmallScans(database.collection(name));
    }
  }

  private record SmallScans(VectorCollection collection) implements BatchCollection {
    @Override
    public int shards() {
      return 1;
    }

    @Override
    public WriteResult write(VectorSchemaRoot batch) {
      return BatchCollection.ofRecords(collection).write(batch);
    }

    @Override
    public BatchSource scan(int shard, ScanRequest request, BufferAllocator allocator) {
      RecordBatches layout = RecordBatches.of(collection.schema(), request.projection());
      RecordCursor cursor = collection.scan(request);
      return new RecordSource(layout, cursor, cursor::close, BATCH_ROWS, allocator);
    }
  }
}
