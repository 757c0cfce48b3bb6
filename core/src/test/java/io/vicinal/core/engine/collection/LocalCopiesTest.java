package io.vicinal.core.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.engine.collection.LocalCopies.Copy;
import io.vicinal.core.io.CrashSweep;
import io.vicinal.core.io.CrashTrial;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.shared.DamagedObjectException;
import io.vicinal.core.shared.StoreFixture;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An engine evicts the files of a segment to a store in memory, and fetches them back. */
class LocalCopiesTest {
  private static final int ROWS = 600;

  private final BufferAllocator allocator = new RootAllocator();
  private final Map<RecordId, VectorRecord> model = new TreeMap<>();
  private CollectionSchema schema = schema(IndexType.IVF);
  private StoreFixture store = new StoreFixture();

  /** Fails when memory was left behind. */
  @AfterEach
  void close() {
    allocator.close();
  }

  @Test
  void withoutTheStoreAnEngineOpensUpsertsAndDeletesButReadsNoEvictedRow() {
    FaultyDirectory disk = FaultyDirectory.create();
    try (CollectionEngine engine = open(disk)) {
      store.evict(engine, share(engine));
    }
    store.setDown(true);

    try (CollectionEngine engine = open(disk)) {
      VectorRecord changed = record(7, new SplittableRandom(7));
      List<Mutation> entry =
          List.of(EngineFixture.upsert(changed), EngineFixture.delete(RecordId.of("key-8")));
      EngineFixture.apply(engine, 2, entry, allocator);
      model.put(changed.id(), changed);
      model.remove(RecordId.of("key-8"));

      assertThatThrownBy(() -> EngineFixture.records(engine)).hasMessageContaining("is down");
      store.setDown(false);
      assertThat(EngineFixture.records(engine)).isEqualTo(model);
    }
  }

  @Test
  void aRestoreLearnsTheColumnsOfAnEvictedSegmentWithoutTheStore() {
    FaultyDirectory disk = FaultyDirectory.create();
    try (CollectionEngine engine = open(disk)) {
      Copy copy = share(engine);
      store.evict(engine, copy);

      StorageDirectory segment = disk.subdirectory(SegmentDescriptor.directory(copy.id()));

      assertThat(SegmentSchema.lacksColumns(segment, schema)).isFalse();
    }
  }

  @Test
  void theDeleteOfASnapshotOutdatesAListing() {
    try (CollectionEngine engine = open(FaultyDirectory.create())) {
      share(engine);
      engine.snapshots().create(new Snapshot("kept", Instant.EPOCH, Optional.empty(), 0, 0));
      LocalCopies.Version listed = engine.maintenance().copies().version();

      engine.snapshots().delete("kept");

      assertThat(engine.maintenance().copies().version()).isNotEqualTo(listed);
    }
  }

  @Test
  void aSegmentWithAGraphStaysWhole() {
    schema = schema(IndexType.HNSW);
    try (CollectionEngine engine = open(FaultyDirectory.create())) {
      assertThat(share(engine).reference().evictable()).isEmpty();
    }
  }

  @Test
  void aSpoiledObjectIsNeitherTrustedNorFetchedNorReturned() {
    try (CollectionEngine engine = open(FaultyDirectory.create())) {
      Copy copy = share(engine);
      store.evict(engine, copy);
      byte[] bytes = store.objects().bytes(SegmentFiles.ROWS);
      bytes[bytes.length / 2] ^= 1;
      store.objects().overwrite(SegmentFiles.ROWS, bytes);
      LocalCopies copies = engine.maintenance().copies();

      assertThatThrownBy(
              () -> copies.verify(copy, SegmentFiles.ROWS, store.object(SegmentFiles.ROWS)))
          .isInstanceOf(DamagedFileException.class);
      assertThatThrownBy(
              () -> copies.fetch(copy, SegmentFiles.ROWS, store.object(SegmentFiles.ROWS)))
          .isInstanceOf(DamagedFileException.class);
      assertThat(copies.list().get(0).evicted()).contains(SegmentFiles.ROWS);
      assertThatThrownBy(() -> EngineFixture.records(engine))
          .isInstanceOf(DamagedObjectException.class);
    }
  }

  @Test
  void aPowerFailureAtAnyStepOfEvictingAndFetchingLosesNoRecord() {
    assertThat(CrashSweep.run(RoundTrip::new, 1, 1)).isPositive();
  }

  private final class RoundTrip implements CrashTrial {
    private boolean isSaved;

    @Override
    public void live(FaultyDirectory disk) {
      store = new StoreFixture();
      try (CollectionEngine engine = open(disk)) {
        load(engine);
        isSaved = true;
        Copy copy = store.upload(engine);
        store.evict(engine, copy);
        LocalCopies copies = engine.maintenance().copies();
        copy.reference().evictable().forEach(file -> copies.fetch(copy, file, store.object(file)));
        copies.dropReference(copy.id());
        assertThat(copies.list()).isEmpty();
      }
    }

    @Override
    public void check(FaultyDirectory disk, String where) {
      if (isSaved) {
        try (CollectionEngine engine = open(disk)) {
          assertThat(EngineFixture.records(engine)).as(where).isEqualTo(model);
        }
        disk.subdirectories().forEach(name -> SegmentCopies.verify(disk.subdirectory(name)));
      }
    }
  }

  private Copy share(CollectionEngine engine) {
    load(engine);
    return store.upload(engine);
  }

  private void load(CollectionEngine engine) {
    SplittableRandom random = new SplittableRandom(136);
    IntStream.range(0, ROWS)
        .mapToObj(key -> record(key, random))
        .forEach(record -> model.put(record.id(), record));
    EngineFixture.apply(
        engine, 1, model.values().stream().map(EngineFixture::upsert).toList(), allocator);
    engine.checkpoint();
  }

  private VectorRecord record(int key, SplittableRandom random) {
    return EngineFixture.record(schema, key, random);
  }

  private static CollectionSchema schema(IndexType index) {
    return new CollectionSchema(
        IdType.STRING, List.of(VectorField.of("v", 128, Metric.EUCLIDEAN).with(index)), List.of());
  }

  private CollectionEngine open(StorageDirectory disk) {
    return EngineFixture.open(store.backing(disk), schema, allocator);
  }
}
