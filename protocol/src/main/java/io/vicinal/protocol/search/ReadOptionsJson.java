package io.vicinal.protocol.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Durations;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * {@link ReadOptions} as JSON: {@code {"consistency": "bounded", "maxStaleness": "PT5S"}}.
 *
 * @param consistency the level; any if absent
 * @param maxStaleness the bound of the level bounded, in ISO 8601
 * @param after the sequence number of a write that must be seen
 * @param shardTimeout how long each shard may take, in ISO 8601
 * @param partial whether an answer may lack shards; false if absent
 * @param cache whether the cache may be used; true if absent
 */
public record ReadOptionsJson(
    @Nullable ReadLevel consistency,
    @Nullable String maxStaleness,
    @Nullable Long after,
    @Nullable String shardTimeout,
    @Nullable Boolean partial,
    @Nullable Boolean cache) {
  /** The JSON form of options. */
  public static ReadOptionsJson of(ReadOptions options) {
    return new ReadOptionsJson(
        options.level(),
        options.maxStaleness().map(Duration::toString).orElse(null),
        options.after(),
        options.shardTimeout().map(Duration::toString).orElse(null),
        options.partial(),
        options.cache());
  }

  /**
   * The options.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming the key
   */
  public ReadOptions toOptions() {
    return new ReadOptions(
        consistency == null ? ReadLevel.ANY : consistency,
        Optional.ofNullable(maxStaleness).map(text -> Durations.parse("maxStaleness", text)),
        after == null ? 0 : after,
        Optional.ofNullable(shardTimeout).map(text -> Durations.parse("shardTimeout", text)),
        partial != null && partial,
        cache == null || cache);
  }
}
