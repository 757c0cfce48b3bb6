package io.vicinal.tools.load;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TableLayout;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ColumnNames;
import io.vicinal.arrow.Faults;
import io.vicinal.arrow.TableInference;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.RowReader;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

/** The collection that holds a table of files: that which they were exported from, or a new one. */
final class CollectionInference {
  /** Digits after the point, other than the one zero that a whole float is printed with. */
  private static final Pattern FRACTION = Pattern.compile("-?\\d*[.,](?!0$)\\d+");

  private final DataSet data;
  private final TableOptions options;
  private final List<VectorField> embedded;
  private final Optional<CollectionSchema> exported;
  private final Consumer<String> notes;
  private final Faults faults = new Faults();

  private CollectionInference(
      DataSet data, TableOptions options, List<VectorField> embedded, Consumer<String> notes) {
    this.embedded = embedded;
    this.data = data;
    this.notes = notes;
    this.options = options;
    this.exported = data.collection().map(CollectionSpec::schema);
  }

  /**
   * The collection of that name.
   *
   * @param notes is told why a column has a surprising type or role
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming the flags that would help
   */
  static CollectionSpec of(
      String name,
      DataSet data,
      TableOptions options,
      ImportEmbedding text,
      Consumer<String> notes) {
    if (data.columns().isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          data.path() + " is empty; expected rows with a key and a vector");
    }
    int shards =
        options
            .creation()
            .shards()
            .or(() -> data.collection().map(CollectionSpec::shards))
            .orElse(1);
    CollectionSchema table =
        new CollectionInference(data, options, text.newFields(), notes).schema();
    return new CollectionSpec(name, text.collectionOf(table, data), shards);
  }

  private CollectionSchema schema() {
    List<String> ignored = TableOptions.resolve("--ignore", options.ignored(), data);
    List<String> key = key();
    List<Field> fields =
        data.columns().stream()
            .filter(field -> !ignored.contains(field.getName()))
            .filter(field ->
                key.contains(field.getName()) || !ColumnNames.isLeftoverIndex(field.getName()))
            .toList();
    Map<String, TableColumn> columns = new LinkedHashMap<>();
    exported.ifPresent(schema -> schema.columns().forEach(each -> columns.put(each.name(), each)));
    columns.keySet().removeAll(ignored);
    Map<String, AttributeType> types = types();
    List<String> vectors =
        vectors(fields.stream().filter(each -> !types.containsKey(each.getName())).toList());
    for (Field field : fields) {
      String name = field.getName();
      try {
        if (types.containsKey(name)) {
          columns.put(name, new Attribute(name, types.get(name), field.isNullable()));
        } else if (vectors.contains(name) && !(columns.get(name) instanceof VectorField)) {
          columns.put(name, vectorField(field));
        } else if (key.contains(name) && !columns.containsKey(name)) {
          columns.put(name, keyColumn(field));
        } else if (!columns.containsKey(name)) {
          columns.put(name, explained(attribute(field)));
        }
      } catch (VicinalException e) {
        faults.add(name, e.code(), "column '" + name + "': " + e.getMessage());
      }
    }
    for (VectorField field : embedded) {
      if (ColumnNames.match(field.name(), List.copyOf(columns.keySet())).isPresent()) {
        faults.add(
            field.name(),
            ErrorCode.INVALID_ARGUMENT,
            "column '%s' is also to be computed; --ignore it, or name another field with --embed"
                .formatted(field.name()));
      }
      columns.put(field.name(), field);
    }
    faults.check("cannot make a collection of " + data.path() + ":");
    CollectionSchema table = table(columns.values().stream().map(this::configured).toList(), key);
    return partitionKey(ignored).map(table::withPartitionKey).orElse(table);
  }

  private Optional<String> partitionKey(List<String> ignored) {
    return options
        .creation()
        .partitionKey()
        .map(name -> TableOptions.resolve("--partition-key", name, data))
        .or(() ->
            exported
                .flatMap(CollectionSchema::partitionKey)
                .filter(name -> !ignored.contains(name)));
  }

  private Map<String, AttributeType> types() {
    Map<String, AttributeType> types = new HashMap<>();
    options
        .creation()
        .types()
        .forEach((name, type) -> types.put(TableOptions.resolve("--type", name, data), type));
    return types;
  }

  private List<String> key() {
    if (!options.key().isEmpty()) {
      return TableOptions.resolve("--key", options.key(), data);
    }
    if (exported.isPresent()) {
      return exported.get().key().names();
    }
    Optional<String> id = ColumnNames.match(CollectionSchema.ID, data.names());
    if (id.isEmpty()) {
      faults.add(
          "--key",
          ErrorCode.INVALID_ARGUMENT,
          "no column 'id' among %s; give the table's %s with --key COLUMN, once for each column"
              .formatted(data.names(), PrimaryKey.PROPERTY));
    }
    return id.stream().toList();
  }

  /** Those that are named; else the only column of float arrays; else that of other numbers. */
  private List<String> vectors(List<Field> fields) {
    if (!options.vectors().isEmpty() || exported.isPresent() || !embedded.isEmpty()) {
      return TableOptions.resolve("--vector", options.vectors(), data);
    }
    List<String> found = VectorColumns.find(data, fields, notes);
    if (found.size() != 1) {
      faults.add(
          "--vector",
          ErrorCode.INVALID_ARGUMENT,
          found.isEmpty()
              ? ("no column with lists of numbers among %s; expected vectors such as [0.1, 0.2],"
                      + " one for each row (pandas: orient='records'),"
                      + " or a text to --embed or --chunk")
                  .formatted(data.names())
              : "lists of numbers in %s; name those that are vectors, each with --vector COLUMN"
                  .formatted(found));
    }
    return found;
  }

  private Attribute explained(Attribute column) {
    String type = TypeText.format(column.type());
    data.typeReason(column.name())
        .ifPresent(reason ->
            notes.accept("column '%s' is %s, because %s".formatted(column.name(), type, reason)));
    return column;
  }

  private TableColumn vectorField(Field field) {
    VectorField inferred = TableInference.vectorField(field, this::dimension, Metric.COSINE);
    // Text declares no width.
    return data.kind().isText() ? inferred.with(ElementType.FLOAT32) : inferred;
  }

  private OptionalInt dimension(String column) {
    try (RowReader rows = data.read(List.of(column))) {
      for (var row = rows.next(); row != null; row = rows.next()) {
        Object value = row.get(column);
        try {
          DenseVector vector =
              value == null ? null : VectorValues.dense(value, data.encoding(column));
          if (vector != null) {
            return OptionalInt.of(vector.dimension());
          }
        } catch (VicinalException e) {
          throw new VicinalException(e.code(), rows.place() + ": " + e.getMessage(), e);
        }
      }
    }
    return OptionalInt.empty();
  }

  /** Ids in text that are no integers, such as 2101.00010, or 1 beside "a7", are strings. */
  private Attribute keyColumn(Field field) {
    Attribute inferred = attribute(field);
    String name = field.getName();
    boolean floats = field.getType() instanceof ArrowType.FloatingPoint;
    boolean decimals = field.getType() instanceof ArrowType.Decimal && data.kind().isText();
    if ((inferred.type() == ScalarType.JSON && data.kind().isText())
        || ((floats || decimals) && spellsFraction(name))) {
      return new Attribute(name, ScalarType.STRING);
    }
    // pandas makes floats of integers on many occasions; a fraction is refused by its row.
    return floats ? new Attribute(name, ScalarType.INT64) : inferred;
  }

  private boolean spellsFraction(String column) {
    try (RowReader rows = data.read(List.of(column))) {
      for (var row = rows.next(); row != null; row = rows.next()) {
        Object value = row.get(column);
        if ((value instanceof String || value instanceof BigDecimal)
            && FRACTION.matcher(String.valueOf(value).strip()).matches()) {
          return true;
        }
      }
    }
    return false;
  }

  private static Attribute attribute(Field field) {
    try {
      return new Attribute(field.getName(), TableInference.type(field), field.isNullable());
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), e.getMessage() + ", or leave it out with --ignore", e);
    }
  }

  private TableColumn configured(TableColumn column) {
    if (!(column instanceof VectorField field)) {
      return column;
    }
    return new VectorField(
        field.name(),
        field.dimension(),
        options.creation().metric().orElse(field.metric()),
        field.hnsw(),
        field.quantization(),
        field.storage(),
        field.recallTarget(),
        field.elementType(),
        field.nullable() || options.creation().nullableVectors(),
        field.index(),
        field.precision());
  }

  private CollectionSchema table(List<TableColumn> columns, List<String> key) {
    CollectionSchema table;
    try {
      table = CollectionSchema.ofTable(columns, key);
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(), e.getMessage() + " (--key names the key, --type gives a column's type)", e);
    }
    if (exported.isEmpty()) {
      return table;
    }
    TableLayout layout = exported.get().layout();
    Map<String, String> comments = new LinkedHashMap<>(layout.comments());
    comments.keySet().retainAll(table.layout().order());
    table =
        table.withLayout(table.layout().withComments(comments).withProperties(layout.properties()));
    return exported.get().versionField().map(table::withVersionField).orElse(table);
  }
}
