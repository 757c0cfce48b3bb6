package io.vicinal.flink.columns;

import io.vicinal.api.ElementType;
import io.vicinal.api.Metric;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.flink.table.api.ValidationException;
import org.jspecify.annotations.Nullable;

/**
 * What a table's options say about one vector field: {@code vector.<column>.dimension}, {@code
 * .metric} and {@code .nullable}, or {@code .sparse}.
 */
public record VectorOptions(
    @Nullable Integer dimension,
    @Nullable Metric metric,
    @Nullable Boolean nullable,
    boolean sparse)
    implements Serializable {
  /** What these options start with, as in {@code vector.embedding.dimension}. */
  public static final String PREFIX = "vector.";

  private static final String DIMENSION = "dimension";
  private static final String METRIC = "metric";
  private static final String NULLABLE = "nullable";
  private static final String SPARSE = "sparse";

  /** The metric of a field whose options name none. */
  private static final Metric DEFAULT_METRIC = Metric.COSINE;

  /**
   * By column, what a table's options say.
   *
   * @throws ValidationException if they have another form
   */
  public static Map<String, VectorOptions> parse(Map<String, String> options) {
    Map<String, VectorOptions> parsed = new TreeMap<>();
    options.forEach((key, value) -> {
      if (key.startsWith(PREFIX)) {
        int dot = key.lastIndexOf('.');
        int start = PREFIX.length();
        if (dot <= start) {
          throw unknown(key);
        }
        VectorOptions known =
            parsed.getOrDefault(
                key.substring(start, dot), new VectorOptions(null, null, null, false));
        parsed.put(key.substring(start, dot), known.with(key, key.substring(dot + 1), value));
      }
    });
    return parsed;
  }

  /** The options that describe a field. */
  public static Map<String, String> describe(VectorField field) {
    String prefix = PREFIX + field.name() + ".";
    Map<String, String> options = new TreeMap<>();
    options.put(prefix + DIMENSION, Integer.toString(field.dimension()));
    options.put(prefix + METRIC, field.metric().name().toLowerCase(Locale.ROOT));
    if (field.nullable()) {
      options.put(prefix + NULLABLE, "true");
    }
    return options;
  }

  /** The option that makes a column a sparse field. */
  public static Map<String, String> describe(SparseField field) {
    return Map.of(PREFIX + field.name() + "." + SPARSE, "true");
  }

  /** The keys of all options of a column. */
  public static List<String> keys(String column) {
    return Stream.of(DIMENSION, METRIC, NULLABLE, SPARSE)
        .map(key -> PREFIX + column + "." + key)
        .toList();
  }

  /**
   * A new field for a column.
   *
   * @throws ValidationException if these options have no dimension
   */
  public VectorField field(String column, ElementType components) {
    if (dimension == null) {
      throw new ValidationException(
          "a new vector field needs '%s%s.%s'".formatted(PREFIX, column, DIMENSION));
    }
    VectorField field =
        VectorField.of(column, dimension, metric == null ? DEFAULT_METRIC : metric)
            .with(components);
    return Boolean.TRUE.equals(nullable) ? field.asNullable() : field;
  }

  /** Refuses a field of which these options say something else. */
  void check(VectorField field) {
    boolean same =
        !sparse
            && (dimension == null || dimension == field.dimension())
            && (metric == null || metric == field.metric())
            && (nullable == null || nullable == field.nullable());
    if (!same) {
      throw new ValidationException(
          ("vector field '%s' of the collection has dimension %d and metric %s, and is %s;"
                  + " the table says %s")
              .formatted(
                  field.name(),
                  field.dimension(),
                  field.metric(),
                  field.nullable() ? "nullable" : "not nullable",
                  this));
    }
  }

  /** Refuses options that only a dense field has. */
  void check(SparseField field) {
    if (!sparse || dimension != null || metric != null || Boolean.FALSE.equals(nullable)) {
      throw new ValidationException(
          "sparse vector field '%s' has the options %s; expected only %s"
              .formatted(field.name(), this, describe(field)));
    }
  }

  private VectorOptions with(String key, String property, String value) {
    return switch (property) {
      case DIMENSION -> new VectorOptions(dimension(key, value), metric, nullable, sparse);
      case METRIC -> new VectorOptions(dimension, metric(key, value), nullable, sparse);
      case NULLABLE -> new VectorOptions(dimension, metric, truth(key, value), sparse);
      case SPARSE -> new VectorOptions(dimension, metric, nullable, truth(key, value));
      default -> throw unknown(key);
    };
  }

  private static int dimension(String key, String value) {
    try {
      return Integer.parseInt(value);
    } catch (NumberFormatException e) {
      throw new ValidationException(
          "option '%s' is '%s'; expected a whole number".formatted(key, value), e);
    }
  }

  private static Metric metric(String key, String value) {
    String names = Arrays.toString(Metric.values()).toLowerCase(Locale.ROOT);
    return Metric.named(value)
        .orElseThrow(() ->
            new ValidationException(
                "option '%s' is '%s'; expected one of %s".formatted(key, value, names)));
  }

  private static boolean truth(String key, String value) {
    if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
      throw new ValidationException(
          "option '%s' is '%s'; expected true or false".formatted(key, value));
    }
    return Boolean.parseBoolean(value);
  }

  private static ValidationException unknown(String key) {
    return new ValidationException(
        "unknown option '%s'; expected vector.<column>.%s, .%s, .%s or .%s"
            .formatted(key, DIMENSION, METRIC, NULLABLE, SPARSE));
  }
}
