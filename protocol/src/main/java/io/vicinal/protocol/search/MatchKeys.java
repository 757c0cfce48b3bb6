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
 * Holds the keys of a search or a branch that say how its text is matched, and maps them to a query
 * and back. Each is null if it is absent.
 */
public record MatchKeys(
    @Nullable Operator operator,
    @Nullable Boolean prefix,
    @Nullable Boolean fuzzy,
    @Nullable OffsetUnit highlight) {
  /** The keys of any query. Flags that are off are left out, since older nodes refuse the keys. */
  public static MatchKeys of(SearchQuery query) {
    return query instanceof MatchQuery terms
        ? new MatchKeys(
            terms.operator(),
            terms.prefix() ? true : null,
            terms.fuzzy() ? true : null,
            terms.highlight().orElse(null))
        : new MatchKeys(null, null, null, null);
  }

  /** The key {@code match} of any query. */
  public static @Nullable String match(SearchQuery query) {
    return query instanceof MatchQuery terms ? terms.text() : null;
  }

  /** Refuses these keys without a text. */
  public void check(@Nullable String match) {
    Optional<String> chosen = firstChosen();
    if (match == null && chosen.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "key '%s' without the key 'match'; add it, or leave both out".formatted(chosen.get()));
    }
  }

  /** The first key that differs from its default. Generated clients always send the defaults. */
  Optional<String> firstChosen() {
    if (operator != null && operator != Operator.ANY) {
      return Optional.of("operator");
    }
    if (Boolean.TRUE.equals(prefix)) {
      return Optional.of("prefix");
    }
    if (Boolean.TRUE.equals(fuzzy)) {
      return Optional.of("fuzzy");
    }
    return Optional.ofNullable(highlight).map(any -> "highlight");
  }

  /** The query of a text; any term matches unless an operator says otherwise. */
  public MatchQuery query(String match) {
    return new MatchQuery(
        match,
        Objects.requireNonNullElse(operator, Operator.ANY),
        Optional.ofNullable(highlight),
        Boolean.TRUE.equals(prefix),
        Boolean.TRUE.equals(fuzzy));
  }
}
