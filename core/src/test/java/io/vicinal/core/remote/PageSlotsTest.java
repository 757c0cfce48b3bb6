package io.vicinal.core.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PageSlotsTest {
  private static final int SLOTS = 8;
  private static final long RECURRING = 1;

  private final PageSlots slots = new PageSlots(SLOTS);

  /** Reads a page as the cache does, and says whether it had to be fetched. */
  private boolean misses(long key) {
    boolean isMissing = slots.find(key) == PageSlots.NONE;
    if (isMissing) {
      slots.put(slots.evict(), key, 0);
    }
    slots.markRead(slots.find(key));
    return isMissing;
  }

  @Test
  void aPageThatIsReadAgainOutlastsThoseThatWereReadOnce() {
    assertThat(misses(RECURRING)).isTrue();
    assertThat(misses(RECURRING)).isFalse();

    for (long once = 100; once < 100 + SLOTS + SLOTS / 2; once++) {
      assertThat(misses(once)).isTrue();
    }

    assertThat(misses(RECURRING)).isFalse();
    assertThat(misses(100)).isTrue();
  }
}
