package io.vicinal.server;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorCollection;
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
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.apache.arrow.memory.RootAllocator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
