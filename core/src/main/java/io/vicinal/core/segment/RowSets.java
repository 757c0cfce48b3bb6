package io.vicinal.core.segment;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets of rows of a sealed segment that somebody had to go through all rows for, as for those that
 * pass a filter. The {@value #MOST} that were asked for last are kept, two bytes a row at most,
 * because the same filters come again. Thread safe.
 */
public final class RowSets {
  static final int MOST = 16;

  private final Map<Object, BitSet> recent =
      new LinkedHashMap<>(MOST, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, BitSet> eldest) {
          return size() > MOST;
        }
      };

  RowSets() {}

  /**
   * A set, which nobody may change.
   *
   * @param question equal to others that have the same answer
   * @param answer goes through the rows, unless the answer is known
   */
  public BitSet get(Object question, Supplier<BitSet> answer) {
    BitSet known = known(question);
    if (known == null) {
      known = answer.get();
      keep(question, known);
    }
    return known;
  }

  /** Bytes of the sets that are kept. */
  synchronized long memoryBytes() {
    return recent.values().stream().mapToLong(set -> set.size() / Byte.SIZE).sum();
  }

  private synchronized @Nullable BitSet known(Object question) {
    return recent.get(question);
  }

  private synchronized void keep(Object question, BitSet answer) {
    recent.put(question, answer);
  }
}
