package io.vicinal.core.engine.search;

import io.vicinal.api.SearchEffort;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.vector.SharedWork;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Takes the {@link StagedSearch}es of one query in several segments through their stages together.
 * They share one bound, so a segment fetches only vectors that may be among the nearest of all.
 * Remote ones also share one budget of vectors, since each is a request.
 */
final class StagedQuery {
  private static final int VECTORS_PER_EF = 8;
  private static final int VECTORS_PER_HIT = 14;

  /** A scan for more hits takes so much memory that the segments take turns. */
  private static final int MOST_WANTED_IN_PARALLEL = 1000;

  static final int UNLIMITED = Integer.MAX_VALUE;

  private final int wanted;
  private final int budget;

  /** By the numbers of their segments. */
  private final SortedMap<Integer, StagedSearch> searches = new TreeMap<>();

  /** The bound of the last candidate that is within the budget. */
  private float affordable = Float.POSITIVE_INFINITY;

  private float bound = Float.POSITIVE_INFINITY;

  StagedQuery(int wanted, int budget) {
    this.wanted = wanted;
    this.budget = budget;
  }

  /**
   * The most vectors that a query fetches. There is no such limit for a recall target, which must
   * hold whatever it takes, or under a filter, whose far neighbors have rougher estimates.
   */
  static int budget(SearchEffort effort, int wanted, boolean isFiltered) {
    return effort instanceof SearchEffort.Width width && !isFiltered
        ? VECTORS_PER_EF * width.ef() + VECTORS_PER_HIT * wanted
        : UNLIMITED;
  }

  void add(int segment, StagedSearch search) {
    searches.put(segment, search);
  }

  /** Reads the lists, and announces the vectors that are likely to be needed. */
  void scan(SharedWork threads) {
    float likely = last(wanted, scanAll(threads));

    if (budget != UNLIMITED) {
      affordable = last(budget, ofEach(StagedSearch::bounds));
    }
    advance(likely);
  }

  private List<float[]> scanAll(SharedWork threads) {
    List<StagedSearch> all = List.copyOf(searches.values());
    long codes = all.stream().mapToLong(StagedSearch::expectedCodes).sum();
    int useful = (int) Math.min(all.size(), codes / StagedSearch.CODES_OF_THREAD);
    if (useful < 2 || wanted > MOST_WANTED_IN_PARALLEL) {
      return ofEach(search -> search.scan(threads));
    }
    float[][] ranks = new float[all.size()][];
    threads
        .atMost(useful)
        .each(
            0,
            ranks.length,
            i -> {
              double share = all.get(i).expectedCodes() / (double) codes;
              ranks[i] =
                  all.get(i).scan(threads.atMost((int) Math.ceil(share * threads.threads())));
            });
    return Arrays.asList(ranks);
  }

  private List<float[]> ofEach(Function<StagedSearch, float[]> stage) {
    return searches.values().stream().map(stage).toList();
  }

  /** Reads these vectors, and announces any that are still within reach. */
  void rescore() {
    advance(last(wanted, ofEach(search -> search.rescore(bound))));
  }

  private void advance(float rank) {
    bound = affordable < rank ? affordable : rank;
    searches.values().forEach(search -> search.prefetch(bound));
  }

  /** The last of so many of the least ranks that all searches give; infinite if they are fewer. */
  private static float last(int count, List<float[]> ranks) {
    FloatBuffer all = FloatBuffer.allocate(ranks.stream().mapToInt(some -> some.length).sum());
    ranks.forEach(all::put);
    Arrays.sort(all.array());
    return all.capacity() < count ? Float.POSITIVE_INFINITY : all.get(count - 1);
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
