package io.vicinal.server;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.testkit.RecordGenerator;
import io.vicinal.testkit.SchemaGenerator;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BinaryOperator;
import java.util.stream.LongStream;
import org.apache.arrow.memory.RootAllocator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records with every kind of field, staged over Flight as changes and as segments. */
class BulkCommitTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final PartOwner OWNER = new PartOwner("loader");

  @Test
  void replacesACollectionBySegmentsAndChanges(@TempDir Path folder) {
    Seed.ofRun().run(random -> load(folder, random));
  }

  @Test
  void aCommitDoesNotFollowItsPartsIntoARenamedOrDroppedCollection(@TempDir Path folder) {
    CollectionSpec spec = new CollectionSpec("bulk", SchemaGenerator.everyColumn(), 1);
    try (TestNode node = TestNode.start(folder, "data.drop-retention=1h");
        RemoteDatabase database = node.connect()) {
      Staging staging = database.createCollection(spec).staging();
      WriterClaim claim = staging.claim("loader");
      List<StagedPart> parts = List.of(staging.stage(List.of(), HOUR));
      ThrowingCallable commit = () -> staging.commit(claim, 1, parts, CommitMode.REPLACE);

      database.dropCollection("bulk");
      assertRefused(ErrorCode.UNKNOWN_COLLECTION, commit);
      database.undropCollection("bulk");
      database.renameCollection("bulk", "old");
      assertRefused(ErrorCode.UNKNOWN_COLLECTION, commit);
      database.createCollection(spec).staging().claim("loader");
      assertRefused(ErrorCode.CONDITION_FAILED, commit);

      assertThat(database.collection("old").lastCommitted("loader"))
          .isEqualTo(database.collection("old").lastCommitted("nobody"));
    }
  }

  /** The first commit is the largest, so later ones meet both larger and smaller segments. */
  @ParameterizedTest
  @CsvSource({"INT64, false", "STRING, true"})
  void keepsTheLastOrNewestRowOfAnIdThatManySegmentsHave(
      IdType ids, boolean versioned, @TempDir Path folder) {
    CollectionSchema plain =
        new CollectionSchema(
            ids,
            List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
            List.of(new Attribute("version", ScalarType.INT64)));
    CollectionSchema schema = versioned ? plain.withVersionField("version") : plain;
    CollectionSpec spec = new CollectionSpec("bulk", schema, 1);
    BinaryOperator<VectorRecord> survivor =
        (old, next) -> versioned && version(next) < version(old) ? old : next;
    Map<RecordId, VectorRecord> expected = new HashMap<>();
    Seed.ofRun()
        .run(random -> {
          try (TestNode node = TestNode.start(folder.resolve("data"));
              RemoteDatabase database = node.connect()) {
            RemoteCollection collection = database.createCollection(spec);
            Staging staging = collection.staging();
            WriterClaim claim = staging.claim("loader");
            for (int commit = 1; commit <= 3; commit++) {
              List<StagedPart> parts = new ArrayList<>();
              for (int part = 0; part < 7; part++) {
                List<VectorRecord> rows = rows(schema, commit + part == 1 ? 250 : 25, random);
                rows.forEach(row -> expected.merge(row.id(), row, survivor));
                parts.add(
                    part == 3
                        ? staging.stage(
                            rows.stream().<Mutation>map(Mutation.Upsert::new).toList(), HOUR)
                        : staging.stageSegment(segment(spec, 0, rows, folder), HOUR));
              }
              staging.commit(claim, commit, parts, CommitMode.APPEND);

              assertThat(scan(collection, ScanRequest.ALL))
                  .containsExactlyInAnyOrderElementsOf(expected.values());
            }
          }
        });
  }

  private static List<VectorRecord> rows(
      CollectionSchema schema, int count, SplittableRandom random) {
    return random
        .longs(0, 300)
        .distinct()
        .limit(count)
        .mapToObj(id ->
            new VectorRecord(
                RecordGenerator.id(schema, id),
                Map.of("v", DenseVector.of(random.nextFloat(), 1)),
                Map.of("version", random.nextLong(5))))
        .toList();
  }

  private static long version(VectorRecord record) {
    return (Long) Objects.requireNonNull(record.attributes().get("version"));
  }

  private static void load(Path folder, SplittableRandom random) {
    CollectionSpec spec = new CollectionSpec("bulk", SchemaGenerator.everyColumn(), 2);
    List<VectorRecord> records =
        LongStream.range(0, 300)
            .mapToObj(i ->
                RecordGenerator.any(spec.schema(), RecordGenerator.id(spec.schema(), i), random))
            .toList();
    List<StagedPart> parts = new ArrayList<>();
    try (TestNode node = TestNode.start(folder.resolve("data"));
        RemoteDatabase database = node.connect()) {
      RemoteCollection collection = database.createCollection(spec);
      collection.upsert(records.subList(0, 10));
      Staging owned = collection.staging().ownedBy(OWNER);
      for (int shard = 0; shard < spec.shards(); shard++) {
        parts.add(owned.stageSegment(segment(spec, shard, records.subList(6, 300), folder), HOUR));
      }
      parts.add(owned.stage(List.of(new Mutation.Upsert(records.get(5))), HOUR));
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> collection.staging().stageSegment(folder.resolve("none"), HOUR),
          "none");
      assertThat(collection.statistics().records()).isEqualTo(10);
    }
    try (TestNode node = TestNode.start(folder.resolve("data"));
        RemoteDatabase database = node.connect()) {
      RemoteCollection collection = database.collection("bulk");
      Staging staging = collection.staging();
      staging.stage(List.of(), HOUR);
      assertThat(staging.partsOf(OWNER)).containsExactlyInAnyOrderElementsOf(parts);

      WriteResult result = staging.commit(staging.claim("loader"), 1, parts, CommitMode.REPLACE);
      staging.discard(parts);

      assertThat(staging.partsOf(OWNER)).isEmpty();
      assertThat(result.upserted()).isEqualTo(295);
      assertThat(scan(collection, ScanRequest.ALL))
          .containsExactlyInAnyOrderElementsOf(records.subList(5, 300));
      assertThat(scan(collection, ScanRequest.ALL.limit(201))).hasSize(201).isSubsetOf(records);
    }
  }

  private static Path segment(
      CollectionSpec spec, int shard, List<VectorRecord> records, Path folder) {
    List<VectorRecord> own =
        records.stream().filter(each -> SegmentBuilder.shard(each.id(), spec) == shard).toList();
    try (RootAllocator allocator = new RootAllocator();
        SegmentBuilder builder = new SegmentBuilder(spec, allocator)) {
      builder.add(own);
      assertRefused(ErrorCode.INVALID_RECORD, () -> builder.add(own.subList(0, 1)), "twice");
      return builder.seal(folder, Runnable::run, 1);
    }
  }

  private static List<VectorRecord> scan(VectorCollection collection, ScanRequest request) {
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(request)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }
}
