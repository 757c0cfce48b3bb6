package io.vicinal.api.internal.size;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LruCacheTest {
  private final LruCache<String, String> cache = new LruCache<>(5, (key, value) -> value.length());

  @Test
  void evictsTheLeastRecentlyUsedEntriesUntilTheRestFits() {
    cache.put("a", "11");
    cache.put("b", "2");
    cache.put("c", "33");
    assertThat(cache.get("a")).isEqualTo("11");

    cache.put("d", "44");

    assertThat(cache.get("a")).isEqualTo("11");
    assertThat(cache.get("b")).isNull();
    assertThat(cache.get("c")).isNull();
    assertThat(cache.evictions()).isEqualTo(2);
    assertThat(cache.weight()).isEqualTo(4);
  }

  @Test
  void subtractsTheWeightOfReplacedAndRemovedEntries() {
    cache.put("a", "1111");
    cache.put("a", "11");
    cache.put("b", "222");
    cache.removeIf("b"::equals);

    assertThat(cache.weight()).isEqualTo(2);
    assertThat(cache.evictions()).isZero();
  }

  @Test
  void keepsNoEntryThatExceedsTheLimit() {
    cache.put("a", "111111");

    assertThat(cache.get("a")).isNull();
    assertThat(cache.weight()).isZero();
  }
}
