package io.vicinal.core.index;

import io.vicinal.core.vector.MarkedRows;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The vectors of a segment that pass a filter, whether deleted or not. They never change, so an
 * index can keep what it derives from them for the next search with that filter.
 */
public interface FilterMatches {

  /** Their ordinals. */
  MarkedRows ordinals();

  /**
   * Returns what an index has derived from them, and makes it if that was not kept. Searches share
   * it, so it must be thread safe.
   *
   * @param index stands for the index by its identity, and should refer to nothing
   * @param bytes the heap that it takes at most
   * @return empty if the filter is not known to recur, or if there is no room
   */
  <T> Optional<T> derived(Object index, Class<T> type, long bytes, Supplier<T> maker);
}
