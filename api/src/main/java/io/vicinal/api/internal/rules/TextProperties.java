package io.vicinal.api.internal.rules;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.VicinalException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps {@link TextField}s to the properties of a table. Earlier releases kept any property, so one
 * that declares no index is not refused; a search says what is wrong with it.
 */
public final class TextProperties {
  private static final String ANALYZER = "analyzer";
  private static final String K1 = "k1";
  private static final String B = "b";
  private static final String NORMALIZATION = "normalization";
  private static final String STATISTICS = "statistics";

  private static final Pattern NAME =
      Pattern.compile("(?s)text\\..+\\.(analyzer|k1|b|normalization|statistics)");

  private TextProperties() {}

  /** Whether a property may be a setting of some column's index. */
  public static boolean isSetting(String property) {
    return NAME.matcher(property).matches();
  }

  /** The properties of the attributes that name an analyzer. */
  public static Map<String, String> settings(CollectionSchema schema) {
    Map<String, String> settings = new HashMap<>(schema.layout().properties());
    settings
        .keySet()
        .retainAll(declared(schema).stream().flatMap(column -> names(column).stream()).toList());
    return settings;
  }

  /**
   * For an error: a sentence on the properties that look like settings and have no effect, if any.
   */
  public static String ignored(CollectionSchema schema) {
    Map<String, String> used = settings(schema);
    List<String> ignored =
        schema.layout().properties().keySet().stream()
            .filter(name -> name.startsWith("text.") && !used.containsKey(name))
            .toList();
    return ignored.isEmpty()
        ? ""
        : ". The properties " + Printable.of(ignored.toString()) + " have no effect";
  }

  /** The names of the properties that may describe the index of a column. */
  public static List<String> names(String column) {
    return Stream.of(ANALYZER, K1, B, NORMALIZATION, STATISTICS)
        .map(setting -> name(column, setting))
        .toList();
  }

  /** The name of the property that has the normalization of a column. */
  static String normalization(String column) {
    return name(column, NORMALIZATION);
  }

  private static String name(String column, String setting) {
    return "text." + column + "." + setting;
  }

  /**
   * The properties of a schema with this index in place of any other on its column. The scope of
   * the statistics stays, since a {@link TextField} does not name it.
   */
  public static Map<String, String> with(CollectionSchema schema, TextField field) {
    requireText(schema, field.name());
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    Stream.of(K1, B, NORMALIZATION).forEach(each -> properties.remove(name(field.name(), each)));
    properties.put(name(field.name(), ANALYZER), field.analyzer().label());
    if (field.k1() != TextField.DEFAULT_K1) {
      properties.put(name(field.name(), K1), Double.toString(field.k1()));
    }
    if (field.b() != TextField.DEFAULT_B) {
      properties.put(name(field.name(), B), Double.toString(field.b()));
    }
    field.normalization().ifPresent(it -> properties.put(normalization(field.name()), it.label()));
    return properties;
  }

  /** The attributes that name an analyzer, rightly or wrongly. */
  public static List<String> declared(CollectionSchema schema) {
    Map<String, String> properties = schema.layout().properties();
    return schema.attributes().stream()
        .map(Attribute::name)
        .filter(column -> properties.containsKey(name(column, ANALYZER)))
        .toList();
  }

  /** The analyzer that a column names, whatever its other settings are. */
  public static Optional<TextAnalyzer> analyzer(CollectionSchema schema, String column) {
    String label = schema.layout().properties().get(name(column, ANALYZER));
    return schema.findAttribute(column).filter(TextProperties::isText).isEmpty()
        ? Optional.empty()
        : Stream.of(TextAnalyzer.values()).filter(each -> each.label().equals(label)).findAny();
  }

  /** The analysis that a column is indexed with, whatever its k1 and b are. */
  public static Optional<TextAnalysis> analysis(CollectionSchema schema, String column) {
    String label =
        schema
            .layout()
            .properties()
            .getOrDefault(normalization(column), TextNormalization.NONE.label());
    Optional<TextNormalization> normalization =
        Stream.of(TextNormalization.values()).filter(each -> each.label().equals(label)).findAny();
    return analyzer(schema, column)
        .flatMap(analyzer -> normalization.map(each -> new TextAnalysis(analyzer, each)));
  }

  /**
   * A caller's schema with the normalizations that {@link TextDefaults} has added to its indexes,
   * so that it can be compared with the stored schema.
   */
  public static CollectionSchema asStored(CollectionSchema given, CollectionSchema stored) {
    Map<String, String> properties = new HashMap<>(given.layout().properties());
    for (String column : declared(given)) {
      String name = normalization(column);
      if (analyzer(given, column).equals(analyzer(stored, column))) {
        properties.computeIfAbsent(name, stored.layout().properties()::get);
      }
    }
    return given.withLayout(given.layout().withProperties(properties));
  }

  /** Whether an index has other terms than an earlier release would give it. */
  public static boolean normalizes(CollectionSchema schema) {
    return declared(schema).stream()
        .flatMap(column -> analysis(schema, column).stream())
        .anyMatch(each -> each.normalization() != TextNormalization.NONE);
  }

  /**
   * Whether the searches of a column are scored by the statistics of the partitions that they name.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the setting is wrong
   */
  public static boolean countsByPartition(CollectionSchema schema, String column) {
    String name = name(column, STATISTICS);
    String scope = schema.layout().properties().getOrDefault(name, "collection");
    boolean isPartition = scope.equals("partition");
    if (isPartition ? schema.partitionKey().isEmpty() : !scope.equals("collection")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot match in '%s': its property '%s' is '%s'; expected 'collection', or 'partition'"
                  + " in a collection with a partition key")
              .formatted(column, name, Printable.of(scope)));
    }
    return isPartition;
  }

  /** See {@link CollectionSchema#textField}. */
  public static TextField read(CollectionSchema schema, String column) {
    requireText(schema, column);
    Map<String, String> properties = schema.layout().properties();
    String label = properties.get(name(column, ANALYZER));
    if (label == null) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_FIELD,
          ("Cannot match in '%s': it has no text index; set the property '%s', as to 'english',"
                  + " and then get the collection again%s")
              .formatted(column, name(column, ANALYZER), ignored(schema)));
    }
    try {
      return new TextField(
          column,
          TextAnalyzer.of(label),
          number(properties.get(name(column, K1)), TextField.DEFAULT_K1),
          number(properties.get(name(column, B)), TextField.DEFAULT_B),
          Optional.ofNullable(properties.get(normalization(column))).map(TextNormalization::of));
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(),
          "Cannot match in '%s': its properties '%s' have %s"
              .formatted(column, name(column, "*"), e.getMessage()),
          e);
    }
  }

  private static double number(@Nullable String text, double absent) {
    if (text == null) {
      return absent;
    }
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "'" + Printable.of(text) + "'; expected a number", e);
    }
  }

  private static boolean isText(Attribute column) {
    return column.type() == ScalarType.STRING || column.type() instanceof AttributeType.Text;
  }

  private static void requireText(CollectionSchema schema, String column) {
    if (schema.findAttribute(column).filter(TextProperties::isText).isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_FIELD,
          "Cannot use '%s' as a text field; expected one of the string attributes %s"
              .formatted(
                  Printable.of(column),
                  schema.attributes().stream()
                      .filter(TextProperties::isText)
                      .map(Attribute::name)
                      .toList()));
    }
  }
}
