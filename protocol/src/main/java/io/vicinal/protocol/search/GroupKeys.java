package io.vicinal.protocol.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Grouping;
import io.vicinal.api.VicinalException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the keys {@code groupBy} and {@code groupSize} of a search. */
public final class GroupKeys {
  private static final int DEFAULT_SIZE = 1;

  private GroupKeys() {}

  /** Refuses a size without groups, unless it is the default, which generated clients send. */
  public static void check(@Nullable String groupBy, @Nullable Integer groupSize) {
    if (groupBy == null && groupSize != null && groupSize != DEFAULT_SIZE) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "key 'groupSize' without the key 'groupBy'; expected both or none");
    }
  }

  /** Which neighbours form groups; none do without the key {@code groupBy}. */
  public static Optional<Grouping> grouping(@Nullable String groupBy, @Nullable Integer groupSize) {
    return Optional.ofNullable(groupBy)
        .map(path -> new Grouping(path, Objects.requireNonNullElse(groupSize, DEFAULT_SIZE)));
  }
}
