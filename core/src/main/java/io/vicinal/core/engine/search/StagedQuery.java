package io.vicinal.core.engine.search;

import io.vicinal.core.index.StagedSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Takes the {@link StagedSearch}es of one query in several segments through their stages together.
 * They share one bound, so a segment fetches only vectors that may be among the nearest of all.
 */
final class StagedQuery {
  private final int wanted;

  /** By the numbers of their segments. */
  private final SortedMap<Integer, StagedSearch> searches = new TreeMap<>();

  private float bound = Float.POSITIVE_INFINITY;

  StagedQuery(int wanted) {
    this.wanted = wanted;
  }

  void add(int segment, StagedSearch search) {
    searches.put(segment, search);
  }

  /** Reads the lists, and announces the vectors that are likely to be needed. */
  void scan() {
    advance(StagedSearch::scan);
  }

  /** Reads these vectors, and announces any that are still within reach. */
  void rescore() {
    advance(search -> search.rescore(bound));
  }

  private void advance(Function<StagedSearch, float[]> stage) {
    List<Float> ranks = new ArrayList<>();
    for (StagedSearch search : searches.values()) {
      for (float rank : stage.apply(search)) {
        ranks.add(rank);
      }
    }
    ranks.sort(null);
    bound = ranks.size() < wanted ? Float.POSITIVE_INFINITY : ranks.get(wanted - 1);
    searches.values().forEach(search -> search.prefetch(bound));
  }

  /** The search of a segment; empty if that is not searched in stages. */
  Optional<StagedSearch> of(int segment) {
    return Optional.ofNullable(searches.get(segment));
  }

  /** The rank within which the wanted rows are, once they were rescored. */
  float bound() {
    return bound;
  }
}
