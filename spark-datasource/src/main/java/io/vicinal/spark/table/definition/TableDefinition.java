package io.vicinal.spark.table.definition;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ListType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TableLayout;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.MllibVectors;
import io.vicinal.spark.columns.SparseVectors;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.interop.Conversions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/** The collection that Spark's columns and {@link TableProperties} declare. */
public final class TableDefinition {
  private final StructType columns;
  private final Settings settings;
  private final Dimensions dimensions;

  /** The columns that are declared as sparse fields. */
  private final Set<String> sparse = new HashSet<>();

  /** Of the columns that were read. */
  private final Map<String, String> comments = new HashMap<>();

  /** What else Spark needs to show these as they were declared. */
  private final Map<String, String> properties = new HashMap<>();

  TableDefinition(StructType columns, Settings settings, Dimensions dimensions) {
    this.columns = CharVarcharUtils.getRawSchema(columns);
    this.settings = settings;
    this.dimensions = dimensions;
    for (String column : columns.fieldNames()) {
      if (settings.isTrue(TableProperties.sparse(column))) {
        sparse.add(column);
      }
    }
  }

  /**
   * The collection of a table, with the defaults that every other interface has.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} naming all columns and properties
   *     that do not fit
   */
  public static CollectionSpec toSpec(
      String name, StructType columns, Map<String, String> properties, Dimensions dimensions) {
    return new TableDefinition(columns, new Settings(properties), dimensions)
        .read(name, column -> column);
  }

  /** As {@link #toSpec}, with a last change to each column. */
  CollectionSpec read(String name, UnaryOperator<TableColumn> change) {
    Optional<String> declaredKey = TableProperties.takeKey(settings);
    Optional<List<String>> key =
        settings.attempt(() -> PrimaryKey.resolve(declaredKey, List.of(columns.fieldNames())));
    Set<String> named = namedVectors();
    List<TableColumn> read = readColumns(named.isEmpty() ? onlyVector() : named);
    Integer shards = settings.integer(TableProperties.SHARDS);
    Optional<String> partitionKey =
        Partitioning.take(settings)
            .map(given -> ColumnNames.find(columns, given).map(StructField::name).orElse(given));
    Map<String, String> foreign = TableProperties.takeForeign(settings, columns);
    settings.check();
    CollectionSchema schema =
        CollectionSchema.ofTable(read.stream().map(change).toList(), key.orElseThrow());
    schema = schema.withLayout(describe(schema.layout().withProperties(foreign)));
    schema = partitionKey.map(schema::withPartitionKey).orElse(schema);
    return new CollectionSpec(name, schema, shards == null ? 1 : shards);
  }

  /** The columns that a property {@code vector.COLUMN.SETTING} is of. */
  Set<String> namedVectors() {
    return settings.unread().keySet().stream()
        .flatMap(key -> VectorProperties.columnOf(key).stream())
        .flatMap(name -> ColumnNames.find(columns, name).stream())
        .map(StructField::name)
        .collect(Collectors.toSet());
  }

  private Set<String> onlyVector() {
    List<String> possible =
        Arrays.stream(columns.fields())
            .filter(column -> StoredTypes.vectorElements(column.dataType()).isPresent())
            .map(StructField::name)
            .filter(column -> !sparse.contains(column))
            .toList();
    if (possible.size() == 1) {
      return Set.copyOf(possible);
    }
    settings.fault(
        possible.isEmpty()
            ? "a table without a vector field; expected a column of type ARRAY<FLOAT> or"
                + " ARRAY<DOUBLE>, or of MLlib's vectors, among "
                + columns.toDDL()
            : ("any of the columns %s could be a vector field; name those"
                    + " that are, as by the property '%s'")
                .formatted(
                    possible,
                    new VectorProperties(possible.get(0)).key(VectorProperties.DIMENSION)));
    return Set.of();
  }

  /** Those of the columns that fit; a fault is noted for each of the others. */
  List<TableColumn> readColumns(Set<String> vectors) {
    List<TableColumn> read = new ArrayList<>();
    for (StructField column : columns.fields()) {
      Conversions.toJava(column.getComment()).ifPresent(text -> comments.put(column.name(), text));
      if (sparse.contains(column.name())) {
        sparse(column, vectors).ifPresent(read::add);
        properties.put(TableProperties.SPARSE_VECTORS, TableProperties.SHOWN);
        continue;
      }
      (vectors.contains(column.name()) ? vector(column) : attribute(column)).ifPresent(read::add);
      if (MllibVectors.isVector(column.dataType())) {
        properties.put(
            MllibVectors.PROPERTY + column.name(), column.dataType().getClass().getName());
      }
    }
    return read;
  }

  /** A layout that also has what the columns that were read say of themselves. */
  TableLayout describe(TableLayout layout) {
    Map<String, String> allComments = new HashMap<>(layout.comments());
    allComments.putAll(comments);
    Map<String, String> allProperties = new HashMap<>(layout.properties());
    allProperties.putAll(properties);
    return layout.withComments(allComments).withProperties(allProperties);
  }

  private Optional<? extends TableColumn> vector(StructField column) {
    VectorProperties own = new VectorProperties(column.name());
    Optional<ElementType> elements = StoredTypes.vectorElements(column.dataType());
    if (elements.isEmpty()) {
      settings.fault(
          "vector column '%s' has type %s; expected ARRAY<FLOAT>, ARRAY<DOUBLE> or MLlib's vectors"
              .formatted(column.name(), column.dataType().sql()));
      VectorProperties.SETTINGS.forEach(setting -> settings.take(own.key(setting)));
      return Optional.empty();
    }
    return own.read(settings, elements.get(), () -> dimensions.of(column.name()));
  }

  private Optional<SparseField> sparse(StructField column, Set<String> vectors) {
    if (vectors.contains(column.name())) {
      settings.fault(
          "sparse column '%s' has properties of a dense vector; expected only '%s'"
              .formatted(column.name(), TableProperties.sparse(column.name())));
    } else if (!SparseVectors.fits(column.dataType())) {
      settings.fault(
          "sparse column '%s' has type %s; expected %s"
              .formatted(column.name(), column.dataType().sql(), SparseVectors.NAMES));
    }
    return settings.attempt(() -> new SparseField(column.name()));
  }

  private Optional<? extends TableColumn> attribute(StructField column) {
    Optional<String> named = settings.take(TableProperties.type(column.name()));
    Optional<AttributeType> type =
        settings.attempt(() -> named.isPresent() ? named(column, named.get()) : stored(column));
    return type.flatMap(
        found -> settings.attempt(() -> new Attribute(column.name(), found, column.nullable())));
  }

  static AttributeType stored(StructField column) {
    return StoredTypes.attribute(column.dataType())
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT,
                "column '%s' has type %s; expected %s"
                    .formatted(column.name(), column.dataType().sql(), StoredTypes.SUPPORTED)));
  }

  /** What {@code attribute.COLUMN.type} makes of a type, if it fits that. */
  static Optional<AttributeType> named(AttributeType plain, String named) {
    if (named.equalsIgnoreCase(TableProperties.UUID) && plain == ScalarType.STRING) {
      return Optional.of(LogicalType.UUID);
    }
    if (named.equalsIgnoreCase(TableProperties.JSON)) {
      if (plain == ScalarType.STRING) {
        return Optional.of(ScalarType.JSON);
      }
      if (plain instanceof ListType list && list.element() == ScalarType.STRING) {
        return Optional.of(new ListType(ScalarType.JSON, list.nullableElements()));
      }
    }
    return Optional.empty();
  }

  private static AttributeType named(StructField column, String named) {
    return named(stored(column), named).orElseThrow(() -> misfit(column, named));
  }

  private static VicinalException misfit(StructField column, String named) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("property '%s' is '%s' for a column of type %s; expected 'json' for a STRING or"
                + " ARRAY<STRING> column, 'uuid' for a STRING column, or no such property")
            .formatted(TableProperties.type(column.name()), named, column.dataType().sql()));
  }
}
