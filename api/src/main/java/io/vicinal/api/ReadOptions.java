package io.vicinal.api;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * How searches and scans read a collection; see {@link VectorCollection#reading}. Immutable.
 *
 * @param level how recent the records must be
 * @param maxStaleness the bound of {@link ReadLevel#BOUNDED}, up to a day; empty at other levels
 * @param after the {@linkplain WriteResult#sequenceNumber sequence number} of a write to this
 *     collection that must be seen, whichever node acknowledged it; 0 for none
 * @param shardTimeout how long a shard may take to reach the level, and then to answer each query;
 *     positive, up to a day
 * @param partial whether a search answers without the shards that fail or time out, and {@linkplain
 *     ReadReport#missing names them}. Scans are never partial
 * @param cache whether searches may use the cache of repeated searches
 */
public record ReadOptions(
    ReadLevel level,
    Optional<Duration> maxStaleness,
    long after,
    Optional<Duration> shardTimeout,
    boolean partial,
    boolean cache) {
  private static final Duration LONGEST = Duration.ofDays(1);

  /** Any replica, all shards or an error, no timeout, with the cache. */
  public static final ReadOptions DEFAULT = of(ReadLevel.ANY);

  /** Refuses values outside the ranges above with {@link ErrorCode#INVALID_ARGUMENT}. */
  public ReadOptions {
    if (maxStaleness.isPresent() != (level == ReadLevel.BOUNDED)) {
      throw refused(
          "consistency '"
              + level.name().toLowerCase(Locale.ROOT)
              + (maxStaleness.isPresent() ? "' with" : "' without")
              + " maxStaleness; expected it with 'bounded', and only there");
    }
    if (after < 0) {
      throw refused("after is " + after + "; expected the sequence number of a write");
    }
    maxStaleness.ifPresent(bound -> check("maxStaleness", bound));
    shardTimeout.ifPresent(limit -> check("shardTimeout", limit));
  }

  /** The defaults at a level other than {@link ReadLevel#BOUNDED}. */
  public static ReadOptions of(ReadLevel level) {
    return new ReadOptions(level, Optional.empty(), 0, Optional.empty(), false, true);
  }

  /** The defaults at {@link ReadLevel#BOUNDED}. */
  public static ReadOptions bounded(Duration maxStaleness) {
    return new ReadOptions(
        ReadLevel.BOUNDED, Optional.of(maxStaleness), 0, Optional.empty(), false, true);
  }

  /** These options, seeing the write of that sequence number. */
  public ReadOptions after(long sequenceNumber) {
    return new ReadOptions(level, maxStaleness, sequenceNumber, shardTimeout, partial, cache);
  }

  /** These options with a time limit for each shard. */
  public ReadOptions withShardTimeout(Duration limit) {
    return new ReadOptions(level, maxStaleness, after, Optional.of(limit), partial, cache);
  }

  /** These options, taking an answer that lacks shards over an error. */
  public ReadOptions allowingPartial() {
    return new ReadOptions(level, maxStaleness, after, shardTimeout, true, cache);
  }

  /** These options, neither reading nor filling the cache. */
  public ReadOptions withoutCache() {
    return new ReadOptions(level, maxStaleness, after, shardTimeout, partial, false);
  }

  private static void check(String name, Duration value) {
    if (value.isNegative() || value.isZero() || value.compareTo(LONGEST) > 0) {
      throw refused(name + " is " + value + "; expected more than 0 and at most " + LONGEST);
    }
  }

  private static VicinalException refused(String message) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
