package io.vicinal.core.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.rows.RowSet;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class FilterCacheTest {
  private static final long SEGMENT = 1;
  private static final int SET_BYTES = 10_000;

  /** Two sets and what holds them. */
  private static final int LIMIT = 25_000;

  private final FilterCache memory = new FilterCache(LIMIT);
  private final FilterCache.RowSets one = memory.open();
  private final FilterCache.RowSets other = memory.open();

  @Test
  void dropsWhatWasNotAskedForAgainWhoeverHasIt() {
    RowSet first = get(one, "n = 1");
    RowSet second = get(one, "n = 2");
    assertThat(get(one, "n = 1")).isSameAs(first);

    assertThat(get(other, "n = 1")).isNotSameAs(first);

    assertThat(one.bytes()).isEqualTo(other.bytes()).isBetween((long) SET_BYTES, LIMIT / 2L);
    assertThat(get(one, "n = 1")).isSameAs(first);
    assertThat(get(one, "n = 2")).isNotSameAs(second);
    assertThat(other.bytes()).isZero();
  }

  /** All filtered searches of a database compared their filters under one monitor. */
  @Test
  void findsASetWhileAnotherThreadChangesWhatIsKept() {
    RowSet kept = get(one, "n = 1");

    synchronized (memory) {
      assertThat(CompletableFuture.supplyAsync(() -> get(one, "n = 1")))
          .succeedsWithin(Duration.ofSeconds(20))
          .isSameAs(kept);
    }
  }

  @Test
  void keepsSegmentsApart() {
    RowSet first = get(one, "n = 1");
    assertThat(one.find(SEGMENT, SchemaRef.FIRST, filter("n = 1"))).containsSame(first);
    assertThat(one.find(2, SchemaRef.FIRST, filter("n = 1"))).isEmpty();
  }

  @Test
  void dropsNothingForAFilterThatIsLargerThanTheLimit() {
    RowSet small = get(one, "n = 1");
    String large = "text = '" + "x".repeat(LIMIT / 4) + "'";
    RowSet first = get(one, large);

    assertThat(get(one, large)).isNotSameAs(first);
    assertThat(get(one, "n = 1")).isSameAs(small);
  }

  @Test
  void givesTheRoomOfAClosedEngineToTheOthers() {
    RowSet kept = get(other, "n = 1");
    RowSet dropped = get(one, "n = 1");

    one.close();

    assertThat(get(one, "n = 1")).isNotSameAs(dropped);
    assertThat(one.bytes()).isZero();
    assertThat(get(other, "n = 2")).isNotSameAs(kept);
    assertThat(get(other, "n = 1")).isSameAs(kept);
  }

  @Test
  void derivesOnceForEachIndexAndFilter() {
    Object index = new Object();
    byte[] first = derive(one, "n = 1", index, 100).orElseThrow();

    assertThat(derive(one, "n = 1", index, 100)).containsSame(first);
    assertThat(derive(one, "n = 2", index, 100)).get().isNotSameAs(first);
    assertThat(derive(one, "n = 1", new Object(), 100)).get().isNotSameAs(first);
  }

  @Test
  void keepsDerivedDataThatIsInUseAndReplacesItOnceItIsNot() {
    Object index = new Object();
    RowSet rows = get(one, "n = 1");
    byte[] first = derive(one, "n = 1", index, SET_BYTES).orElseThrow();

    for (int search = 0; search < 3; search++) {
      assertThat(derive(one, "n = 2", index, SET_BYTES)).isEmpty();
      assertThat(derive(one, "n = 1", index, SET_BYTES)).containsSame(first);
    }
    assertThat(derive(one, "n = 2", index, SET_BYTES)).isEmpty();
    assertThat(derive(one, "n = 2", index, SET_BYTES)).isPresent();

    assertThat(get(one, "n = 1")).isSameAs(rows);
    assertThat(one.bytes()).isBetween(2L * SET_BYTES, (long) LIMIT);
  }

  @Test
  void derivedDataTakesHalfAtMostAndLeavesWithItsEngine() {
    Object index = new Object();
    assertThat(derive(one, "n = 1", index, LIMIT / 2)).isEmpty();
    assertThat(derive(one, "n = 1", index, SET_BYTES)).isPresent();

    one.close();

    assertThat(one.bytes()).isZero();
    assertThat(derive(other, "n = 1", index, SET_BYTES)).isPresent();
  }

  private static Optional<byte[]> derive(
      FilterCache.RowSets sets, String sql, Object index, int bytes) {
    return sets.derived(
        SEGMENT, SchemaRef.FIRST, filter(sql), index, byte[].class, bytes, () -> new byte[bytes]);
  }

  private static RowSet get(FilterCache.RowSets sets, String sql) {
    return sets.find(SEGMENT, SchemaRef.FIRST, filter(sql))
        .orElseGet(() -> {
          RowSet rows = RowSet.copyOf(RoaringBitmap.bitmapOfRange(0, SET_BYTES * Byte.SIZE));
          sets.put(SEGMENT, SchemaRef.FIRST, filter(sql), rows);
          return rows;
        });
  }

  private static RowFilter filter(String sql) {
    return RowFilter.of(FilterParser.parse(sql));
  }
}
