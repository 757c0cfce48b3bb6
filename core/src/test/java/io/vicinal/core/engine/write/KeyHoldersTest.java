package io.vicinal.core.engine.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.segment.KeyIndex;
import io.vicinal.testkit.Seed;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KeyHoldersTest {
  private final MemoryBudget budget = MemoryBudget.ofHeap(256 << 20);

  private static KeyIndex keys(long... keys) {
    return KeyIndex.of(keys, IntStream.range(0, keys.length).toArray());
  }

  /** Keys repeat within a segment, too, as the hashes of two ids may. */
  @Test
  void namesTheGrowingSegmentAndExactlyTheEarlierOnesThatHaveAKey() {
    Seed.ofRun()
        .run(random -> {
          List<KeyIndex> all =
              Stream.generate(() -> keys(random.longs(random.nextInt(30), -200, 200).toArray()))
                  .limit(100)
                  .toList();
          KeyHolders holders =
              new KeyHolders(
                  all.subList(0, 20).stream().map(Optional::of).toList(),
                  all.subList(20, 100),
                  budget);

          for (int place = 20; place < 100; place++) {
            for (int entry = 0; entry < all.get(place).size(); entry++) {
              long key = all.get(place).key(entry);
              IntStream having =
                  IntStream.rangeClosed(0, place).filter(i -> all.get(i).first(key) >= 0);
              assertThat(holders.before(place, key).sorted().toArray()).isEqualTo(having.toArray());
            }
          }
        });
  }

  @Test
  void asksForEveryKeyASegmentThatIsLargerThanTheCommitOrHasNoIndex() {
    List<Optional<KeyIndex>> present =
        List.of(Optional.of(keys(1, 2, 3)), Optional.empty(), Optional.of(keys(4)));

    KeyHolders holders = new KeyHolders(present, List.of(keys(4), keys(5)), budget);

    assertThat(holders.before(3, 4)).containsExactlyInAnyOrder(0, 1, 2, 3);
    assertThat(holders.before(4, 5)).containsExactlyInAnyOrder(0, 1, 4);
  }

  @Test
  void countsItsLinksAndAsksEverySegmentWithoutRoomForThem() {
    List<KeyIndex> staged = List.of(keys(1, 2), keys(3), keys(2, 4));
    try (KeyHolders holders = new KeyHolders(List.of(), staged, budget)) {
      assertThat(holders.before(2, 2)).containsExactly(2, 0);
      assertThat(budget.used(MemoryPart.MERGES)).isEqualTo(2 * Integer.BYTES);
    }
    assertThat(budget.used(MemoryPart.MERGES)).isZero();

    budget.charge(MemoryPart.MERGES, budget.limit(MemoryPart.MERGES));
    try (KeyHolders holders = new KeyHolders(List.of(), staged, budget)) {
      assertThat(holders.before(2, 2)).containsExactly(2, 1, 0);
    }
  }
}
