package io.vicinal.spark.table.definition;

import io.vicinal.api.ElementType;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Precision;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.SearchEffort.RecallTarget;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.protocol.collection.CollectionJson.HnswJson;
import io.vicinal.protocol.collection.CollectionJson.VectorFieldJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The properties {@code vector.COLUMN.SETTING} of one column, in both directions. */
record VectorProperties(String column) {
  static final String PREFIX = "vector.";
  static final String DIMENSION = "dimension";
  static final String METRIC = "metric";
  static final String NULLABLE = "nullable";
  static final String PRECISION = "precision";

  private static final String INDEX = "index";
  private static final String QUANTIZATION = "quantization";
  private static final String OVERSAMPLING = "oversampling";
  private static final String STORAGE = "storage";
  private static final String RECALL_TARGET = "recall-target";
  private static final String M = "hnsw.m";
  private static final String EF_CONSTRUCTION = "hnsw.ef-construction";
  private static final String EF_SEARCH = "hnsw.ef-search";
  private static final String MAX_M = "hnsw.max-m";
  private static final String MAX_M0 = "hnsw.max-m0";
  private static final String LEVEL_MULTIPLIER = "hnsw.level-multiplier";

  static final List<String> SETTINGS =
      List.of(
          DIMENSION,
          METRIC,
          NULLABLE,
          INDEX,
          PRECISION,
          QUANTIZATION,
          OVERSAMPLING,
          STORAGE,
          RECALL_TARGET,
          M,
          EF_CONSTRUCTION,
          EF_SEARCH,
          MAX_M,
          MAX_M0,
          LEVEL_MULTIPLIER);

  /** The column that a property is of, as it spells it, if it is one of these. */
  static Optional<String> columnOf(String key) {
    String lower = key.toLowerCase(Locale.ROOT);
    return SETTINGS.stream()
        .filter(setting -> lower.startsWith(PREFIX) && lower.endsWith("." + setting))
        .map(setting -> key.length() - setting.length() - 1)
        .filter(end -> end > PREFIX.length())
        .map(end -> key.substring(PREFIX.length(), end))
        .findFirst();
  }

  /** Those of a field, with every default spelled out that it may differ in. */
  static Map<String, String> of(VectorField field) {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put(DIMENSION, field.dimension());
    values.put(METRIC, field.metric());
    if (field.nullable()) {
      values.put(NULLABLE, true);
    }
    if (field.index() != IndexType.AUTO) {
      values.put(INDEX, field.index());
    }
    if (field.precision() != Precision.FLOAT32) {
      values.put(PRECISION, field.precision());
    }
    values.put(QUANTIZATION, field.quantization().scheme());
    values.put(OVERSAMPLING, field.quantization().oversampling());
    values.put(STORAGE, field.storage());
    field.recallTarget().ifPresent(target -> values.put(RECALL_TARGET, target.recall()));
    values.put(M, field.hnsw().m());
    values.put(EF_CONSTRUCTION, field.hnsw().efConstruction());
    values.put(EF_SEARCH, field.hnsw().efSearch());
    values.put(MAX_M, field.hnsw().maxM());
    values.put(MAX_M0, field.hnsw().maxM0());
    values.put(LEVEL_MULTIPLIER, field.hnsw().levelMultiplier());
    VectorProperties own = new VectorProperties(field.name());
    Map<String, String> properties = new LinkedHashMap<>();
    values.forEach((setting, value) -> properties.put(own.key(setting), Settings.text(value)));
    return properties;
  }

  /**
   * The keys among {@link #of} that nobody need have chosen: the dimension, which rows give, and
   * defaults, which may follow from other settings.
   */
  static List<String> implied(VectorField field) {
    VectorProperties own = new VectorProperties(field.name());
    Map<String, String> actual = of(field);
    Settings onlyM = new Settings(Map.of(own.key(M), Integer.toString(field.hnsw().m())));
    Map<String, String> defaults =
        own.read(onlyM, field.elementType(), () -> OptionalInt.of(field.dimension()))
            .map(VectorProperties::of)
            .orElse(Map.of());
    return Stream.concat(
            Stream.of(own.key(DIMENSION)),
            Stream.of(EF_CONSTRUCTION, EF_SEARCH, MAX_M, MAX_M0, LEVEL_MULTIPLIER, OVERSAMPLING)
                .map(own::key)
                .filter(key -> Objects.equals(actual.get(key), defaults.get(key))))
        .toList();
  }

  /**
   * Whether the value that a table has of a property does for another that is declared: a field
   * that release 0.1.0 created with storage memory is read as auto.
   */
  static boolean standsFor(String key, String present, String declared) {
    return columnOf(key)
            .filter(name -> new VectorProperties(name).key(STORAGE).equalsIgnoreCase(key))
            .isPresent()
        && Storage.AUTO.name().equalsIgnoreCase(present)
        && Storage.MEMORY.name().equalsIgnoreCase(declared);
  }

  /** Takes the properties that an existing field can change: its index and search defaults. */
  static VectorField withChangeable(VectorField field, Settings settings) {
    VectorProperties own = new VectorProperties(field.name());
    int ef =
        Objects.requireNonNullElse(settings.integer(own.key(EF_SEARCH)), field.hnsw().efSearch());
    Optional<Double> recall = Optional.ofNullable(settings.decimal(own.key(RECALL_TARGET)));
    IndexType index =
        Objects.requireNonNullElse(
            settings.choice(own.key(INDEX), IndexType.values()), field.index());
    return settings
        .attempt(() ->
            field
                .with(index)
                .withSearchDefaults(ef, recall.map(RecallTarget::new).or(field::recallTarget)))
        .orElse(field);
  }

  /** The field without such a property, if the key is of one. */
  static Optional<VectorField> withoutChangeable(VectorField field, String key) {
    VectorProperties own = new VectorProperties(field.name());
    if (key.equalsIgnoreCase(own.key(INDEX))) {
      return Optional.of(field.with(IndexType.AUTO));
    }
    if (key.equalsIgnoreCase(own.key(EF_SEARCH))) {
      return Optional.of(
          field.withSearchDefaults(HnswParameters.DEFAULT.efSearch(), field.recallTarget()));
    }
    return key.equalsIgnoreCase(own.key(RECALL_TARGET))
        ? Optional.of(field.withSearchDefaults(field.hnsw().efSearch(), Optional.empty()))
        : Optional.empty();
  }

  String key(String setting) {
    return PREFIX + column + "." + setting;
  }

  /**
   * Takes the column's properties.
   *
   * @param found is asked for the dimension if no property gives it
   * @return the field, unless a fault was noted
   */
  Optional<VectorField> read(Settings settings, ElementType elements, Supplier<OptionalInt> found) {
    boolean isDeclared =
        settings.unread().keySet().stream().anyMatch(key(DIMENSION)::equalsIgnoreCase);
    Integer dimension = isDeclared ? settings.integer(key(DIMENSION)) : infer(settings, found);
    VectorFieldJson document =
        new VectorFieldJson(
            Objects.requireNonNullElse(dimension, 1),
            Objects.requireNonNullElse(
                settings.choice(key(METRIC), Metric.values(), Metric::named), Metric.COSINE),
            new HnswJson(
                settings.integer(key(M)),
                settings.integer(key(EF_CONSTRUCTION)),
                settings.integer(key(EF_SEARCH)),
                settings.integer(key(MAX_M)),
                settings.integer(key(MAX_M0)),
                settings.decimal(key(LEVEL_MULTIPLIER))),
            settings.choice(key(QUANTIZATION), Scheme.values()),
            settings.decimal(key(OVERSAMPLING)),
            settings.choice(key(STORAGE), Storage.values()),
            settings.decimal(key(RECALL_TARGET)),
            elements,
            settings.isTrue(key(NULLABLE)),
            settings.choice(key(INDEX), IndexType.values()),
            settings.choice(key(PRECISION), Precision.values()),
            null,
            null,
            null);
    return dimension == null ? Optional.empty() : settings.attempt(() -> document.toField(column));
  }

  private @Nullable Integer infer(Settings settings, Supplier<OptionalInt> found) {
    OptionalInt dimension = found.get();
    if (dimension.isPresent()) {
      return dimension.getAsInt();
    }
    settings.fault(
        ("vector column '%s' has no dimension, and no row gives one;"
                + " set the property '%s', as to '384'")
            .formatted(column, key(DIMENSION)));
    return null;
  }
}
