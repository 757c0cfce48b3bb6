package io.vicinal.flink.search;

import io.vicinal.api.Rerank;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.search.RerankJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.ValidationException;

/** Reads the keys of a search function's map that have the node rerank the neighbors. */
final class RerankKeys {
  private static final ConfigOption<String> MODEL =
      ConfigOptions.key("rerank-model").stringType().noDefaultValue();
  private static final ConfigOption<String> FIELD =
      ConfigOptions.key("rerank-field").stringType().noDefaultValue();
  private static final ConfigOption<Integer> CANDIDATES =
      ConfigOptions.key("rerank-candidates").intType().noDefaultValue();
  private static final ConfigOption<Float> MIN_SCORE =
      ConfigOptions.key("rerank-min-score").floatType().noDefaultValue();

  static final List<String> ALL =
      Stream.of(MODEL, FIELD, CANDIDATES, MIN_SCORE).map(ConfigOption::key).toList();

  private RerankKeys() {}

  /**
   * The reranking of a call, if its map names a model.
   *
   * @throws ValidationException if the map does not fit the call
   */
  static Optional<RerankJson> read(Map<String, String> map, QueryShape shape) {
    if (shape == QueryShape.VECTOR) {
      TextKeys.refuseAny(map, ALL, "a search without a text; pass the text before the vector");
    }
    String model = map.get(MODEL.key());
    if (model == null) {
      TextKeys.refuseAny(map, ALL, "a search without 'rerank-model'; name the model too");
      return Optional.empty();
    }
    String field = map.getOrDefault(FIELD.key(), map.get(TextKeys.FIELD.key()));
    if (field == null) {
      throw new ValidationException(
          "no key 'rerank-field' in the map of a search; expected the column that the model reads");
    }
    Configuration keys = Configuration.fromMap(map);
    try {
      RerankJson stage =
          new RerankJson(model, field, null, keys.get(CANDIDATES), keys.get(MIN_SCORE));
      Rerank unused = stage.toRerank();
      return Optional.of(stage);
    } catch (VicinalException | IllegalArgumentException e) {
      throw new ValidationException("in the map of a search: " + e.getMessage(), e);
    }
  }
}
