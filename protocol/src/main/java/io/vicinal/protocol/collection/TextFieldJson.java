package io.vicinal.protocol.collection;

import io.vicinal.api.Printable;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.VicinalException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@link TextField} as JSON: {@code {"analyzer": "english"}}.
 *
 * @param analyzer standard if absent
 * @param k1 the default if absent
 * @param b the default if absent
 * @param normalization the default if absent
 */
public record TextFieldJson(
    @Nullable String analyzer,
    @Nullable Double k1,
    @Nullable Double b,
    @Nullable String normalization) {
  TextField toField(String name) {
    try {
      return new TextField(
          name,
          analyzer == null ? TextAnalyzer.STANDARD : TextAnalyzer.of(analyzer),
          Objects.requireNonNullElse(k1, TextField.DEFAULT_K1),
          Objects.requireNonNullElse(b, TextField.DEFAULT_B),
          Optional.ofNullable(normalization).map(TextNormalization::of));
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(), "text field '" + Printable.of(name) + "': " + e.getMessage(), e);
    }
  }
}
