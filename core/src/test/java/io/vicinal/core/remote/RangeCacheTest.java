package io.vicinal.core.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RangeCacheTest {
  private static final int LENGTH = (6 << 20) + 123;
  private static final long ROOMY = 32 << 20;

  private final Path lake;
  private final Path disk;
  private final byte[] content = new byte[LENGTH];
  private final FaultyFiles store;

  RangeCacheTest(@TempDir Path folder) throws IOException {
    lake = Files.createDirectory(folder.resolve("lake"));
    disk = folder.resolve("cache");
    new SplittableRandom(1).nextBytes(content);
    Files.write(lake.resolve("file"), content);
    store = new FaultyFiles(lake);
  }

  private ReadableFile open(RangeCache cache) {
    return cache.directory(store).open("file");
  }

  private void assertReads(ReadableFile file, int from, int count) {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    file.read(from, bytes);
    assertThat(bytes.flip().mismatch(ByteBuffer.wrap(content, from, count))).isEqualTo(-1);
  }

  private List<Path> cacheFiles() throws IOException {
    try (Stream<Path> files = Files.list(disk)) {
      return files.toList();
    }
  }

  @Test
  void manyThreadsReadTheRightBytesThroughACacheThatIsTooSmall() throws IOException {
    try (RangeCache cache = RangeCache.open(disk, RangeCache.LEAST_BYTES)) {
      ReadableFile file = open(cache);
      Seed.ofRun()
          .run(random ->
              random
                  .ints(2000, 0, LENGTH)
                  .parallel()
                  .forEach(from -> {
                    file.prefetch(from / 2, from / 2 + 50_000);
                    assertReads(file, from, Math.min(LENGTH - from, from % 20_000));
                  }));
      assertReads(file, LENGTH - 200, 200);

      assertThat(cacheFiles().stream().mapToLong(each -> each.toFile().length()).sum())
          .isLessThanOrEqualTo(RangeCache.LEAST_BYTES);
    }
    assertThat(cacheFiles()).isEmpty();
  }

  @Test
  void announcedRangesTakeOneRoundAndNeighborsOneRequest() {
    try (RangeCache cache = RangeCache.open(disk, ROOMY)) {
      ReadableFile file = open(cache);
      int[] starts = {5_000_000, 100, 20_000, 3_000_000, 1_000_000};
      IntStream.of(starts).forEach(from -> file.prefetch(from, from + 100));
      IntStream.of(starts).forEach(from -> assertReads(file, from, 100));

      assertThat(cache.statistics().rounds()).isEqualTo(1);
      assertThat(cache.statistics().requests()).isEqualTo(4);
      assertThat(cache.statistics().fetchedBytes()).isEqualTo(8 * PagedFile.PAGE_BYTES);
    }
  }

  @Test
  void aFileThatIsReadInOrderTakesFewRoundsAndIsFetchedOnce() {
    try (RangeCache cache = RangeCache.open(disk, ROOMY)) {
      ReadableFile file = open(cache);
      for (int pass = 0; pass < 2; pass++) {
        for (int from = 0; from < LENGTH; from += 16_000) {
          assertReads(file, from, Math.min(16_000, LENGTH - from));
        }
      }

      assertThat(cache.statistics().rounds()).isLessThan(10);
      assertThat(cache.statistics().fetchedBytes()).isEqualTo(LENGTH);
    }
  }

  @Test
  void aFailedRequestFailsItsReadersAndIsSentAgain() throws IOException {
    try (RangeCache cache = RangeCache.open(disk, ROOMY)) {
      ReadableFile file = open(cache);
      store.afterEachRead((path, bytes) -> {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "status 503");
      });
      assertThatThrownBy(() -> assertReads(file, 0, 10)).hasMessage("status 503");

      store.afterEachRead((path, bytes) -> {});
      assertReads(file, 0, 10);

      Files.write(lake.resolve("file"), new byte[100]);
      assertThatThrownBy(() -> assertReads(file, 1 << 20, 10))
          .isInstanceOf(DamagedFileException.class);
      Files.delete(lake.resolve("file"));
      assertThatThrownBy(() -> assertReads(file, 2 << 20, 10))
          .hasMessageContaining(lake.resolve("file") + " at offset 0: expected a file");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pagesThatTheLocalDiskHasLostOrChangedAreFetchedAgain(boolean truncated) throws IOException {
    try (RangeCache cache = RangeCache.open(disk, ROOMY)) {
      ReadableFile file = open(cache);
      assertReads(file, 0, 1 << 20);
      awaitCached(cache, file, 1 << 20);
      for (Path each : cacheFiles()) {
        Files.write(each, new byte[truncated ? 0 : (int) Files.size(each)]);
      }

      assertReads(file, 0, 1 << 20);
      assertThat(cache.statistics().faults()).isPositive();
    }
  }

  @Test
  void thePagesOfARequestLieSideBySideAndOneThatIsUsedStays() throws IOException {
    int page = PagedFile.PAGE_BYTES;
    byte[] read = new byte[4 * page];
    try (PageStore pages = new PageStore(disk, RangeCache.LEAST_BYTES, Optional.empty())) {
      pages.write(16, Arrays.copyOf(content, 3 * page + 10));
      for (int key = 32; key < 2000; key += 16) {
        assertThat(pages.read(16, read, 3 * page + 10)).isEqualTo(3 * page + 10);
        pages.write(key, new byte[16 * page]);
      }

      assertThat(read).startsWith(Arrays.copyOf(content, 3 * page + 10));
      assertThat(pages.contains(32)).isFalse();
    }
  }

  /** Pages reach the disk after their readers. */
  private void awaitCached(RangeCache cache, ReadableFile file, int count) {
    await()
        .until(() -> {
          long before = cache.statistics().hitBytes();
          assertReads(file, 0, count);
          return cache.statistics().hitBytes() - before == count;
        });
  }

  @Test
  void anEncryptedCacheHasNoByteOfTheFileInTheClear() throws IOException {
    Arrays.fill(content, (byte) 'x');
    Files.write(lake.resolve("file"), content);
    try (RangeCache cache = RangeCache.openEncrypted(disk, ROOMY)) {
      awaitCached(cache, open(cache), 1 << 18);

      for (Path each : cacheFiles()) {
        assertThat(Files.readString(each, StandardCharsets.ISO_8859_1)).doesNotContain("xxxxxxxx");
      }
    }
  }

  @Test
  void wrongBytesAreFetchedAgainAndTheRestOfTheirFileIsNot() {
    try (RangeCache cache = RangeCache.open(disk, ROOMY)) {
      ReadableFile file = open(cache);
      awaitCached(cache, file, 4 << 20);
      long before = cache.statistics().requests();

      file.dropCopies(3 << 20);

      assertReads(file, 0, 2 << 20);
      assertThat(cache.statistics().requests()).isEqualTo(before);
      assertReads(file, 3 << 20, 10);
      assertThat(cache.statistics().requests()).isGreaterThan(before);
    }
  }

  @Test
  void followsNoLinkOutOfAMountedFolder() throws IOException {
    Path other = Files.createDirectory(lake.resolveSibling("other"));
    Files.createSymbolicLink(lake.resolve("folder"), other);
    Files.createSymbolicLink(lake.resolve("link"), Files.write(other.resolve("file"), new byte[9]));

    assertThatThrownBy(() -> store.list("folder")).hasMessageContaining("links to a place outside");
    assertThatThrownBy(() -> store.read("link", 0, new byte[1]))
        .hasMessageContaining("links to a place outside");
  }

  @Test
  void aDirectoryListsItsFilesOnceAndRefusesChanges() throws IOException {
    try (RangeCache cache = RangeCache.open(disk, ROOMY)) {
      StorageDirectory root = cache.directory(store);
      assertThat(root.list()).containsExactly("file");
      Files.write(lake.resolve("later"), new byte[1]);

      assertThat(root.exists("later")).isFalse();
      assertThat(cache.directory(store).length("later")).isEqualTo(1);
      assertThat(root.subdirectory("none").list()).isEmpty();
      assertThatThrownBy(() -> root.delete("file")).hasMessageContaining("for reading only");
    }
  }
}
