package io.vicinal.core.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CachedInputTest {
  private static final int INTS = 20_000;

  /** Each int of its content is its own index. */
  private static BlockFile numbers() {
    return BlockFiles.open(written(), "numbers");
  }

  private static BlockFile unmapped() {
    StorageDirectory directory =
        new ForwardingDirectory(written()) {
          @Override
          public StorageDirectory subdirectory(String name) {
            throw new AssertionError("no subdirectory is expected");
          }

          @Override
          public boolean mapsFiles() {
            return false;
          }
        };
    return BlockFiles.open(directory, "numbers");
  }

  @Test
  void readsTheLongsOfAMappedFileWithoutTheHeap() {
    BlockFile file = numbers();
    long[] mapped = new long[INTS / 2];
    long[] cached = new long[INTS / 2];

    file.newLongInput().getLongs(FileHeader.LENGTH, mapped, 0, mapped.length);
    unmapped().newLongInput().getLongs(FileHeader.LENGTH, cached, 0, cached.length);

    assertThat(mapped).isEqualTo(cached);
    assertThat(file.cachedBytes()).isZero();
  }

  private static FaultyDirectory written() {
    FaultyDirectory directory = FaultyDirectory.create();
    FileHeader header = new FileHeader(FileKind.SCRATCH, 1, new UUID(1, 2));
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(directory, "numbers", header)) {
      output.putInts(IntStream.range(0, INTS).toArray(), 0, INTS);
      output.finish();
    }
    return directory;
  }

  @Test
  void keepsLoneValuesOnlyWhileTheCacheHasRoomToSpare() {
    MemoryBudget budget = MemoryBudget.ofHeap(16 << 20);
    long spare = budget.limit(MemoryPart.SEALED) / 16;
    long cached = 0;
    for (int files = 0; files < 20; files++) {
      BlockFile file = BlockFiles.open(written(), "numbers", budget);
      for (int i = 0; i < INTS - 25; i += 23) {
        ByteBuffer value = ByteBuffer.allocate(100).order(ByteOrder.LITTLE_ENDIAN);
        file.cached().getLoneBytes(FileHeader.LENGTH + 4L * i, value.array());
        assertThat(List.of(value.getInt(0), value.getInt(96))).containsExactly(i, i + 24);
      }
      cached += file.cachedBytes();
    }

    assertThat(cached).isBetween(spare, spare + 2 * CachedInput.BLOCK_BYTES);
  }

  @Test
  void gathersIntsOnBothSidesOfEveryBlockInAnyOrder() {
    int[] indexes =
        IntStream.concat(IntStream.range(0, INTS), IntStream.of(9000, 3, 19_999)).toArray();
    int[] gathered = indexes.clone();

    numbers().cached().gatherInts(FileHeader.LENGTH, gathered, gathered.length);

    assertThat(gathered).isEqualTo(indexes);
  }

  @Test
  void touchesRecordsThatStraddleBlocksOrEndTheFile() {
    LongInput input = unmapped().newLongInput();
    int[] records = IntStream.range(0, INTS / 10).toArray();
    long end = FileHeader.LENGTH + INTS * Integer.BYTES;
    assertThat(input.isLoaded(0, end)).isFalse();

    long unused = input.touch(FileHeader.LENGTH, 5, records, 0, records.length);

    assertThat(input.isLoaded(0, end)).isTrue();
  }

  @Test
  void copiesTheLongsOfEveryBlockAndGivesTheirMemoryBack() {
    BlockFile file = unmapped();
    LongInput input = file.newLongInput();
    long[] copy = new long[INTS / 2];

    input.getLongs(FileHeader.LENGTH, copy, 0, copy.length);

    for (int i = 0; i < copy.length; i++) {
      assertThat(copy[i]).isEqualTo((2L * i + 1) << Integer.SIZE | 2L * i);
    }
    assertThat(file.cachedBytes()).isGreaterThan((long) INTS * Integer.BYTES);
    file.evict();
    assertThat(file.cachedBytes()).isZero();
  }
}
