package io.vicinal.core.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.collection.LocalCopies.Copy;
import io.vicinal.core.engine.collection.SegmentExchange.Offer;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.BackingStore;
import io.vicinal.core.io.CrashSweep;
import io.vicinal.core.io.CrashTrial;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.shared.DamagedObjectException;
import io.vicinal.core.shared.JobFolder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An engine evicts the files of a segment to a store in memory, and fetches them back. */
class LocalCopiesTest {
  private static final int ROWS = 600;
  private static final JobFolder FOLDER = new JobFolder(new UUID(0, 1), new UUID(0, 2));

  private final BufferAllocator allocator = new RootAllocator();
  private final Map<RecordId, VectorRecord> model = new TreeMap<>();
  private CollectionSchema schema = schema(IndexType.IVF);
  private FaultyDirectory objects = FaultyDirectory.create();
  private boolean isStoreDown;

  /** Fails when memory was left behind. */
  @AfterEach
  void close() {
    allocator.close();
  }

  @Test
  void withoutTheStoreAnEngineOpensUpsertsAndDeletesButReadsNoEvictedRow() {
    FaultyDirectory disk = FaultyDirectory.create();
    try (CollectionEngine engine = open(disk)) {
      evict(engine, share(engine));
    }
    isStoreDown = true;

    try (CollectionEngine engine = open(disk)) {
      VectorRecord changed = record(7, new SplittableRandom(7));
      List<Mutation> entry =
          List.of(EngineFixture.upsert(changed), EngineFixture.delete(RecordId.of("key-8")));
      EngineFixture.apply(engine, 2, entry, allocator);
      model.put(changed.id(), changed);
      model.remove(RecordId.of("key-8"));

      assertThatThrownBy(() -> EngineFixture.records(engine)).hasMessageContaining("is down");
      isStoreDown = false;
      assertThat(EngineFixture.records(engine)).isEqualTo(model);
    }
  }

  @Test
  void aRestoreLearnsTheColumnsOfAnEvictedSegmentWithoutTheStore() {
    FaultyDirectory disk = FaultyDirectory.create();
    try (CollectionEngine engine = open(disk)) {
      Copy copy = share(engine);
      evict(engine, copy);

      StorageDirectory segment = disk.subdirectory(SegmentDescriptor.directory(copy.id()));

      assertThat(SegmentSchema.lacksColumns(segment, schema)).isFalse();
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
      evict(engine, copy);
      byte[] bytes = objects.bytes(SegmentFiles.ROWS);
      bytes[bytes.length / 2] ^= 1;
      objects.overwrite(SegmentFiles.ROWS, bytes);
      LocalCopies copies = engine.maintenance().copies();

      assertThatThrownBy(() -> copies.verify(copy, SegmentFiles.ROWS, object(SegmentFiles.ROWS)))
          .isInstanceOf(DamagedFileException.class);
      assertThatThrownBy(() -> copies.fetch(copy, SegmentFiles.ROWS, object(SegmentFiles.ROWS)))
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
      objects = FaultyDirectory.create();
      try (CollectionEngine engine = open(disk)) {
        load(engine);
        isSaved = true;
        Copy copy = upload(engine);
        evict(engine, copy);
        LocalCopies copies = engine.maintenance().copies();
        copy.reference().evictable().forEach(file -> copies.fetch(copy, file, object(file)));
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
    return upload(engine);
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

  private Copy upload(CollectionEngine engine) {
    Offer offer = engine.maintenance().exchange().offers().get(0);
    for (String name : offer.names()) {
      try (ReadableFile file = offer.files().open(name);
          AppendableFile object = objects.create(name)) {
        file.copyTo(object, file.length());
      }
    }
    engine.maintenance().copies().refer(offer.descriptor().uuid(), FOLDER, offer.checksum());
    return engine.maintenance().copies().list().get(0);
  }

  private void evict(CollectionEngine engine, Copy copy) {
    LocalCopies copies = engine.maintenance().copies();
    for (String file : copy.reference().evictable()) {
      copies.verify(copy, file, object(file));
      copies.evict(copy, file);
    }
    assertThat(copies.list().get(0).evicted()).contains(SegmentFiles.ROWS);
  }

  private VectorRecord record(int key, SplittableRandom random) {
    return EngineFixture.record(schema, key, random);
  }

  private static CollectionSchema schema(IndexType index) {
    return new CollectionSchema(
        IdType.STRING, List.of(VectorField.of("v", 128, Metric.EUCLIDEAN).with(index)), List.of());
  }

  private CollectionEngine open(StorageDirectory disk) {
    return EngineFixture.open(new Backed(disk), schema, allocator);
  }

  private ReadableFile object(String name) {
    return new StoredObject(name);
  }

  /** A disk whose backing store is {@link #objects}. */
  private final class Backed extends ForwardingDirectory {
    Backed(StorageDirectory directory) {
      super(directory);
    }

    @Override
    public StorageDirectory subdirectory(String name) {
      return new Backed(directory.subdirectory(name));
    }

    @Override
    public BackingStore backing() {
      return new BackingStore() {
        @Override
        public ReadableFile open(String folder, String name, long length) {
          return object(name);
        }

        @Override
        public Set<String> list(String folder) {
          return Set.copyOf(objects.list());
        }

        @Override
        public void forgetClosedFiles() {}
      };
    }
  }

  private final class StoredObject implements ReadableFile {
    private final String name;

    StoredObject(String name) {
      this.name = name;
    }

    @Override
    public String location() {
      return FOLDER.key(name);
    }

    @Override
    public long length() {
      return objects.length(name);
    }

    @Override
    public void read(long position, ByteBuffer target) {
      if (isStoreDown) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "the store is down");
      }
      target.put(objects.bytes(name), (int) position, target.remaining());
    }

    @Override
    public MappedRegion map(long position, long count) {
      return MappedRegion.copyOf(this, position, count);
    }

    @Override
    public void close() {}
  }
}
