package io.vicinal.core.attribute;

import static io.vicinal.core.memory.MemoryPart.ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.filter.FieldReference;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.testkit.Seed;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class AttributeIndexesTest {
  private static final int VALUES = 300;

  private final AttributeIndexes indexes = new AttributeIndexes();
  private final AtomicLong sortedRows = new AtomicLong();
  private MemoryBudget budget = MemoryBudget.ofHeap(1L << 30);

  @AfterEach
  void everythingIsGivenBack() {
    indexes.close();
    assertThat(budget.used(ATTRIBUTES)).isZero();
  }

  @Test
  void isBuiltByTheFourthFilterAndThenNeverAgain() {
    for (int i = 0; i < 3; i++) {
      assertThat(find("a", 1000, i)).isEmpty();
    }
    assertThat(budget.used(ATTRIBUTES)).isZero();

    for (int i = 0; i < 20; i++) {
      assertThat(find("a", 1000, i)).isPresent();
    }
    assertThat(sortedRows).hasValue(1000);
  }

  @Test
  void followsAGrowingSegmentAndServesItsOlderViews() {
    Seed.ofRun()
        .run(random -> {
          for (int rows = 200; rows <= 20_000; rows += 100) {
            find("a", rows, random.nextInt(VALUES));
            find("a", 1 + random.nextInt(rows), random.nextInt(VALUES));
          }
          assertThat(find("a", 20_000, 0).orElseThrow().doubtfulCount()).isLessThan(1000);
          assertThat(sortedRows.get()).isLessThan(10 * 20_000);
        });
  }

  @Test
  void servesThreadsThatBuildAndEvictAtOnce() {
    budget = MemoryBudget.ofHeap(1 << 20);
    SplittableRandom seeds = Seed.ofRun().random();
    List<CompletableFuture<Void>> readers =
        Stream.of(seeds.split(), seeds.split(), seeds.split())
            .map(random -> CompletableFuture.runAsync(() -> readFields(random), this::onNewThread))
            .toList();
    readers.forEach(CompletableFuture::join);
    assertThat(budget.used(ATTRIBUTES)).isBetween(1L, budget.limit(ATTRIBUTES));
  }

  private void onNewThread(Runnable task) {
    new Thread(task).start();
  }

  private void readFields(SplittableRandom random) {
    for (int i = 0; i < 1500; i++) {
      find("f" + (i / 100 + random.nextInt(2)), 200 + i, random.nextInt(VALUES));
    }
  }

  @Test
  void sortsInShorterRunsWhereMemoryIsShort() {
    budget = MemoryBudget.ofHeap(4 << 20);
    IntStream.range(0, 20).forEach(i -> find("a", 10_000, i));

    assertThat(find("a", 10_000, 0).orElseThrow().doubtfulCount()).isLessThan(300);
    assertThat(sortedRows).hasValue(10_000);
  }

  @Test
  void givesAFullShareOnlyToAnIndexThatOutlastsAnother() {
    askOften("old");
    try (Reservation others = budget.charge(ATTRIBUTES, 0)) {
      IntStream.range(0, 4).forEach(i -> find("older", 10_000, i));
      others.set(budget.available(ATTRIBUTES) - 30_000);
      for (int i = 0; i < 200; i++) {
        assertThat(find("new", 1000, 0)).isEmpty();
        assertThat(find("old", 1000, 0)).isPresent();
        assertThat(find("older", 1000, 0)).isPresent();
      }
      for (int i = 0; i < 200; i++) {
        find("new", 1000, 0);
        assertThat(find("old", 1000, 0)).isPresent();
      }
      assertThat(find("new", 1000, 0)).isPresent();
      assertThat(find("older", 1000, 0)).isEmpty();
    }
  }

  @Test
  void isDroppedWhileSegmentsLackRoomAndComesBackAfterwards() {
    askOften("a");
    try (Reservation keys = budget.charge(MemoryPart.SEALED, 0)) {
      keys.set(budget.limit(MemoryPart.SEALED) + 1);
      budget.lazyIndexes().shrink();

      assertThat(budget.used(ATTRIBUTES)).isZero();
      assertThat(askOften("a")).isEmpty();
    }
    assertThat(askOften("a")).isPresent();
  }

  @Test
  void isDroppedForARewriteThatLacksItsRoom() {
    askOften("a");
    try (Reservation keys = budget.charge(MemoryPart.SEALED, 0);
        Reservation rewrite = budget.charge(MemoryPart.MERGES, 0)) {
      keys.set(budget.limit(MemoryPart.SEALED));
      budget.charge(MemoryPart.GROWING, budget.limit(MemoryPart.GROWING));
      long more = budget.available(MemoryPart.MERGES) + 1;

      long indexes = budget.used(ATTRIBUTES);
      assertThat(budget.lazyIndexes().makeRoom(rewrite, more + indexes)).isFalse();
      assertThat(budget.used(ATTRIBUTES)).isEqualTo(indexes);

      assertThat(budget.lazyIndexes().makeRoom(rewrite, more)).isTrue();
      assertThat(budget.used(ATTRIBUTES)).isZero();
    }
  }

  @Test
  void forgetsFieldsThatWereAskedForOnce() {
    askOften("a");
    IntStream.range(0, 500).forEach(i -> find("key-" + i, 1000, 0));

    assertThat(find("a", 1000, 0)).isPresent();
    assertThat(askOften("b")).isPresent();
  }

  @Test
  void buildsNothingForAReaderThatOutlivesItsSegment() {
    askOften("a");
    indexes.close();

    assertThat(askOften("a")).isEmpty();
  }

  private Optional<Postings> askOften(String field) {
    IntStream.range(0, 70).forEach(i -> find(field, 1000, i));
    return find(field, 1000, 0);
  }

  /** Looks a value up, and checks that each row with it is found, and none without is certain. */
  private Optional<Postings> find(String field, int rows, int value) {
    Optional<Postings> found =
        indexes.find(
            new IndexedField(FieldReference.of(field), IndexedField.Kind.VALUE),
            KeyRanges.equalTo(key(value)),
            new Column(rows),
            budget);
    found.ifPresent(postings -> {
      RoaringBitmap expected = new RoaringBitmap();
      for (int row = value; row < rows; row += VALUES) {
        expected.add(row);
      }
      RoaringBitmap all = postings.certain();
      all.or(RoaringBitmap.and(postings.doubtful(), expected));
      assertThat(all.toArray()).isEqualTo(expected.toArray());
      assertThat(postings.doubtful().nextValue(rows)).isNegative();
    });
    return found;
  }

  private static byte[] key(int value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  private final class Column implements RowKeys {
    private final int rows;

    Column(int rows) {
      this.rows = rows;
    }

    @Override
    public int rows() {
      return rows;
    }

    @Override
    public void forEach(int row, Consumer<byte[]> keys) {
      sortedRows.incrementAndGet();
      keys.accept(key(row % VALUES));
    }
  }
}
