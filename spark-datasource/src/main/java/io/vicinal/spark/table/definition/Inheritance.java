package io.vicinal.spark.table.definition;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.MllibVectors;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.SparseVectors;
import io.vicinal.spark.columns.StoredTypes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * What saveAsTable in mode overwrite keeps of the table that it replaces: all that still applies
 * and is not declared anew. The key is that of {@link Declaration#withKeyOf}.
 */
record Inheritance(CollectionSpec earlier, Declaration declared) {
  /** The new collection. The rows give the dimensions, if they can. */
  CollectionSpec toSpec(Dimensions dimensions) {
    Dimensions orEarlier =
        column -> {
          OptionalInt found = dimensions.of(column);
          return found.isPresent()
              ? found
              : earlier.schema().findVectorField(column).stream()
                  .mapToInt(VectorField::dimension)
                  .findFirst();
        };
    CollectionSpec spec =
        new TableDefinition(declared.columns(), new Settings(settings()), orEarlier)
            .read(declared.name(), this::withStoredType);
    CollectionSchema schema = withVersionField(withSparseFields(withProperties(spec.schema())));
    return new CollectionSpec(spec.name(), schema, spec.shards());
  }

  /**
   * Whether the earlier collection is the new one but for NOT NULL and comments, which the columns
   * of a query lack.
   */
  boolean isAlike(CollectionSpec spec) {
    CollectionSchema before = earlier.schema();
    return hasPropertiesOf(spec)
        && DataTypeUtils.equalsIgnoreNullability(
            SparkTypes.table(spec.schema()), SparkTypes.table(before))
        && before
            .layout()
            .comments()
            .entrySet()
            .containsAll(spec.schema().layout().comments().entrySet());
  }

  /** Whether the earlier collection is the new one. */
  boolean isSame(CollectionSpec spec) {
    return spec.equals(earlier) && hasPropertiesOf(spec);
  }

  /** A column that Spark has read as a stand-in, such as BIGINT for TIME, keeps its real type. */
  private TableColumn withStoredType(TableColumn column) {
    if (!(column instanceof Attribute given)) {
      return column;
    }
    for (TableColumn before : earlier.schema().columns()) {
      if (before instanceof Attribute stored
          && stored.name().equalsIgnoreCase(given.name())
          && StoredTypes.hasStandIn(stored.type())
          && SparkTypes.attribute(stored.type()).sameType(SparkTypes.attribute(given.type()))) {
        return new Attribute(given.name(), stored.type(), given.nullable());
      }
    }
    return column;
  }

  private boolean hasPropertiesOf(CollectionSpec spec) {
    Map<String, String> present = TableProperties.of(earlier);
    Map<String, String> wanted = TableProperties.of(spec);
    present.forEach((key, value) ->
        wanted.computeIfPresent(
            key, (same, other) -> VectorProperties.standsFor(key, value, other) ? value : other));
    return wanted.equals(present);
  }

  private Map<String, String> settings() {
    Map<String, String> kept = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    kept.putAll(TableProperties.of(earlier));
    for (VectorField field : earlier.schema().vectorFields()) {
      VectorProperties.implied(field).forEach(kept::remove);
    }
    kept.entrySet().removeIf(property -> !fitsAColumn(property.getKey(), property.getValue()));
    kept.put(TableProperties.SHARDS, Integer.toString(earlier.shards()));
    if (Partitioning.take(new Settings(declared.properties())).isEmpty()) {
      earlier
          .schema()
          .partitionKey()
          .filter(column -> ColumnNames.find(declared.columns(), column).isPresent())
          .ifPresent(column -> kept.put(Partitioning.PROPERTY, column));
    }
    declared.properties().keySet().forEach(kept::remove);
    kept.putAll(declared.properties());
    return kept;
  }

  private boolean fitsAColumn(String key, String value) {
    return columnOf(key).filter(column -> fits(key, value, column.dataType())).isPresent();
  }

  private static boolean fits(String key, String value, DataType type) {
    if (TableProperties.isSparse(key)) {
      return SparseVectors.fits(type);
    }
    return VectorProperties.columnOf(key).isPresent()
        ? StoredTypes.vectorElements(type).isPresent()
        : StoredTypes.attribute(type)
            .flatMap(plain -> TableDefinition.named(plain, value))
            .isPresent();
  }

  private Optional<StructField> columnOf(String key) {
    StructType columns = CharVarcharUtils.getRawSchema(declared.columns());
    return TableProperties.columnOf(key).flatMap(name -> ColumnNames.find(columns, name));
  }

  /** Foreign properties, and those that wait for a column. */
  private CollectionSchema withProperties(CollectionSchema schema) {
    Map<String, String> all = new HashMap<>(earlier.schema().layout().properties());
    all.keySet()
        .removeIf(key -> key.startsWith(MllibVectors.PROPERTY) || columnOf(key).isPresent());
    all.putAll(schema.layout().properties());
    return schema.withLayout(schema.layout().withProperties(all));
  }

  /** Also those that the rows lack; see {@code OmittedSparseColumns}. */
  private CollectionSchema withSparseFields(CollectionSchema schema) {
    List<SparseField> fields = new ArrayList<>(schema.sparseFields());
    List<String> order = new ArrayList<>(schema.layout().order());
    for (SparseField field : earlier.schema().sparseFields()) {
      Optional<StructField> given = ColumnNames.find(declared.columns(), field.name());
      if (given.isPresent()) {
        if (schema.findSparseField(given.get().name()).isEmpty()) {
          throw loss("sparse vector field", field.name(), "that column as " + SparseVectors.NAMES);
        }
        continue;
      }
      fields.add(field);
      int place = earlier.schema().layout().order().indexOf(field.name());
      order.add(Math.min(place, order.size()), field.name());
    }
    return new CollectionSchema(
        schema.idType(),
        schema.vectorFields(),
        fields,
        schema.attributes(),
        schema.versionField(),
        schema.layout().withOrder(order));
  }

  private CollectionSchema withVersionField(CollectionSchema schema) {
    String version = earlier.schema().versionField().orElse(null);
    if (version == null) {
      return schema;
    }
    return ColumnNames.find(declared.columns(), version)
        .flatMap(column -> schema.findAttribute(column.name()))
        .filter(attribute -> CollectionSchema.VERSION_TYPES.contains(attribute.type()))
        .map(attribute -> schema.withVersionField(attribute.name()))
        .orElseThrow(
            () -> loss("version field", version, "that column as INT, BIGINT or TIMESTAMP"));
  }

  private VicinalException loss(String kind, String field, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("table '%s' would lose its %s '%s'; expected rows with %s, or"
                + " CREATE OR REPLACE TABLE … AS SELECT to do without the field")
            .formatted(earlier.name(), kind, field, expected));
  }
}
