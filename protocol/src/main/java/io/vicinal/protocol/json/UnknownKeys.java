package io.vicinal.protocol.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the typing mistake behind a missing key. Jackson builds a record before it looks at the
 * keys that are left over, so a record that misses {@code vector} is refused before anybody sees
 * the {@code vektor} that was meant.
 */
public final class UnknownKeys {
  private UnknownKeys() {}

  /**
   * A key that a document's type lacks.
   *
   * @param path of the object that has it, as in {@code .vectors.v}; empty for the document
   * @param message what to say about it
   */
  record Found(String path, String message) {
    private Found below(String parent) {
      return new Found(parent + path, message);
    }
  }

  /** The first key that the document's type lacks, if there is one. */
  static Optional<Found> find(JsonNode json, Type type) {
    if (type instanceof Class<?> document && document.isRecord() && json.isObject()) {
      return findInRecord(json, document);
    }
    if (type instanceof ParameterizedType generic) {
      if (generic.getRawType() == List.class && json.isArray()) {
        return findInAll(json, generic.getActualTypeArguments()[0]);
      }
      if (generic.getRawType() == Map.class && json.isObject()) {
        return findInAll(json, generic.getActualTypeArguments()[1]);
      }
    }
    return Optional.empty();
  }

  private static Optional<Found> findInAll(JsonNode json, Type type) {
    if (json.isArray()) {
      return first(
          IntStream.range(0, json.size())
              .mapToObj(i -> find(json.get(i), type).map(found -> found.below("[" + i + "]"))));
    }
    return first(
        json.properties().stream()
            .map(of -> find(of.getValue(), type).map(found -> found.below("." + of.getKey()))));
  }

  private static Optional<Found> findInRecord(JsonNode json, Class<?> document) {
    RecordComponent[] components = document.getRecordComponents();
    List<String> keys = Arrays.stream(components).map(RecordComponent::getName).toList();
    return first(
        json.properties().stream()
            .map(property -> {
              String key = property.getKey();
              int component = keys.indexOf(key);
              return component < 0
                  ? Optional.of(new Found("", explain(key, keys)))
                  : find(property.getValue(), components[component].getGenericType())
                      .map(found -> found.below("." + key));
            }));
  }

  private static Optional<Found> first(Stream<Optional<Found>> each) {
    return each.flatMap(Optional::stream).findFirst();
  }

  /** What to say about a key that is not among those that exist. */
  public static String explain(String key, List<String> keys) {
    return "unknown key '"
        + key
        + NearestName.of(key, keys)
            .map(nearest -> "'; did you mean '" + nearest + "'? The keys are ")
            .orElse("'; the keys are ")
        + keys;
  }
}
