package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.TypeNames;
import io.vicinal.protocol.search.ReadOptionsJson;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The query parameters of searches and scans, which are the keys of {@link ReadOptionsJson}. */
final class Consistency {
  private static final String LEVEL = "consistency";
  private static final String STALENESS = "maxStaleness";
  private static final String AFTER = "after";
  private static final String TIMEOUT = "shardTimeout";
  private static final String PARTIAL = "partial";
  private static final String CACHE = "cache";

  private Consistency() {}

  /** Gives a collection the options of a search; refuses other parameters. */
  static UnaryOperator<VectorCollection> ofSearch(Exchange exchange) {
    return of(exchange, LEVEL, STALENESS, AFTER, TIMEOUT, PARTIAL, CACHE);
  }

  /** The same for a scan, which is neither partial nor cached. */
  static UnaryOperator<VectorCollection> ofScan(Exchange exchange) {
    return of(exchange, LEVEL, STALENESS, AFTER, TIMEOUT);
  }

  /** The level at which the cluster's status is read; refuses other parameters. */
  static ReadLevel ofCluster(Exchange exchange) {
    exchange.allowParameters(LEVEL);
    return value(exchange, LEVEL, "any|linearizable", "'any' or 'linearizable'")
        .map(name -> TypeNames.parse(ReadLevel.class, name))
        .orElse(ReadLevel.ANY);
  }

  private static UnaryOperator<VectorCollection> of(Exchange exchange, String... names) {
    exchange.allowParameters(names);
    if (!exchange.hasParameters()) {
      return UnaryOperator.identity();
    }
    ReadOptions options =
        new ReadOptionsJson(
                value(
                        exchange,
                        LEVEL,
                        "any|bounded|leader|linearizable",
                        "'any', 'bounded', 'leader' or 'linearizable'")
                    .map(name -> TypeNames.parse(ReadLevel.class, name))
                    .orElse(null),
                duration(exchange, STALENESS),
                value(exchange, AFTER, "[0-9]{1,18}", "the sequenceNumber of a write")
                    .map(Long::valueOf)
                    .orElse(null),
                duration(exchange, TIMEOUT),
                flag(exchange, PARTIAL),
                flag(exchange, CACHE))
            .toOptions();
    return collection -> collection.reading(options);
  }

  private static @Nullable String duration(Exchange exchange, String name) {
    return value(exchange, name, "P.+", "a duration such as PT5S or PT0.2S").orElse(null);
  }

  private static @Nullable Boolean flag(Exchange exchange, String name) {
    return value(exchange, name, "true|false", "'true' or 'false'")
        .map(Boolean::valueOf)
        .orElse(null);
  }

  private static Optional<String> value(
      Exchange exchange, String name, String pattern, String expected) {
    List<String> values = exchange.parameters(name);
    if (exchange.hasParameter(name) && (values.size() != 1 || !values.get(0).matches(pattern))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "query parameter '"
              + name
              + "' is '"
              + String.join("' and '", values)
              + "'; expected "
              + expected);
    }
    return values.stream().findFirst();
  }
}
