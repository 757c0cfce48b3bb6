package io.vicinal.core.engine.search;

import io.vicinal.api.SearchEffort;
import io.vicinal.core.index.IndexEffort;

/**
 * Computes the share of a query's work that one shard or segment does. Immutable.
 *
 * <p>If rows are spread at random, the number of the n nearest that a part holds is binomial. A
 * part looks for the mean of that and some standard deviations. One that fills its quota with hits
 * of the result is searched again in full, as in Lucene's optimistic search (pull request 14226).
 *
 * @param fraction of the rows that the part holds, above 0 and at most 1
 */
public record QueryShare(double fraction) {
  /** All of the work. */
  public static final QueryShare WHOLE = new QueryShare(1);

  /** To ask shards again may take a round trip, so hardly any batch should. */
  private static final double SHARD_DEVIATIONS = 5;

  private static final double SEGMENT_DEVIATIONS = 3;

  /** So much of ef holds the first results, and divides as the rows do. */
  private static final int DIVIDED_EF = 10;

  /** A larger segment saves less than its second searches cost. */
  private static final double LARGEST_SEGMENT = 0.35;

  /** Refuses a fraction outside its range. */
  public QueryShare {
    if (!(fraction > 0 && fraction <= 1)) {
      throw new IllegalArgumentException("a share of " + fraction + "; expected (0, 1]");
    }
  }

  /** Of one of so many shards, over which a hash of the ids spreads the rows. */
  public static QueryShare ofShards(int shards) {
    return new QueryShare(1.0 / shards);
  }

  /** Of a segment that has some of a shard's rows. */
  static QueryShare ofSegment(int rows, long ofShard) {
    return rows > LARGEST_SEGMENT * ofShard ? WHOLE : new QueryShare((double) rows / ofShard);
  }

  boolean isWhole() {
    return fraction == 1;
  }

  /** This share of another. */
  QueryShare of(QueryShare other) {
    return new QueryShare(fraction * other.fraction);
  }

  /** How many hits a shard returns. */
  int shardQuota(int wanted) {
    // The tail of a small mean is longer than its deviation says.
    return Math.min(wanted, Math.max(5, atMost(wanted, SHARD_DEVIATIONS)));
  }

  /** How many hits a segment looks for at first. */
  int segmentQuota(int wanted) {
    return Math.min(wanted, Math.max(3, atMost(wanted, SEGMENT_DEVIATIONS)));
  }

  /**
   * The effort of the part. Most of ef leads a search past local minima, and a smaller graph needs
   * less of that by about the fourth root. A recall target stays: each index knows its ef for the
   * smaller k.
   */
  IndexEffort effort(IndexEffort whole) {
    if (isWhole()) {
      return whole;
    }
    return whole.asked() instanceof SearchEffort.Width width
        ? whole.with(new SearchEffort.Width(ef(width.ef())))
        : new IndexEffort(
            whole.asked(),
            whole.widening(),
            ef(whole.leastEf()),
            whole.hasMargin(),
            whole.maxDistance());
  }

  private int ef(int whole) {
    int divided = Math.min(DIVIDED_EF, whole);
    double rest = (whole - divided) * Math.sqrt(Math.sqrt(fraction));
    return (int) Math.ceil(divided * fraction + rest);
  }

  private int atMost(int nearest, double deviations) {
    double mean = nearest * fraction;
    return (int) Math.min(nearest, Math.ceil(mean + deviations * Math.sqrt(mean * (1 - fraction))));
  }
}
