package io.vicinal.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockCacheTest {
  private static final int BLOCK = 1 << 16;

  private final MemoryBudget budget = MemoryBudget.ofHeap(16 << 20);
  private final int capacity = (int) (budget.limit(MemoryPart.SEALED) / 4 / BLOCK);
  private final List<Integer> loaded = new ArrayList<>();

  private static final class Numbered extends BlockCache.Block {
    final int number;

    Numbered(int number) {
      super(BLOCK);
      this.number = number;
    }
  }

  private BlockCache.Blocks<Numbered> file() {
    return budget
        .blockCache()
        .blocks(
            10 * capacity,
            number -> {
              loaded.add(number);
              return new Numbered(number);
            });
  }

  @Test
  void aScanOfMoreThanFitsLeavesTheBlockThatIsInUse() {
    BlockCache.Blocks<Numbered> file = file();
    for (int number = 1; number < 10 * capacity; number++) {
      assertThat(file.get(0).number).isZero();
      assertThat(file.get(number).number).isEqualTo(number);
    }

    assertThat(loaded).doesNotHaveDuplicates();
    assertThat(budget.used(MemoryPart.SEALED))
        .isEqualTo(file.cachedBytes())
        .isEqualTo((long) capacity * BLOCK);
  }

  @Test
  void borrowsTheFreeRoomOnlyIfAllowedAndUntilItIsNeeded() {
    BlockCache.Blocks<Numbered> codes =
        budget.blockCache().borrowingBlocks(10 * capacity, Numbered::new);
    long sealed = budget.limit(MemoryPart.SEALED);
    readAll(codes);
    long forMerges = budget.available(MemoryPart.MERGES);
    budget.blockCache().allowBorrowing();
    readAll(file());
    assertThat(budget.used(MemoryPart.SEALED)).isEqualTo((long) capacity * BLOCK);

    readAll(codes);

    assertThat(budget.used(MemoryPart.SEALED)).isBetween(sealed - BLOCK, sealed);
    assertThat(budget.available(MemoryPart.MERGES)).isEqualTo(forMerges);
    assertThat(budget.residents().hasRoom(sealed / 2)).isTrue();
    try (Reservation index = budget.charge(MemoryPart.SEALED, sealed / 2)) {
      budget.residents().shrink();
      assertThat(codes.cachedBytes() + index.bytes()).isBetween(sealed - BLOCK, sealed);
    }
  }

  private void readAll(BlockCache.Blocks<Numbered> file) {
    for (int number = 0; number < 10 * capacity; number++) {
      assertThat(file.get(number).number).isEqualTo(number);
    }
  }

  @Test
  void aFileGivesBackOnlyItsOwnBlocks() {
    BlockCache.Blocks<Numbered> first = file();
    BlockCache.Blocks<Numbered> second = file();
    Numbered held = first.get(1);
    second.get(2);

    first.evict();

    assertThat(held.number).isEqualTo(1);
    assertThat(budget.used(MemoryPart.SEALED)).isEqualTo(BLOCK);
    first.get(1);
    second.get(2);
    assertThat(loaded).containsExactly(1, 2, 1);
  }
}
