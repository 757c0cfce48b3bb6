package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.PartOwner;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteStaging;
import io.vicinal.core.bulk.ShardRows;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.core.index.IndexRevision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Loads blocks of records into a shared collection that is larger than the nodes' caches, each time
 * through another node. It uploads its segments to the store, unless the nodes are encrypted. Each
 * commit also patches a record of another block, which is mostly evicted. For one thread.
 */
final class BulkClient {
  static final String VECTOR = "loaded";
  static final CollectionSpec COLLECTION =
      new CollectionSpec(
          "bulk",
          new CollectionSchema(
              IdType.INT64,
              List.of(VectorField.of(VECTOR, 2, Metric.EUCLIDEAN).with(IndexType.IVF)),
              List.of(new Attribute("text", ScalarType.STRING))),
          2);

  /** The least that a node accepts. The blocks take more than that together. */
  static final String CACHE_SIZE = "16MiB";

  private static final int BLOCKS = 6;
  private static final int BLOCK_ROWS = 300;
  private static final int TEXT_LENGTH = 10_000;
  private static final int READ_ROWS = 10;
  private static final PartOwner OWNER = new PartOwner("bulk");

  private final List<RemoteCollection> collections;
  private final TrialStore store;
  private final Random random;
  private final Map<RecordId, VectorRecord> expected = new TreeMap<>();
  private Optional<WriterClaim> claim = Optional.empty();
  private Optional<Load> pending = Optional.empty();
  private long commits;
  private long uploads;

  /** Staged parts, and the records that their commit leaves. */
  private record Load(List<StagedPart> parts, List<VectorRecord> records) {}

  BulkClient(List<VectorCollection> collections, TrialStore store, Random random) {
    this.collections = collections.stream().map(RemoteCollection.class::cast).toList();
    this.store = store;
    this.random = random;
  }

  /** Stages a load unless the last one is not acknowledged yet, commits it, and reads records. */
  void call() {
    try {
      if (pending.isEmpty()) {
        pending = Optional.of(stage(anyNode()));
      }
      commit(anyNode());
      List<RecordId> ids =
          random
              .longs(0, BLOCKS * BLOCK_ROWS)
              .distinct()
              .limit(READ_ROWS)
              .mapToObj(RecordId::of)
              .toList();
      requireExpected(ids, anyNode().get(ids, Projection.ALL));
      search();
    } catch (VicinalException e) {
      // The fault memory-full leaves a node no room to stage a segment.
      boolean lacksRoom = pending.isEmpty() && e.code() == ErrorCode.TOO_LARGE;
      if (!lacksRoom && !Clients.isOfFault(e)) {
        throw e;
      }
    }
  }

  /** Finds a record by its vector, which no other record has. */
  private void search() {
    VectorRecord wanted =
        Objects.requireNonNull(expected.get(RecordId.of(random.nextInt(BLOCK_ROWS))));
    DenseVector vector = Objects.requireNonNull(wanted.vectors().get(VECTOR));
    SearchResult found =
        anyNode()
            .reading(ReadOptions.of(ReadLevel.LINEARIZABLE))
            .search(SearchRequest.nearest(VECTOR, vector, 1).returning(Projection.ALL));
    requireExpected(
        List.of(wanted.id()), found.neighbors().stream().map(Neighbor::record).toList());
  }

  private RemoteCollection anyNode() {
    return collections.get(random.nextInt(collections.size()));
  }

  private Load stage(RemoteCollection collection) {
    RemoteStaging staging = collection.staging().ownedBy(OWNER);
    if (claim.isEmpty()) {
      claim = Optional.of(staging.claim(OWNER.name()));
    }
    discardParts(staging);
    long first = commits % BLOCKS * BLOCK_ROWS;
    List<VectorRecord> records = new ArrayList<>();
    LongStream.range(first, first + BLOCK_ROWS).forEach(id -> records.add(record(id)));
    List<StagedPart> parts = new ArrayList<>();
    List<Mutation> upserts = records.stream().<Mutation>map(Mutation.Upsert::new).toList();
    try (VectorSchemaRoot batch =
        WriteBatches.of(collection.schema()).encode(upserts, collection.allocator())) {
      for (ShardRows rows : ShardRows.of(collection.spec(), List.of(batch))) {
        parts.add(stage(rows, staging, collection.allocator()));
      }
    }
    long other = (first + BLOCK_ROWS * random.nextLong(1, BLOCKS)) % (BLOCKS * BLOCK_ROWS);
    VectorRecord old = expected.get(RecordId.of(other + random.nextInt(BLOCK_ROWS)));
    if (old != null) {
      Map<String, Object> text = Map.of("text", "patched after " + commits);
      VectorRecord changes = new VectorRecord(old.id(), Map.of(), text);
      Mutation patch = new Mutation.Patch(changes, Set.of(), Condition.NONE);
      parts.add(staging.stage(List.of(patch), Staging.MAX_KEEP));
      records.add(new VectorRecord(old.id(), old.vectors(), text));
    }
    return new Load(parts, records);
  }

  private VectorRecord record(long id) {
    byte[] bytes = new byte[TEXT_LENGTH / 2];
    random.nextBytes(bytes);
    return new VectorRecord(
        RecordId.of(id),
        Map.of(VECTOR, DenseVector.of((float) id, (float) commits)),
        Map.of("text", HexFormat.of().formatHex(bytes)));
  }

  private StagedPart stage(ShardRows rows, RemoteStaging staging, BufferAllocator allocator) {
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      Optional<StagedPart> uploaded =
          staging.stageByReference(
              rows.shard(),
              COLLECTION.shards(),
              Staging.MAX_KEEP,
              ticket ->
                  store.upload(
                      rows.sealForStore(folder.path(), ticket.schemaId(), 1, allocator),
                      ticket.folder()));
      uploads += uploaded.stream().count();
      return uploaded.orElseGet(() ->
          staging.stageSegment(
              rows.seal(folder.path(), IndexRevision.CELLS, 1, allocator), Staging.MAX_KEEP));
    }
  }

  /** Discards what a staging that failed has left, because it keeps objects in the store. */
  private static void discardParts(Staging staging) {
    List<StagedPart> left = staging.partsOf(OWNER);
    if (!left.isEmpty()) {
      staging.discard(left);
    }
  }

  private void commit(RemoteCollection collection) {
    Load load = pending.orElseThrow();
    collection.staging().commit(claim.orElseThrow(), commits + 1, load.parts(), CommitMode.APPEND);
    commits++;
    load.records().forEach(record -> expected.put(record.id(), record));
    pending = Optional.empty();
  }

  /** The records are too long to be printed, so a failure names their ids. */
  private void requireExpected(Collection<RecordId> ids, Collection<VectorRecord> found) {
    Map<RecordId, VectorRecord> byId = new TreeMap<>();
    found.forEach(record -> byId.put(record.id(), record));
    assertThat(ids.stream().filter(id -> !Objects.equals(byId.get(id), expected.get(id))))
        .as("the records that differ after %d bulk loads", commits)
        .isEmpty();
  }

  /** Ends the last load, and compares all records on each node. Returns the result for people. */
  String requireSettled(List<ProcessMember> members) {
    boolean isEncrypted = !members.get(0).encryption().keys().isEmpty();
    assertThat(uploads > 0).as("whether the nodes took uploads").isEqualTo(!isEncrypted);
    for (ProcessMember member : members) {
      try (VectorDatabase database = member.connectPatiently()) {
        RemoteCollection collection = (RemoteCollection) database.collection(COLLECTION.name());
        pending.ifPresent(load -> commit(collection));
        discardParts(collection.staging());
        collection.awaitLatest();
        Map<RecordId, VectorRecord> found = Remains.records(collection, member);
        assertThat(found.size())
            .as("the loaded records on %s", member)
            .isPositive()
            .isEqualTo(expected.size());
        requireExpected(expected.keySet(), found.values());
      }
      if (commits >= BLOCKS && members.size() == Member.REPLICAS) {
        await(member + " has evicted files")
            .atMost(Duration.ofMinutes(3))
            .until(() -> member.metric("vicinal_shared_file_bytes{state=\"evicted\"}") > 0);
      }
    }
    return "%d bulk loads with %d segments that their writer uploaded".formatted(commits, uploads);
  }
}
