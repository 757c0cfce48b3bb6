package io.vicinal.spark.table.definition;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ListType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.ScalarType;
import io.vicinal.api.internal.rules.TableSettings;
import io.vicinal.core.key.KeyShards;
import io.vicinal.spark.connection.Spelling;
import io.vicinal.spark.connection.TableOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The properties of a table: those that define what SQL has no words for, and foreign ones, which
 * are kept as they are.
 *
 * <pre>
 * shards                 number of shards, 1 if absent
 * primary-key            the key's columns; id if absent
 * partition-key          see {@link Partitioning}
 * vector.COLUMN.SETTING  see {@link VectorProperties}
 * vector.COLUMN.sparse   true, for a sparse field
 * attribute.COLUMN.type  json or uuid, for a STRING column that holds such values
 * </pre>
 */
public final class TableProperties {
  /** Spark sets this property of a collection to {@link #SHOWN} when it declares a sparse field. */
  public static final String SPARSE_VECTORS = "spark.sparse-vectors";

  /** This value of {@link #SPARSE_VECTORS} makes the sparse fields columns of the table. */
  public static final String SHOWN = "shown";

  static final String SHARDS = "shards";
  static final String JSON = "json";
  static final String UUID = "uuid";

  private static final Pattern DEFINING =
      Pattern.compile("(?is)shards|(primary|partition)[-_.]?key|(vector|attribute)\\..*");

  private static final Pattern TYPE = Pattern.compile("(?is)attribute\\.(.+)\\.type");

  private static final Pattern SPARSE = Pattern.compile("(?is)vector\\.(.+)\\.sparse");
  private static final Pattern CREDENTIAL =
      Pattern.compile(
          "(?is).*(secret|passw(or)?d|passphrase|credential|authorization|"
              + "(api|access|account|private)[-_.]?key|(api|auth|access|session|sas)[-_.]?token).*"
              + "|.*token");

  private TableProperties() {}

  /** The properties of a collection, with every default spelled out. */
  public static Map<String, String> of(CollectionSpec spec) {
    Map<String, String> properties = new LinkedHashMap<>(spec.schema().layout().properties());
    properties.putAll(defining(spec));
    return properties;
  }

  /** Those of {@link #of} that are not foreign. */
  static Map<String, String> defining(CollectionSpec spec) {
    CollectionSchema schema = spec.schema();
    Map<String, String> properties = new LinkedHashMap<>();
    properties.put(SHARDS, Integer.toString(spec.shards()));
    if (!schema.key().names().equals(List.of(CollectionSchema.ID))) {
      properties.put(PrimaryKey.PROPERTY, schema.key().toProperty());
    }
    schema.partitionKey().ifPresent(column -> properties.put(Partitioning.PROPERTY, column));
    schema.vectorFields().forEach(field -> properties.putAll(VectorProperties.of(field)));
    schema.sparseFields().forEach(field -> properties.put(sparse(field.name()), "true"));
    for (Attribute attribute : schema.attributes()) {
      if (attribute.type() == ScalarType.JSON
          || (attribute.type() instanceof ListType list && list.element() == ScalarType.JSON)) {
        properties.put(type(attribute.name()), JSON);
      } else if (attribute.type() == LogicalType.UUID) {
        properties.put(type(attribute.name()), UUID);
      }
    }
    return properties;
  }

  /** Whether a property, or an option of a write, says what the collection is to be. */
  public static boolean isDefining(String key) {
    return DEFINING.matcher(key).matches();
  }

  /** Whether a property is part of the state of a sync. */
  public static boolean isOfSync(String key) {
    return key.startsWith("sync.");
  }

  /** Those options of a write that are properties. No other is ever stored. */
  public static Map<String, String> inOptions(CaseInsensitiveStringMap options) {
    Map<String, String> properties = new HashMap<>(options.asCaseSensitiveMap());
    properties.keySet().removeIf(key -> !isDefining(key) && !TableSettings.isSetting(key));
    return properties;
  }

  /** The metric of a column by the properties of its table, if it is a vector field. */
  public static Optional<Metric> metricOf(Map<String, String> properties, String column) {
    return Optional.ofNullable(
            properties.get(new VectorProperties(column).key(VectorProperties.METRIC)))
        .map(text -> Metric.valueOf(text.toUpperCase(Locale.ROOT)));
  }

  /** A metric as properties and messages name it. */
  public static String name(Metric metric) {
    return Settings.text(metric);
  }

  /** The column that a property is of, as it spells it. */
  static Optional<String> columnOf(String key) {
    return Stream.of(TYPE.matcher(key), SPARSE.matcher(key))
        .filter(Matcher::matches)
        .map(found -> found.group(1))
        .findFirst()
        .or(() -> VectorProperties.columnOf(key));
  }

  public static String sparse(String column) {
    return VectorProperties.PREFIX + column + ".sparse";
  }

  static boolean isSparse(String key) {
    return SPARSE.matcher(key).matches();
  }

  static String type(String column) {
    return "attribute." + column + ".type";
  }

  /** Takes {@value PrimaryKey#PROPERTY}, whose hyphen may be left out as that of an option. */
  static Optional<String> takeKey(Settings settings) {
    return Stream.of(PrimaryKey.PROPERTY, "primarykey", "primary_key", "primary.key")
        .flatMap(spelling -> settings.take(spelling).stream())
        .findFirst();
  }

  /** Takes all that is left as foreign properties, and notes a fault for each that is none. */
  static Map<String, String> takeForeign(Settings settings, StructType columns) {
    Map<String, String> foreign = new TreeMap<>(settings.unread());
    settings.unread().clear();
    for (String key : foreign.keySet()) {
      if (isDefining(key) || isMisspelt(key)) {
        settings.fault(
            ("property '%s' fits no column of %s and no setting; expected 'shards', 'primary-key',"
                    + " 'attribute.COLUMN.type', 'vector.COLUMN.sparse', or"
                    + " 'vector.COLUMN.SETTING' with one of %s")
                .formatted(key, List.of(columns.fieldNames()), VectorProperties.SETTINGS));
      } else if (isReserved(key) || CREDENTIAL.matcher(key).matches()) {
        settings.fault(
            ("property '%s' is an option or a credential, which a table does not store; set it in"
                    + " the catalog's configuration, or on the read or write")
                .formatted(key));
      }
    }
    return foreign;
  }

  /** Tables of release 0.3.0 could store the names of the later options. */
  private static boolean isReserved(String key) {
    return TableOption.isOption(key)
        && !TableOption.EMBED_MODEL.isNamed(key)
        && !TableOption.VECTOR_MODELS.isNamed(key);
  }

  /** Kept as a foreign property, it would leave a default in force that cannot be changed later. */
  private static boolean isMisspelt(String key) {
    int dot = Math.max(0, key.indexOf('.'));
    return key.equalsIgnoreCase(VectorProperties.METRIC)
        || Spelling.distance(key, SHARDS) <= 1
        || Spelling.distance(key, PrimaryKey.PROPERTY) <= 2
        || Spelling.distance(key, Partitioning.PROPERTY) <= 2
        || (Spelling.distance(key.substring(0, dot), "vector") <= 2
            && VectorProperties.columnOf("vector" + key.substring(dot)).isPresent());
  }

  /**
   * Returns the properties that a job declares, without a number of shards that automatic splits
   * may have raised since. The job that created a collection can then run again unchanged.
   */
  static Map<String, String> afterSplits(Map<String, String> declared, CollectionSpec present) {
    Settings settings = new Settings(declared);
    Integer shards = settings.integer(SHARDS);
    return shards != null && KeyShards.canGrowTo(shards, present.shards())
        ? settings.unread()
        : declared;
  }
}
