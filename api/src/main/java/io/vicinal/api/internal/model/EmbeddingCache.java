package io.vicinal.api.internal.model;

import io.vicinal.api.internal.text.Sha256;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * Keeps vectors under the digests of their texts, so that a repeated attempt need not pay again.
 */
public interface EmbeddingCache {
  /** The length of a key, which is written as twice as many hexadecimal digits. */
  int KEY_BYTES = 32;

  /** New vectors are saved in groups of about this size. A killed process loses one group. */
  int VECTORS_PER_SAVE = 256;

  /** The vectors that it has for some keys. */
  Map<String, float[]> find(Set<String> keys);

  /** Keeps vectors by their keys. */
  void save(Map<String, float[]> vectors);

  /**
   * Embeds each text that it lacks once, and saves the new vectors even if a later call fails.
   *
   * @param scope names the model, and whatever else two texts must have in common to share a vector
   */
  default TextVectors embed(
      String scope,
      List<String> texts,
      int textsPerCall,
      Function<List<String>, TextVectors> model) {
    Map<String, String> missing = new LinkedHashMap<>();
    texts.forEach(text -> missing.put(key(scope, text), text));
    TextVectors result = new TextVectors();
    if (!missing.isEmpty()) {
      find(missing.keySet())
          .forEach(
              (key, vector) -> result.put(Objects.requireNonNull(missing.remove(key)), vector));
    }
    List<String> rest = List.copyOf(missing.values());
    int step = Math.min(textsPerCall, rest.size());
    Map<String, float[]> unsaved = new HashMap<>();
    try {
      for (int first = 0; first < rest.size(); first += step) {
        TextVectors some = model.apply(rest.subList(first, Math.min(rest.size(), first + step)));
        result.addAll(some);
        some.vectors().entrySet().stream()
            .filter(each -> isUsable(each.getValue()))
            .forEach(each -> unsaved.put(key(scope, each.getKey()), each.getValue()));
        if (unsaved.size() >= VECTORS_PER_SAVE) {
          save(unsaved);
          unsaved.clear();
        }
      }
    } finally {
      if (!unsaved.isEmpty()) {
        save(unsaved);
      }
    }
    return result;
  }

  /** A vector that a field may refuse is not kept, or every retry would fail in the same way. */
  private static boolean isUsable(float[] vector) {
    float squaredLength = 0;
    for (float component : vector) {
      squaredLength += component * component;
    }
    return squaredLength > 0 && Float.isFinite(squaredLength);
  }

  private static String key(String scope, String text) {
    return HexFormat.of().formatHex(Sha256.of(scope.length() + ":" + scope + text));
  }
}
