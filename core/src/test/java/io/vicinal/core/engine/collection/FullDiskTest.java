package io.vicinal.core.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.SmallDisk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;

class FullDiskTest {
  private static final CollectionSchema SCHEMA = EngineFixture.plain(IdType.INT64);
  private static final int SEALED_AT = 100;
  private static final int BATCH = 20;

  private final SplittableRandom random = new SplittableRandom(5);

  @Test
  void entriesAreRefusedBeforeMemoryIsExhaustedAndTakenAgainWhenThereIsRoom() {
    FaultyDirectory directory = FaultyDirectory.create();
    EngineOptions options = TestEngineOptions.growingTo(SEALED_AT, Long.MAX_VALUE);
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine =
            CollectionEngine.open(directory, SchemaHistory.of(SCHEMA), options, allocator)) {
      directory.capacity(0);
      int applied = 0;
      Optional<ErrorCode> refused = Optional.empty();
      while (refused.isEmpty() && applied < 100) {
        try {
          apply(engine, applied + 1, allocator);
          applied++;
        } catch (VicinalException e) {
          refused = Optional.of(e.code());
        }
      }
      assertThat(refused).contains(ErrorCode.STORAGE_FAILURE);
      assertThat(applied * BATCH).isBetween(SEALED_AT, 10 * SEALED_AT);
      assertThat(engine.reader().statistics().records()).isEqualTo((long) applied * BATCH);
      directory.capacity(Long.MAX_VALUE);
      apply(engine, applied + 1, allocator);
      engine.checkpoint();
      assertThat(EngineFixture.records(engine)).hasSize((applied + 1) * BATCH);
      assertThat(engine.durableSequence()).isEqualTo(applied + 1);
    }
  }

  @Test
  void onlyACompactionThatFreesSpaceUsesTheHeadroom() {
    SmallDisk disk = new SmallDisk(FaultyDirectory.create(), 1L << 30);
    DiskLevels levels = DiskLevels.of(disk);
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine =
            CollectionEngine.open(
                disk, SchemaHistory.of(SCHEMA), EngineOptions.singleThreaded(), allocator)) {
      disk.leave(levels.forFiles());
      for (int sequence = 1; sequence <= 12; sequence++) {
        apply(engine, sequence, allocator);
        engine.checkpoint();
      }
      engine.snapshots().create(new Snapshot("old", Instant.EPOCH, Optional.empty(), 0, 0));
      List<Mutation> deletes =
          LongStream.range(BATCH, BATCH + BATCH / 2)
              .<Mutation>mapToObj(id -> new Mutation.Delete(RecordId.of(id)))
              .toList();
      EngineFixture.apply(engine, 13, deletes, allocator);
      engine.checkpoint();
      assertThatThrownBy(engine.maintenance()::compact)
          .hasMessageContainingAll("Cannot compact", "almost full");

      disk.leave(levels.headroom() - (1 << 20));
      assertThatThrownBy(engine.maintenance()::compact)
          .as("the snapshot keeps the source, so its rewrite frees nothing")
          .hasMessageContainingAll("Cannot compact", "snapshots");
      engine.snapshots().delete("old");
      assertThat(engine.maintenance().compact()).isOne();

      disk.leave(2 * levels.headroom());
      assertThat(engine.maintenance().compact()).isPositive();
    }
  }

  private void apply(CollectionEngine engine, int sequence, BufferAllocator allocator) {
    List<Mutation> mutations = new ArrayList<>();
    for (int i = 0; i < BATCH; i++) {
      mutations.add(
          EngineFixture.upsert(EngineFixture.record(SCHEMA, (long) sequence * BATCH + i, random)));
    }
    EngineFixture.apply(engine, sequence, mutations, allocator);
  }
}
