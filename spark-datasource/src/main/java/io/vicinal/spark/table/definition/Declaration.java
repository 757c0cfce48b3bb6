package io.vicinal.spark.table.definition;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.StructType;

/**
 * What a statement that creates a table says of it.
 *
 * @param name of the collection
 * @param properties with the primary key, however it was declared, and without Spark's own
 * @param hasDefaultFormat whether it has the format that saveAsTable names where the user names
 *     none
 */
public record Declaration(
    String name, StructType columns, Map<String, String> properties, boolean hasDefaultFormat) {
  private static final Set<String> OF_SPARK =
      Set.of(
          TableCatalog.PROP_OWNER,
          TableCatalog.PROP_PROVIDER,
          "table_type",
          TableCatalog.PROP_IS_MANAGED_LOCATION);

  /**
   * Reads a statement.
   *
   * @throws UnsupportedOperationException for a clause that a collection has nothing for
   */
  public static Declaration of(String name, TableClauses declared) {
    Map<String, String> properties = new HashMap<>(declared.properties());
    if (properties.containsKey(TableCatalog.PROP_LOCATION)
        || properties.containsKey(TableCatalog.PROP_EXTERNAL)) {
      throw new UnsupportedOperationException(
          "table '%s' with a LOCATION or a path; the node keeps its files, expected neither"
              .formatted(Printable.of(name)));
    }
    // Each of OPTIONS (…) comes twice, with the prefix and without.
    properties
        .keySet()
        .removeIf(key -> OF_SPARK.contains(key) || key.startsWith(TableCatalog.OPTION_PREFIX));
    Partitioning.declare(name, declared.partitions(), properties);
    StructType columns = declared.schema();
    if (!declared.primaryKey().isEmpty()) {
      addKey(declared.primaryKey(), columns, properties);
    }
    String format = declared.properties().get(TableCatalog.PROP_PROVIDER);
    return new Declaration(
        name, columns, properties, SQLConf.get().defaultDataSourceName().equals(format));
  }

  private static void addKey(List<String> key, StructType columns, Map<String, String> properties) {
    String text = key.stream().map(ColumnNames::quoted).collect(Collectors.joining(","));
    List<String> names = List.of(columns.fieldNames());
    Optional<String> other = TableProperties.takeKey(new Settings(properties));
    if (other.isEmpty()) {
      properties.put(PrimaryKey.PROPERTY, text);
    } else if (!PrimaryKey.resolve(other, names)
        .equals(PrimaryKey.resolve(Optional.of(text), names))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "PRIMARY KEY (%s) with the property '%s' = '%s'; expected one key"
              .formatted(text, PrimaryKey.PROPERTY, other.get()));
    }
  }

  /** The same with more properties, which win. */
  Declaration with(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(properties);
    all.putAll(more);
    return new Declaration(name, columns, all, hasDefaultFormat);
  }

  /**
   * The same with the key of the table that it replaces, unless it declares one. Under another key,
   * rows that were distinct could replace each other.
   */
  Declaration withKeyOf(PrimaryKey earlier) {
    List<String> key = earlier.names();
    if (TableProperties.takeKey(new Settings(properties)).isPresent()
        || (key.size() == 1 && key.get(0).equalsIgnoreCase(CollectionSchema.ID))) {
      return this;
    }
    if (!key.stream().allMatch(column -> ColumnNames.find(columns, column).isPresent())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("table '%s' has the primary key %s, and is replaced by the columns %s; expected all"
                  + " columns of the key, or '%s' with those that identify a row")
              .formatted(name, key, List.of(columns.fieldNames()), PrimaryKey.PROPERTY));
    }
    return with(Map.of(PrimaryKey.PROPERTY, earlier.toProperty()));
  }

  /**
   * The same for a query's columns; see {@link NumberArrays}.
   *
   * @param inherited the names of the properties that it takes from an earlier table
   */
  Declaration ofQuery(Set<String> inherited) {
    Set<String> keys = new HashSet<>(inherited);
    keys.addAll(properties.keySet());
    return new Declaration(
        name, NumberArrays.asVectors(columns, keys), properties, hasDefaultFormat);
  }

  /** See {@link TableDefinition#toSpec}. */
  public CollectionSpec toSpec(Dimensions dimensions) {
    return TableDefinition.toSpec(name, columns, properties, dimensions);
  }

  /**
   * The same with the key and properties of another collection, but without following its source.
   */
  public CollectionSpec toSpecLike(CollectionSpec other, Dimensions dimensions) {
    CollectionSchema schema = other.schema();
    Map<String, String> kept = new HashMap<>(schema.layout().properties());
    kept.keySet().removeIf(TableProperties::isOfSync);
    return new Inheritance(
            other.withSchema(schema.withLayout(schema.layout().withProperties(kept))),
            withKeyOf(schema.key()).ofQuery(TableProperties.of(other).keySet()))
        .toSpec(dimensions);
  }
}
