package io.vicinal.core.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.collection.SegmentExchange.Offer;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Operation;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.memory.FakeMeter;
import io.vicinal.core.shared.SharedSegment;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.Sample;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two engines apply the same log, and the follower adopts the segments of the leader. */
class SegmentExchangeTest {
  private static final long SEED = Long.getLong("vicinal.seed", 136L);
  private static final CollectionSchema LISTS =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 6, Metric.EUCLIDEAN).with(IndexType.IVF)),
          List.of());

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final BufferAllocator allocator = new RootAllocator();
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final List<List<Mutation>> log = new ArrayList<>();
  private final Map<RecordId, VectorRecord> model = new TreeMap<>();
  private CollectionSchema schema = LISTS;
  private CollectionEngine leader = open(FaultyDirectory.create());
  private CollectionEngine follower = open(disk);

  /** The files of a segment, as a store would hold them. */
  private record Uploaded(SharedSegment segment, Map<String, byte[]> files) {}

  /** Fails when memory was left behind. */
  @AfterEach
  void close() {
    leader.close();
    follower.close();
    allocator.close();
  }

  @Test
  void aFollowerThatSealsElsewhereEndsWithTheSegmentsOfTheLeader() {
    exchange(follower).delegateAllBut(Set.of());
    upsert(0, 30);
    follower.checkpoint();
    upsert(20, 50);
    upsert(45, 50);
    leader.checkpoint();
    upsert(40, 60);
    leader.checkpoint();

    upload().forEach(this::adopt);

    assertThat(exchange(follower).sealed()).isEqualTo(exchange(leader).sealed());
    assertRecords();
  }

  @Test
  void aSecondAdoptionTakesRecordsBackFromTheSegmentOfAnotherLeader() {
    exchange(follower).delegateAllBut(Set.of());
    upsert(0, 10);
    upsert(10, 12);
    leader.checkpoint();
    Uploaded whole = upload().get(0);
    Set<UUID> live = Set.of(whole.segment().uuid());
    adopt(whole);
    upsert(0, 1);
    follower.checkpoint();
    assertThat(partlyUsed(live)).as("after an upsert").isEmpty();

    leader.close();
    leader = open(FaultyDirectory.create());
    EngineFixture.apply(leader, 1, log.get(0), allocator);
    leader.checkpoint();
    adopt(upload().get(0));
    assertThat(partlyUsed(live)).isEqualTo(live);

    adopt(whole);

    assertThat(partlyUsed(live)).isEmpty();
    assertThat(exchange(follower).sealed()).hasSize(2).containsAll(live);
    assertRecords();
  }

  @Test
  void aFollowerLeavesListsAndMergesToTheLeaderUntilItKeepsItsSegments() {
    exchange(follower).delegateAllBut(Set.of());
    for (int i = 0; i < 9; i++) {
      upsert(10L * i, 10L * i + 10);
      follower.checkpoint();
    }
    assertThat(exchange(follower).sealed()).hasSize(9);
    assertThat(exchange(follower).offers()).as("indexed segments").isEmpty();
    assertThat(nearestTo(17)).isEqualTo(RecordId.of(17));

    exchange(follower).delegateAllBut(exchange(follower).sealed());

    assertThat(exchange(follower).offers()).hasSize(1);
    assertThat(exchange(follower).sealed()).hasSize(1);
    assertRecords();
  }

  @Test
  void aSegmentWithoutItsListsGetsThemAfterARestart() {
    exchange(follower).delegateAllBut(Set.of());
    upsert(0, 10);
    follower.checkpoint();
    restartFollower();
    assertThat(nearestTo(3)).isEqualTo(RecordId.of(3));

    follower.maintenance().balanceMemory();

    assertThat(exchange(follower).offers()).hasSize(1);
  }

  @Test
  void aFollowerThatIsSearchedIndexesItsFreshRows() {
    upsert(0, 10);
    assertThat(nearestTo(3)).isEqualTo(RecordId.of(3));
    exchange(follower).delegateAllBut(Set.of());

    follower.checkpoint();

    assertThat(exchange(follower).offers()).hasSize(1);
  }

  @Test
  void theSearchesOfAWarmUpMakeNoFollowerIndex() {
    upsert(0, 10);
    assertThat(FakeMeter.ofWarmUp().call(() -> nearestTo(3))).isEqualTo(RecordId.of(3));
    exchange(follower).delegateAllBut(Set.of());

    follower.checkpoint();

    assertThat(exchange(follower).offers()).isEmpty();
  }

  @Test
  void aRowWithOtherValuesIsNeverAdopted() {
    upsert(0, 10);
    VectorRecord right = EngineFixture.record(schema, 10, random);
    VectorRecord wrong = EngineFixture.record(schema, 10, random);
    EngineFixture.apply(follower, 2, List.of(EngineFixture.upsert(right)), allocator);
    EngineFixture.apply(
        leader,
        2,
        List.of(
            EngineFixture.upsert(wrong),
            EngineFixture.upsert(EngineFixture.record(schema, 11, random))),
        allocator);
    model.put(right.id(), right);
    leader.checkpoint();

    assertThat(adopt(upload().get(0))).isTrue();

    assertThat(EngineFixture.records(follower)).isEqualTo(model);
  }

  @Test
  void aRowThatWasWrittenTwiceInOneEntryCanStillBeDeleted() {
    Mutation twice = EngineFixture.upsert(EngineFixture.record(schema, 1, random));
    write(List.of(twice, twice));
    leader.checkpoint();
    adopt(upload().get(0));

    write(List.of(EngineFixture.delete(RecordId.of(1))));

    assertThat(EngineFixture.records(follower)).isEmpty();
  }

  @Test
  void aSegmentWithoutAnyOfTheRecordsLeavesNoFiles() {
    upsert(0, 10);
    leader.checkpoint();
    upsert(0, 10);
    follower.checkpoint();
    List<String> before = disk.subdirectories();

    assertThat(adopt(upload().get(0))).isFalse();

    assertThat(disk.subdirectories()).isEqualTo(before);
  }

  @Test
  void damageInAnyFileIsRefusedAndLeavesNoFiles() {
    upsert(0, 10);
    leader.checkpoint();
    follower.checkpoint();
    List<String> before = disk.subdirectories();
    Uploaded uploaded = upload().get(0);

    for (byte[] file : uploaded.files().values()) {
      file[file.length / 2] ^= 1;
      assertThatThrownBy(() -> adopt(uploaded)).isInstanceOf(DamagedFileException.class);
      file[file.length / 2] ^= 1;
    }

    assertThat(disk.subdirectories()).isEqualTo(before);
    assertRecords();
  }

  @Test
  void aPurgeCancelsADownloadAndWaitsForItsEnd() {
    upsert(0, 10);
    leader.checkpoint();
    Uploaded uploaded = upload().get(0);
    SegmentExchange exchange = exchange(follower);

    exchange.transfer(() -> {
      long entry = follower.maintenance().purge().begin();
      assertThat(exchange.isPurged(entry)).isFalse();
      assertThatThrownBy(() -> download(uploaded)).hasMessageContaining("purge");
    });

    assertThat(exchange.isPurged(follower.maintenance().purge().lastEntry())).isTrue();
    assertThat(exchange.sealed()).doesNotContain(uploaded.segment().uuid());
  }

  @ParameterizedTest
  @CsvSource("STRING")
  @FullRunSource("INT64")
  void noInterleavingOfWritesSealsMergesAndRestartsChangesARecord(IdType idType) {
    System.out.println("seed " + SEED);
    leader.close();
    follower.close();
    schema = EngineFixture.schema(idType);
    disk.list().forEach(disk::delete);
    leader = open(FaultyDirectory.create());
    follower = open(disk);
    List<Uploaded> store = new ArrayList<>();
    Set<UUID> adopted = new HashSet<>();
    for (int step = 0; step < Sample.of(300, 5000); step++) {
      switch (random.nextInt(9)) {
        case 0, 1, 2 -> writeRandomly();
        case 3 -> leader.checkpoint();
        case 4 -> follower.checkpoint();
        case 5 -> (random.nextInt(4) == 0 ? follower : leader).maintenance().compact();
        case 6 -> restartFollower();
        default -> {
          // Outdated segments, and those that it has already, must do no harm either.
          store.addAll(upload());
          if (!store.isEmpty()) {
            Uploaded next =
                store.remove(store.size() - 1 - random.nextInt(Math.min(6, store.size())));
            if (adoptBesideAWrite(next)) {
              adopted.add(next.segment().uuid());
            }
          }
        }
      }
      assertThat(EngineFixture.records(follower)).as("step %d", step).isEqualTo(model);
    }
    assertThat(adopted).hasSizeGreaterThan(10);
  }

  /** Applies an entry while the manifest is written, which is after the rows were compared. */
  private boolean adoptBesideAWrite(Uploaded uploaded) {
    follower.checkpoint();
    int manifests = disk.list().size();
    AtomicBoolean isArmed = new AtomicBoolean(true);
    for (Operation each : Operation.values()) {
      disk.before(
          each,
          () -> {
            if (disk.list().size() > manifests && isArmed.getAndSet(false)) {
              writeRandomly();
            }
          });
    }
    boolean hasAdopted = adopt(uploaded);
    isArmed.set(false);
    return hasAdopted;
  }

  private void writeRandomly() {
    List<Mutation> entry = new ArrayList<>();
    for (int i = random.nextInt(1, 12); i > 0; i--) {
      long key = random.nextInt(80);
      entry.add(
          random.nextInt(5) == 0
              ? EngineFixture.delete(EngineFixture.id(schema, key))
              : EngineFixture.upsert(EngineFixture.record(schema, key, random)));
    }
    write(entry);
  }

  private void upsert(long from, long to) {
    write(
        LongStream.range(from, to)
            .mapToObj(key -> EngineFixture.upsert(EngineFixture.record(schema, key, random)))
            .toList());
  }

  private void write(List<Mutation> entry) {
    log.add(entry);
    EngineFixture.apply(leader, log.size(), entry, allocator);
    EngineFixture.apply(follower, log.size(), entry, allocator);
    for (Mutation mutation : entry) {
      if (mutation instanceof Mutation.Upsert upsert) {
        model.put(upsert.record().id(), upsert.record());
      } else {
        model.remove(((Mutation.Delete) mutation).id());
      }
    }
  }

  private void restartFollower() {
    follower.close();
    follower = open(disk);
    for (long entry = follower.durableSequence() + 1; entry <= log.size(); entry++) {
      EngineFixture.apply(follower, entry, log.get((int) entry - 1), allocator);
    }
    follower.maintenance().deleteOrphans();
  }

  private List<Uploaded> upload() {
    List<Uploaded> all = new ArrayList<>();
    for (Offer offer : exchange(leader).offers()) {
      Map<String, byte[]> files = new LinkedHashMap<>();
      for (String name : offer.names()) {
        try (ReadableFile file = offer.files().open(name)) {
          byte[] bytes = new byte[(int) file.length()];
          file.read(0, ByteBuffer.wrap(bytes));
          files.put(name, bytes);
        }
      }
      all.add(new Uploaded(offer.uploadedBy(new UUID(0, 1)), files));
    }
    return all;
  }

  private Set<UUID> partlyUsed(Set<UUID> live) {
    Set<UUID> others = new HashSet<>(exchange(follower).sealed());
    others.removeAll(live);
    return exchange(follower).findPartlyUsed(live, others);
  }

  private boolean adopt(Uploaded uploaded) {
    AtomicBoolean hasAdopted = new AtomicBoolean();
    exchange(follower).transfer(() -> hasAdopted.set(download(uploaded)));
    return hasAdopted.get();
  }

  private boolean download(Uploaded uploaded) {
    return exchange(follower)
        .adopt(
            uploaded.segment(),
            0,
            receiver ->
                uploaded
                    .files()
                    .forEach((name, bytes) -> receiver.accept(name, ByteBuffer.wrap(bytes))));
  }

  private RecordId nearestTo(long key) {
    VectorRecord record = Objects.requireNonNull(model.get(RecordId.of(key)));
    SearchRequest request =
        SearchRequest.nearest("v", DenseVector.of(EngineFixture.vector(record, "v")), 1);
    return follower.reader().search(request).neighbors().get(0).record().id();
  }

  private void assertRecords() {
    assertThat(EngineFixture.records(follower)).isEqualTo(model);
    restartFollower();
    assertThat(EngineFixture.records(follower)).as("after a restart").isEqualTo(model);
  }

  private static SegmentExchange exchange(CollectionEngine engine) {
    return engine.maintenance().exchange();
  }

  private CollectionEngine open(FaultyDirectory directory) {
    return CollectionEngine.open(
        directory, SchemaHistory.of(schema), EngineOptions.singleThreaded(), allocator);
  }
}
