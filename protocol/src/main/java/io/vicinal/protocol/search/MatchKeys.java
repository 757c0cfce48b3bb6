package io.vicinal.protocol.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.OffsetUnit;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.VicinalException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maps the keys {@code match}, {@code operator} and {@code highlight} of a search or a branch to a
 * query, and back.
 */
public final class MatchKeys {
  private MatchKeys() {}

  /** Refuses an operator or highlights without a text. */
  public static void check(
      @Nullable String match, @Nullable Operator operator, @Nullable OffsetUnit highlight) {
    if (match == null && (isChosen(operator) || highlight != null)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "key '%s' without the key 'match'; add it, or leave both out"
              .formatted(isChosen(operator) ? "operator" : "highlight"));
    }
  }

  /** Whether an operator is another than the default, which generated clients always send. */
  static boolean isChosen(@Nullable Operator operator) {
    return operator != null && operator != Operator.ANY;
  }

  /** The query; any term matches unless an operator says otherwise. */
  public static MatchQuery query(
      String match, @Nullable Operator operator, @Nullable OffsetUnit highlight) {
    return new MatchQuery(
        match, Objects.requireNonNullElse(operator, Operator.ANY), Optional.ofNullable(highlight));
  }

  /** The key {@code match} of any query. */
  public static @Nullable String match(SearchQuery query) {
    return query instanceof MatchQuery terms ? terms.text() : null;
  }

  /** The key {@code operator} of any query. */
  public static @Nullable Operator operator(SearchQuery query) {
    return query instanceof MatchQuery terms ? terms.operator() : null;
  }

  /** The key {@code highlight} of any query. */
  public static @Nullable OffsetUnit highlight(SearchQuery query) {
    return query instanceof MatchQuery terms ? terms.highlight().orElse(null) : null;
  }
}
