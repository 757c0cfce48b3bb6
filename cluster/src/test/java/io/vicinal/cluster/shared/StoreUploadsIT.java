package io.vicinal.cluster.shared;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static io.vicinal.cluster.shared.SharingFixture.shared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.shared.replica.ShardSharing;
import io.vicinal.cluster.transaction.StoreUploads;
import io.vicinal.core.bulk.ShardRows;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.JobFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A writer uploads segments to the store itself, and three nodes commit them by reference. */
class StoreUploadsIT extends EvictingCluster {
  private static final int ROWS = 2000;
  private static final PartOwner OWNER = new PartOwner("load");
  private static final StoreUploads.Request REQUEST =
      new StoreUploads.Request(OWNER, 0, 1, Duration.ofDays(7));

  private long commits;

  StoreUploadsIT(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @Test
  @Tag("slow") // The next test also commits an uploaded segment after a purge, on one node.
  void aSegmentOutlastsSweepsAndIsCommittedWithoutTheStoreAndWithoutTransfers() {
    create();
    alter(new SchemaChange.Add(List.of(), new Attribute("added", ScalarType.INT64)));
    JobFolder uploaded = upload(records(0, ROWS, "loaded"));
    JobFolder abandoned = upload(records(0, ROWS, "loaded"));
    purge();
    StagedPart segment = stage(uploaded, REQUEST);
    discard(uploaded, abandoned);
    purge();
    assertThat(storedFolders()).containsExactly(uploaded);

    ways.values().forEach(FaultyStore::refuseAll);
    commit(segment);
    notes("b").upsert(records(0, 10, "replaced"));
    NODES.forEach(node -> notes(node).awaitLatest());
    ways.values().forEach(way -> way.before((verb, key) -> {}));

    awaitSkipping(ShardSharing.RETRY, () -> !exchange("a").ledger().segments().isEmpty());
    assertRecords();
    for (String node : NODES) {
      assertThat(statistics(node).uploadedBytes() + statistics(node).downloadedBytes()).isZero();
    }
    assertThat(notes("c").search(SearchRequest.nearest("v", vector(77), 1)).neighbors())
        .extracting(neighbor -> neighbor.record().id())
        .containsExactly(RecordId.of(77));
    purge();
    awaitShared();
    assertThat(storedFolders()).doesNotContain(uploaded);
  }

  @Test
  void aCollectionThatStopsSharingDuringAnUploadFetchesTheSegmentAndEmptiesTheStore() {
    createAlone(1);
    StagedPart segment = stageAndDiscard(upload(records(0, ROWS, "loaded")));
    JobFolder late = begin(REQUEST);
    setShared("false");
    purge();
    copy(build(schema(), records(0, 10, "loaded")), late);
    assertThatThrownBy(() -> commit(new StagedPart(late.job()))).hasMessageContaining("no records");
    discard(late);

    commit(segment);

    awaitSkipping(Duration.ofMinutes(1), () -> storedFolders().isEmpty());
    assertThat(Points.all(notes("a"))).isEqualTo(model);
    assertThatThrownBy(() -> begin(REQUEST)).hasMessageContaining("it is not shared");
  }

  @Test
  void anUploadThatDoesNotFitIsRefusedAndStagesNothing() throws IOException {
    createAlone(2);
    StoreUploads.Request second = new StoreUploads.Request(OWNER, 1, 2, REQUEST.keepFor());
    assertThatThrownBy(() -> begin(REQUEST)).hasMessageContaining("it has 2 shards, and not 1");
    JobFolder empty = begin(second);
    assertRefused(empty, second, "Cannot find an uploaded segment in");

    Path segment = build(schema(), records(0, ROWS, "mixed"));
    assertRefused(
        copy(segment, begin(second)), second, "belongs to shard 0 of 2; expected shard 1");
    for (String file : FileSystemDirectory.open(segment).list()) {
      JobFolder cut = copy(segment, begin(second));
      Files.write(bucket.resolve(cut.key(file)), new byte[100]);
      assertRefused(cut, second, file);
    }
    VectorField graph = VectorField.of("v", DIMENSION, Metric.EUCLIDEAN).with(IndexType.HNSW);
    CollectionSchema other =
        new CollectionSchema(IdType.INT64, List.of(graph), SCHEMA.attributes());
    assertRefused(copy(build(other, records(0, 600, "")), begin(second)), second, "has a graph");

    int uploads = notes("a").staging().partsOf(OWNER).size();
    discard(empty);
    assertThatThrownBy(() -> stage(empty, second)).hasMessageContaining("begin another upload");
    assertThat(notes("a").staging().partsOf(OWNER)).hasSize(uploads - 1);
  }

  @Test
  void anUploadThatIsDiscardedWhileItIsReadIsNotStaged() {
    createAlone(1);
    JobFolder uploaded = upload(records(0, ROWS, "late"));
    AtomicBoolean isFirst = new AtomicBoolean(true);
    way("a")
        .before((verb, key) -> {
          if (key.endsWith("rows.arrow") && isFirst.getAndSet(false)) {
            discard(uploaded);
          }
        });

    assertThatThrownBy(() -> stage(uploaded, REQUEST)).isInstanceOf(VicinalException.class);

    assertThat(isFirst).isFalse();
    await().atMost(PATIENCE).until(() -> notes("a").staging().partsOf(OWNER).isEmpty());
  }

  @Test
  @Tag("slow") // CensusTest is the quick test of a replica that lags.
  void aReplicaThatMissedTheLoadAndOneThatLostItsDiskGetItsRecords() {
    create();
    cluster().stop("c");
    JobFolder replaced = upload(records(0, ROWS, "first"));
    commit(stageAndDiscard(replaced));
    commit(stageAndDiscard(upload(records(0, 2 * ROWS, "second"))));
    cluster().start("c");
    cluster().awaitCaughtUp("c");
    assertRecords();
    awaitSkipping(Duration.ofSeconds(1), () -> !storedFolders().contains(replaced));
    NODES.forEach(node -> assertThat(shard(node).log().hasEntriesBefore(2)).as(node).isFalse());
    cluster().stop("b");
    cluster().loseDirectory("b");
    cluster().start("b");
    cluster().awaitCaughtUp("b");

    assertRecords();
    awaitShared();
  }

  private void createAlone(int shards) {
    start(List.of("a"), 0);
    cluster()
        .node("a")
        .createCollection(new CollectionSpec(NAME, shared(schema(), "true"), shards));
  }

  private void assertRefused(JobFolder upload, StoreUploads.Request request, String message) {
    assertThatThrownBy(() -> stage(upload, request))
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessageContaining(message);
  }

  private JobFolder upload(List<VectorRecord> records) {
    return copy(build(notes("a").schema(), records), begin(REQUEST));
  }

  private JobFolder begin(StoreUploads.Request request) {
    return notes("a").withUploads(uploads -> uploads().begin(uploads, request));
  }

  private Path build(CollectionSchema schema, List<VectorRecord> records) {
    List<Mutation> upserts = records.stream().<Mutation>map(Mutation.Upsert::new).toList();
    try (BufferAllocator allocator = DatabaseMemory.newAllocator();
        VectorSchemaRoot batch = WriteBatches.of(schema).encode(upserts, allocator)) {
      return ShardRows.of(new CollectionSpec(NAME, schema, 1), List.of(batch))
          .get(0)
          .sealForStore(folder.resolve("built"), notes("a").schemaId(), 1, allocator);
    }
  }

  private JobFolder copy(Path segment, JobFolder target) {
    StorageDirectory files = FileSystemDirectory.open(segment);
    for (String name : files.list()) {
      try (ReadableFile file = files.open(name)) {
        store.put(target.key(name), file.content());
      }
    }
    return target;
  }

  private StagedPart stage(JobFolder upload, StoreUploads.Request request) {
    return notes("a")
        .withUploads(uploads -> uploads().stage(uploads, request, new StagedPart(upload.job())));
  }

  private StagedPart stageAndDiscard(JobFolder upload) {
    StagedPart segment = stage(upload, REQUEST);
    discard(upload);
    return segment;
  }

  private void discard(JobFolder... uploads) {
    notes("a")
        .staging()
        .discard(Stream.of(uploads).map(each -> new StagedPart(each.job())).toList());
  }

  private void commit(StagedPart segment) {
    Staging staging = notes("a").staging();
    staging.commit(staging.claim("loader"), ++commits, List.of(segment), CommitMode.APPEND);
  }

  private UploadGate uploads() {
    return cluster().node("a").admin().shared().uploads();
  }
}
