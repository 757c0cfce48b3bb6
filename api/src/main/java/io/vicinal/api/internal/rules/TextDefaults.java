package io.vicinal.api.internal.rules;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextNormalization;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Names the default normalization in the properties of each text index that is declared without
 * one. The default is stored, because the indexes of earlier releases name none, and must keep
 * their terms.
 */
public final class TextDefaults {
  private static final TextNormalization NORMALIZATION = TextNormalization.UNICODE;

  private TextDefaults() {}

  /** A new collection, all of whose indexes are new. */
  public static CollectionSpec addedTo(CollectionSpec spec) {
    return spec.withSchema(addedTo(spec.schema(), spec.schema(), column -> Optional.empty()));
  }

  /** A schema that takes the place of another, whose columns have kept their names. */
  public static CollectionSchema addedTo(CollectionSchema next, CollectionSchema former) {
    return addedTo(next, former, Optional::of);
  }

  /**
   * A schema that takes the place of another. An index that names no normalization keeps its own.
   * An index that is dropped loses its normalization, which clients of earlier releases would leave
   * behind.
   *
   * @param formerName what the former schema calls a column, if it has that column
   */
  public static CollectionSchema addedTo(
      CollectionSchema next,
      CollectionSchema former,
      Function<String, Optional<String>> formerName) {
    Map<String, String> properties = new HashMap<>(next.layout().properties());
    Map<String, String> formerProperties = former.layout().properties();
    List<String> declared = TextProperties.declared(next);
    for (Attribute attribute : next.attributes()) {
      String column = attribute.name();
      Optional<String> before = formerName.apply(column);
      Optional<TextAnalyzer> had = before.flatMap(name -> TextProperties.analyzer(former, name));
      Optional<TextAnalyzer> has = TextProperties.analyzer(next, column);
      Optional<String> kept =
          before
              .filter(any -> had.isPresent())
              .map(TextProperties::normalization)
              .map(formerProperties::get);
      if (has.isPresent() && (kept.isPresent() || !has.equals(had))) {
        properties.putIfAbsent(
            TextProperties.normalization(column), kept.orElse(NORMALIZATION.label()));
      } else if (had.isPresent() && !declared.contains(column)) {
        properties.remove(TextProperties.normalization(column));
      }
    }
    return properties.equals(next.layout().properties())
        ? next
        : next.withLayout(next.layout().withProperties(properties));
  }
}
