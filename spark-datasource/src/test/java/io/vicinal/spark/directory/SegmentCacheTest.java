package io.vicinal.spark.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.engine.collection.SegmentReader;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentDescriptor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.roaringbitmap.RoaringBitmap;

/** What the cache opens and closes, where each segment counts for one byte. */
final class SegmentCacheTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), List.of());

  private final BufferAllocator allocator = new RootAllocator();
  private final SegmentCache cache = new SegmentCache();
  private final List<String> opened = new ArrayList<>();
  private final Path segment;

  SegmentCacheTest(@TempDir Path folder) {
    try (SegmentBuilder builder = new SegmentBuilder(CollectionSpec.of("c", SCHEMA), allocator)) {
      builder.add(
          List.of(new VectorRecord(RecordId.of(1), Map.of("v", DenseVector.of(1)), Map.of())));
      segment = builder.seal(folder, Runnable::run, 1);
    }
  }

  @AfterEach
  void unmapsAllWithoutRoom() {
    cache.lease("nothing", 0).close();

    assertThat(allocator.getAllocatedMemory()).isZero();
  }

  @Test
  void closesTheLeastRecentlyUsedBeyondItsLimit() {
    Stream.of("a", "b", "a", "c", "a", "b").forEach(key -> use(key, 2).close());

    assertThat(opened).containsExactly("a", "b", "c", "b");
  }

  @Test
  void keepsWhatIsInUseWhateverItsLimit() {
    SegmentCache.Lease first = use("a", 0);
    Stream.of("a", "b", "a", "b").forEach(key -> use(key, 0).close());
    first.close();

    assertThat(opened).containsExactly("a", "b", "b");
  }

  @Test
  void opensAgainAfterAFailure() {
    try (SegmentCache.Lease lease = cache.lease("a", 2)) {
      assertThatThrownBy(() -> lease.open(heap -> open("a", segment.resolve("none"))))
          .hasMessageContaining("none");
    }

    use("a", 2).close();

    assertThat(opened).containsExactly("a", "a");
  }

  @Test
  void opensADiscardedSegmentAgainAndClosesTheOldOneAfterItsUsers() {
    try (SegmentCache.Lease first = use("a", 9)) {
      first.discard();
      use("a", 9).close();
    }
    use("a", 9).close();

    assertThat(opened).containsExactly("a", "a");
  }

  private SegmentCache.Lease use(String key, long limit) {
    SegmentCache.Lease lease = cache.lease(key, limit);
    lease.open(heap -> {
      heap.accept(1);
      return open(key, segment);
    });
    return lease;
  }

  private SegmentReader open(String key, Path files) {
    opened.add(key);
    FileChecksum descriptor =
        FileChecksum.of(FileSystemDirectory.openReadOnly(files), SegmentDescriptor.FILE);
    return SegmentReader.of(
        SealedSegment.open(
            FileSystemDirectory.open(Objects.requireNonNull(files.getParent())),
            SegmentBuilder.ID,
            descriptor,
            SchemaHistory.of(SCHEMA),
            allocator),
        new RoaringBitmap(),
        SchemaVersion.first(SCHEMA));
  }
}
