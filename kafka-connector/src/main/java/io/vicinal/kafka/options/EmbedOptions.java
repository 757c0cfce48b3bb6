package io.vicinal.kafka.options;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.embedding.SentenceEmbedder;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Configures which vector fields are computed from text, and how.
 *
 * @param texts for each such field, the name that its text has after the format's renames
 * @param model as {@link SentenceEmbedder#open} takes it
 * @param threadsOption what the user calls the threads, if they were given
 */
public record EmbedOptions(
    Map<String, String> texts, String model, int threads, Optional<String> threadsOption) {
  /** Messages bring their vectors. */
  public static final EmbedOptions NONE =
      new EmbedOptions(Map.of(), SentenceEmbedder.BUILT_IN, 1, Optional.empty());

  private static final String RENAME = "rename.";

  /** Refuses a wrong number of threads, with {@link ErrorCode#INVALID_CONFIGURATION}. */
  public EmbedOptions {
    texts = Collections.unmodifiableMap(new TreeMap<>(texts));
    if (threads < 1 || threads > SentenceEmbedder.MAX_THREADS) {
      throw Invalid.configuration(
          "%d threads to embed; expected 1 to %d".formatted(threads, SentenceEmbedder.MAX_THREADS));
    }
  }

  /**
   * Reads what a user gave.
   *
   * @param option what the user calls the pairs, for messages
   * @param pairs each {@code FIELD=VECTOR_FIELD}
   * @param model null for the built-in one
   * @param formatOptions may rename a FIELD
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public static EmbedOptions parse(
      String option,
      List<String> pairs,
      @Nullable String model,
      int threads,
      Map<String, String> formatOptions) {
    Map<String, String> texts = new HashMap<>();
    for (String pair : pairs) {
      int sign = pair.lastIndexOf('=');
      if (sign < 1 || sign == pair.length() - 1) {
        throw Invalid.configuration(
            "%s is '%s'; expected FIELD=VECTOR_FIELD, as in title=embedding"
                .formatted(option, pair));
      }
      String field = pair.substring(0, sign);
      String vector = pair.substring(sign + 1);
      if (texts.put(vector, formatOptions.getOrDefault(RENAME + field, field)) != null) {
        throw Invalid.configuration(
            "%s names '%s' twice; expected one text for it".formatted(option, vector));
      }
    }
    return new EmbedOptions(
        texts,
        Objects.requireNonNullElse(model, SentenceEmbedder.BUILT_IN),
        threads,
        Optional.empty());
  }

  /** The same with threads that the user has asked for by that option. */
  public EmbedOptions withThreadsOption(String option) {
    return new EmbedOptions(texts, model, threads, Optional.of(option));
  }

  /** The options of a format, with those that make it follow a path such as {@code doc.body}. */
  public Map<String, String> withPaths(Map<String, String> formatOptions) {
    Map<String, String> all = new HashMap<>(formatOptions);
    for (String text : texts.values()) {
      if ((text.contains(".") || text.contains("[")) && !all.containsValue(text)) {
        all.put(RENAME + text, text);
      }
    }
    return all;
  }
}
