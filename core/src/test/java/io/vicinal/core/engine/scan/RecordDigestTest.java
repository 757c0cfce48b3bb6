package io.vicinal.core.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.PinnedState;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.testkit.RecordGenerator;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.SchemaGenerator;
import io.vicinal.testkit.Seed;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordDigestTest {
  @Test
  void isTheSameInGrowingSealedAndMergedSegmentsOfAnySchema(@TempDir Path folder) {
    Seed.ofRun()
        .run(random -> {
          compareLayouts(SchemaGenerator.everyColumn(), folder.resolve("every"), random);
          for (int i = 0; i < Sample.of(1, 60); i++) {
            compareLayouts(SchemaGenerator.any(random), folder.resolve("any-" + i), random);
          }
        });
  }

  private static void compareLayouts(
      CollectionSchema schema, Path folder, SplittableRandom random) {
    try (RootAllocator allocator = new RootAllocator();
        CollectionEngine growing =
            EngineFixture.open(FileSystemDirectory.open(folder.resolve("a")), schema, allocator);
        CollectionEngine sealed =
            EngineFixture.open(FileSystemDirectory.open(folder.resolve("b")), schema, allocator)) {
      for (int entry = 1; entry <= 3; entry++) {
        List<Mutation> upserts =
            LongStream.range(5L * entry, 5L * entry + 10)
                .mapToObj(id -> RecordGenerator.any(schema, RecordGenerator.id(schema, id), random))
                .map(EngineFixture::upsert)
                .toList();
        EngineFixture.apply(growing, entry, upserts, allocator);
        // The upserts may change nothing: a boolean key has two values, and old versions lose.
        assertThat(digest(sealed).equals(digest(growing)))
            .as("whether the digests are equal")
            .isEqualTo(records(sealed).equals(records(growing)));
        EngineFixture.apply(sealed, entry, upserts, allocator);
        sealed.checkpoint();
        assertThat(digest(sealed)).isEqualTo(digest(growing));
      }
      sealed.maintenance().compact();
      assertThat(digest(sealed)).isEqualTo(digest(growing));
    }
  }

  @Test
  void changesWithEveryPartOfARecord() {
    Stream<VectorRecord> records =
        Stream.of(
            record(1, 0, List.of("ab", "c")),
            record(2, 0, List.of("ab", "c")),
            record(1, 1, List.of("ab", "c")),
            record(1, 0, List.of("a", "bc")),
            record(1, 0, ByteBuffer.wrap(new byte[] {1})),
            record(1, 0, ByteBuffer.wrap(new byte[] {2})));

    assertThat(records.map(each -> digest(List.of(each).iterator()))).doesNotHaveDuplicates();
  }

  @Test
  void isTheSameInAnyOrderAndInEveryRelease() {
    VectorRecord one = record(1, 0.5f, Arrays.asList(0.1, null));
    VectorRecord two = record(2, -1, Map.of("at", Instant.EPOCH));

    assertThat(digest(List.of(one, two).iterator()))
        .isEqualTo(digest(List.of(two, one).iterator()))
        .isEqualTo("3d8becb3b19ce672");
  }

  private static VectorRecord record(long id, float component, Object value) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(component))
        .withAttributes(Map.of("a", value));
  }

  private static Set<VectorRecord> records(CollectionEngine engine) {
    Set<VectorRecord> records = new HashSet<>();
    try (PinnedState state = engine.pin();
        RecordCursor cursor = state.reader().scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }

  private static String digest(CollectionEngine engine) {
    try (PinnedState state = engine.pin();
        RecordCursor cursor = state.reader().scan(ScanRequest.ALL)) {
      return digest(cursor);
    }
  }

  private static String digest(Iterator<VectorRecord> records) {
    RecordDigest digest = new RecordDigest();
    records.forEachRemaining(digest::add);
    return digest.value();
  }
}
