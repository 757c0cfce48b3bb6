package io.vicinal.api;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * How a search went, for those who wonder why it took long or missed records. Each segment of a
 * collection is searched by itself, in the way that is expected to cost least.
 *
 * @param rounds how often the segments were searched: more than once where groups were looked for
 * @param segments those that have records
 */
public record SearchExplanation(int rounds, List<Segment> segments) {
  /** Copies the list. */
  public SearchExplanation {
    segments = List.copyOf(segments);
  }

  /**
   * A segment.
   *
   * @param shard its shard, from 0
   * @param segment its number in the shard
   * @param records records that it has
   * @param matching how many of them pass the filter, if there is one, and in a search of a dense
   *     field have a vector; counted
   * @param plan how it was searched the last time
   * @param work what it took, in all rounds
   */
  public record Segment(
      int shard, long segment, long records, long matching, Plan plan, Work work) {}

  /**
   * How a segment was searched.
   *
   * @param way the way in the end. It is not the first of the costs where a walk found too few
   *     records that pass the filter, and all were compared after it
   * @param costs what was expected of the ways that there were, cheapest first; none if there was
   *     no choice
   * @param width how wide a walk had to be; empty if there was none to choose
   * @param codes what a walk compares; empty for the vectors themselves
   */
  public record Plan(Way way, List<Cost> costs, Optional<Width> width, Optional<Codes> codes) {
    /** Copies the list. */
    public Plan {
      costs = List.copyOf(costs);
    }
  }

  /** The ways to search a segment. */
  public enum Way {
    /** No record passes the filter. */
    NOTHING,
    /** Compare the query with every record that passes the filter. */
    EXACT_SCAN,
    /** Walk through the index; there is no filter. */
    GRAPH_WALK,
    /** Walk through all records until enough are found that pass the filter. */
    FILTERED_WALK,
    /** Walk from match to match, over at most one other record: some may not be reached. */
    TWO_HOP_WALK,
    /** Scan inverted lists: those of a sparse query's indices, or the nearest of an IVF index. */
    POSTINGS,
    /** A way that a node of a later release has, and that this client does not know. */
    OTHER
  }

  /**
   * What a way was expected to cost.
   *
   * @param distances in distances as a walk computes them: one that is computed in a scan costs
   *     less, and to ask whether a record passes costs a little
   */
  public record Cost(Way way, double distances) {}

  /**
   * The width of a walk.
   *
   * @param ef the width: as many as are wanted, at least. Empty if none is known to find as much as
   *     is wanted, so that every match is compared
   * @param recallTarget what the width is to find; empty if it was given itself
   * @param source who gave width or target
   * @param recall the share of the neighbours that is found without a filter, on average, as
   *     calibrated on the segment's own rows; empty if it was not tried
   * @param observedRecall the same for the whole shard, as exact checks of real queries with this
   *     target and k have found it; empty if there were none
   * @param observedAt the time of that check; empty if there was none, or if a node of an earlier
   *     release does not tell it
   */
  public record Width(
      OptionalInt ef,
      OptionalDouble recallTarget,
      Source source,
      OptionalDouble recall,
      OptionalDouble observedRecall,
      Optional<Instant> observedAt) {
    /** A width whose observed recall has no time. */
    public Width(
        OptionalInt ef,
        OptionalDouble recallTarget,
        Source source,
        OptionalDouble recall,
        OptionalDouble observedRecall) {
      this(ef, recallTarget, source, recall, observedRecall, Optional.empty());
    }

    /** A width for which no real queries were checked. */
    public Width(
        OptionalInt ef, OptionalDouble recallTarget, Source source, OptionalDouble recall) {
      this(ef, recallTarget, source, recall, OptionalDouble.empty());
    }
  }

  /** Who says how hard a search tries. */
  public enum Source {
    /** The request. */
    REQUEST,
    /** The vector field, as the request does not. */
    FIELD
  }

  /**
   * Codes of vectors.
   *
   * @param components coded components of a vector
   * @param bits of a component
   */
  public record Codes(int components, int bits) {}

  /**
   * What a segment took.
   *
   * @param distanceComputations distances computed
   * @param vectorComparisons how many of them are of vectors; the others are of codes
   * @param filtering time until the matches were known
   * @param searching time of the search itself
   */
  public record Work(
      long distanceComputations, long vectorComparisons, Duration filtering, Duration searching) {}
}
