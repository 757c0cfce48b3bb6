package io.vicinal.flink.search;

import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.search.FusionOptions;
import io.vicinal.protocol.search.HybridSearchRequest.FusionName;
import io.vicinal.protocol.search.RerankJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.ValidationException;

/** Reads the keys of a search function's map that make it a keyword or a hybrid search. */
final class TextKeys {
  static final ConfigOption<String> FIELD =
      ConfigOptions.key("text-field").stringType().noDefaultValue();
  private static final ConfigOption<Operator> OPERATOR =
      ConfigOptions.key("operator").enumType(Operator.class).noDefaultValue();
  private static final ConfigOption<Boolean> PREFIX =
      ConfigOptions.key("prefix").booleanType().defaultValue(false);
  private static final ConfigOption<Boolean> FUZZY =
      ConfigOptions.key("fuzzy").booleanType().defaultValue(false);
  private static final ConfigOption<FusionName> FUSION =
      ConfigOptions.key("fusion").enumType(FusionName.class).noDefaultValue();
  private static final ConfigOption<Integer> CONSTANT =
      ConfigOptions.key("constant").intType().noDefaultValue();
  private static final ConfigOption<Double> TEXT_WEIGHT =
      ConfigOptions.key("text-weight").doubleType().noDefaultValue();
  private static final ConfigOption<Double> VECTOR_WEIGHT =
      ConfigOptions.key("vector-weight").doubleType().noDefaultValue();
  private static final ConfigOption<Integer> CANDIDATES =
      ConfigOptions.key("candidates").intType().noDefaultValue();
  private static final ConfigOption<Float> TEXT_MAX_DISTANCE =
      ConfigOptions.key("text-max-distance").floatType().noDefaultValue();
  private static final ConfigOption<Float> VECTOR_MAX_DISTANCE =
      ConfigOptions.key("vector-max-distance").floatType().noDefaultValue();

  private static final List<String> OF_FUSION =
      Stream.of(
              FUSION,
              CONSTANT,
              TEXT_WEIGHT,
              VECTOR_WEIGHT,
              CANDIDATES,
              TEXT_MAX_DISTANCE,
              VECTOR_MAX_DISTANCE)
          .map(ConfigOption::key)
          .toList();

  static final List<String> ALL =
      Stream.concat(
              Stream.of(FIELD.key(), OPERATOR.key(), PREFIX.key(), FUZZY.key()), OF_FUSION.stream())
          .toList();

  private TextKeys() {}

  /**
   * The search of a call's texts; none if it has only a vector.
   *
   * @param hasVectorField whether the map names one
   * @throws ValidationException if the map does not fit the call
   */
  static Optional<TextSearch> read(
      Map<String, String> map, QueryShape shape, boolean hasVectorField) {
    RerankJson rerank = RerankKeys.read(map, shape).orElse(null);
    if (shape == QueryShape.VECTOR) {
      refuseAny(map, ALL, "a search without a text; pass the text before the vector");
      return Optional.empty();
    }
    if (rerank != null && !map.containsKey(FIELD.key())) {
      refuseAny(map, ALL, "a search without 'text-field'; name the column to match the text in");
      return Optional.of(new TextSearch(null, rerank, shape == QueryShape.TEXT));
    }
    if (!map.containsKey(FIELD.key())) {
      throw new ValidationException(
          "no key 'text-field' in the map of a search with a text; expected the column"
              + " to match it in");
    }
    boolean hybrid = hasVectorField || shape == QueryShape.TEXT_AND_VECTOR;
    if (!hybrid) {
      refuseAny(map, OF_FUSION, "a keyword search; for a hybrid one, name a vector 'field' too");
    }
    Configuration keys = Configuration.fromMap(map);
    try {
      KeywordOptions keywords =
          new KeywordOptions(
              keys.get(FIELD),
              keys.get(OPERATOR),
              keys.get(PREFIX),
              keys.get(FUZZY),
              hybrid ? fusion(keys) : null);
      return Optional.of(new TextSearch(keywords, rerank, hybrid && shape == QueryShape.TEXT));
    } catch (VicinalException | IllegalArgumentException e) {
      throw new ValidationException("in the map of a search: " + e.getMessage(), e);
    }
  }

  private static FusionOptions fusion(Configuration keys) {
    return new FusionOptions(
        keys.get(FUSION),
        keys.get(CONSTANT),
        keys.get(TEXT_WEIGHT),
        keys.get(VECTOR_WEIGHT),
        keys.get(CANDIDATES),
        keys.get(TEXT_MAX_DISTANCE),
        keys.get(VECTOR_MAX_DISTANCE));
  }

  static void refuseAny(Map<String, String> map, List<String> keys, String search) {
    List<String> given = keys.stream().filter(map::containsKey).toList();
    if (!given.isEmpty()) {
      throw new ValidationException("the keys %s in the map of %s".formatted(given, search));
    }
  }
}
