package io.vicinal.spark.table.definition;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TableSettings;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.connection.CollectionHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableChange.ColumnPosition;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What ALTER TABLE, or a write that merges schemas, makes of a collection's schema. Nothing is sent
 * before all changes are known to fit.
 *
 * <p>SQL cannot give a column properties as it adds it. So those of a vector column are set first:
 * the table keeps them as pending until a column of their name comes.
 */
public final class Alteration {
  private static final Logger logger = LoggerFactory.getLogger(Alteration.class);

  private static final String REPLACE =
      "CREATE OR REPLACE TABLE … AS SELECT, which keeps only the primary key: repeat 'shards',"
          + " 'vector.…' and 'attribute.…' as SHOW TBLPROPERTIES lists them";

  private final CollectionSpec spec;
  private SchemaPlan plan;

  /** The new attributes that could have been vector fields. */
  private final List<String> addedArrays = new ArrayList<>();

  public Alteration(CollectionSpec spec) {
    this.spec = spec;
    this.plan = SchemaPlan.of(spec.schema());
  }

  /** The alteration that was made, and the collection after it. */
  public record Sent(Alteration alteration, CollectionHandle collection) {}

  private CollectionSchema schema() {
    return plan.result();
  }

  private void edit(SchemaChange change) {
    plan = plan.then(change);
  }

  private void continueAs(CollectionSchema next) {
    plan = plan.continuedAs(next);
  }

  /**
   * Makes the changes of a statement, all or none.
   *
   * @throws UnsupportedOperationException for a kind of change that no collection takes
   */
  public static void run(CollectionHandle collection, List<TableChange> changes) {
    of(collection.spec(), changes).send(collection, present -> of(present, changes));
  }

  /** As {@link #run}, but nothing is sent. */
  public static Alteration of(CollectionSpec spec, List<TableChange> changes) {
    Alteration alteration = new Alteration(spec);
    Map<String, String> set = new HashMap<>();
    for (TableChange change : changes) {
      if (change instanceof TableChange.SetProperty property) {
        set.put(property.property(), property.value());
      } else {
        alteration.apply(change);
      }
    }
    alteration.set(set);
    alteration.checkPending();
    alteration.checkAddedArrays();
    return alteration;
  }

  /** Refuses the properties of a replacement that keeps its table, unless the table has them. */
  static void requireUnchanged(CollectionSpec spec, Map<String, String> declared) {
    Alteration alteration = new Alteration(spec);
    alteration.set(TableProperties.afterSplits(declared, spec));
    if (!alteration.result().equals(spec)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("the properties %s in a write that keeps table '%s' as it is, by overwriteSchema,"
                  + " mergeSchema or replaceWhere; expected ALTER TABLE … SET TBLPROPERTIES")
              .formatted(new TreeSet<>(declared.keySet()), spec.name()));
    }
  }

  /** The collection with the changes so far. */
  public CollectionSpec result() {
    return new CollectionSpec(spec.name(), schema(), spec.shards());
  }

  public CollectionSchema before() {
    return spec.schema();
  }

  public boolean changesNothing() {
    return plan.changesNothing();
  }

  /**
   * Alters the collection.
   *
   * @param again the same changes for another schema, if somebody else has altered it meanwhile
   */
  public Sent send(CollectionHandle collection, Function<CollectionSpec, Alteration> again) {
    AtomicReference<Alteration> last = new AtomicReference<>(this);
    CollectionHandle altered =
        plan.send(
            collection,
            present -> {
              last.set(
                  present.isIdenticalTo(before()) ? this : again.apply(spec.withSchema(present)));
              return Objects.requireNonNull(last.get()).plan;
            });
    Alteration sent = Objects.requireNonNull(last.get());
    sent.warnOfArrays();
    return new Sent(sent, altered);
  }

  private void warnOfArrays() {
    for (String column : addedArrays) {
      logger.warn(
          "column '{}' is added as an attribute, without an index; a vector column needs the"
              + " property 'vector.COLUMN.dimension' before it is added",
          Printable.of(column));
    }
  }

  /**
   * Adds those columns of a write that the table lacks.
   *
   * @param declared the write's options that are properties: of these columns, or as the table has
   *     them
   */
  public void merge(StructType columns, Map<String, String> declared, Dimensions dimensions) {
    StructType table = SparkTypes.table(schema());
    List<StructField> added =
        Arrays.stream(columns.fields())
            .filter(column -> ColumnNames.find(table, column.name()).isEmpty())
            .toList();
    Settings settings = new Settings(TableProperties.afterSplits(declared, spec));
    takeUnchanged(settings);
    add(DataTypes.createStructType(added).asNullable(), settings, dimensions);
    TableProperties.takeForeign(settings, columns);
    settings.check();
    checkAddedArrays();
  }

  private void apply(TableChange change) {
    if (change instanceof TableChange.RemoveProperty property) {
      unset(property.property());
    } else if (change instanceof TableChange.AddColumn column) {
      add(column);
    } else if (change instanceof TableChange.DeleteColumn column) {
      if (!Boolean.TRUE.equals(column.ifExists())
          || ColumnPath.find(schema(), List.of(column.fieldNames())).isPresent()) {
        edit(new SchemaChange.Drop(path(column).field()));
      }
    } else if (change instanceof TableChange.RenameColumn column) {
      edit(new SchemaChange.Rename(path(column).field(), column.newName()));
    } else if (change instanceof TableChange.UpdateColumnType column) {
      edit(path(column).widenedTo(column.newDataType()));
    } else if (change instanceof TableChange.UpdateColumnNullability column) {
      setNullable(column);
    } else if (change instanceof TableChange.UpdateColumnComment column) {
      edit(
          new SchemaChange.SetComment(
              path(column).field(), Optional.ofNullable(column.newComment())));
    } else if (change instanceof TableChange.UpdateColumnPosition column) {
      move(path(column).field(), column.position());
    } else {
      throw unsupported(change);
    }
  }

  private ColumnPath path(TableChange.ColumnChange change) {
    return ColumnPath.of(schema(), List.of(change.fieldNames()));
  }

  private void setNullable(TableChange.UpdateColumnNullability change) {
    ColumnPath path = path(change);
    if (!change.nullable()) {
      throw path.refusal("SET NOT NULL would have to check every record; use " + REPLACE);
    }
    edit(path.madeNullable());
  }

  private void add(TableChange.AddColumn change) {
    List<String> parts = List.of(change.fieldNames());
    String name = parts.get(parts.size() - 1);
    List<String> parent =
        parts.size() == 1
            ? List.of()
            : ColumnPath.of(schema(), parts.subList(0, parts.size() - 1)).names();
    StructField column = DataTypes.createStructField(name, change.dataType(), change.isNullable());
    if (parent.isEmpty()) {
      Settings settings = new Settings(Map.of());
      add(DataTypes.createStructType(List.of(column)), settings, Dimensions.NONE);
      settings.check();
    } else {
      edit(
          new SchemaChange.Add(
              parent, new Attribute(name, TableDefinition.stored(column), column.nullable())));
    }
    List<String> path = ColumnNames.child(parent, name);
    if (change.comment() != null) {
      edit(new SchemaChange.SetComment(path, Optional.of(change.comment())));
    }
    if (change.position() != null) {
      move(path, change.position());
    }
  }

  private void add(StructType columns, Settings settings, Dimensions dimensions) {
    Map<String, String> properties = new HashMap<>(schema().layout().properties());
    for (String key : schema().layout().properties().keySet()) {
      if (TableProperties.columnOf(key)
          .flatMap(name -> ColumnNames.find(columns, name))
          .isPresent()) {
        String pending = properties.remove(key);
        settings.unread().put(key, settings.take(key).orElse(pending));
      }
    }
    TableDefinition definition = new TableDefinition(columns, settings, dimensions);
    List<TableColumn> added = new ArrayList<>();
    for (TableColumn column : definition.readColumns(definition.namedVectors())) {
      StructField declared = columns.apply(column.name());
      if (column instanceof VectorField field) {
        added.add(declared.nullable() ? field.asNullable() : field);
      } else {
        added.add(column);
        if (column instanceof Attribute
            && StoredTypes.vectorElements(declared.dataType()).isPresent()) {
          addedArrays.add(column.name());
        }
      }
    }
    settings.check();
    for (TableColumn column : added) {
      if (column instanceof SparseField) {
        // A whole schema cannot add one.
        edit(new SchemaChange.Add(column));
      } else {
        continueAs(schema().withColumns(List.of(column)));
      }
    }
    continueAs(
        schema().withLayout(definition.describe(schema().layout().withProperties(properties))));
  }

  /** An attribute never becomes a vector field, so a misspelt property must not make one. */
  private void checkAddedArrays() {
    List<String> pending =
        schema().layout().properties().keySet().stream()
            .filter(
                key -> VectorProperties.columnOf(key).isPresent() || TableProperties.isSparse(key))
            .sorted()
            .toList();
    if (!addedArrays.isEmpty() && !pending.isEmpty()) {
      String column = addedArrays.get(0);
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("column '%s' would be an attribute without an index, while the properties %s wait for"
                  + " another column; add that one first or UNSET them, and set '%s' if this one"
                  + " holds vectors")
              .formatted(
                  column, pending, new VectorProperties(column).key(VectorProperties.DIMENSION)));
    }
  }

  private void move(List<String> path, ColumnPosition position) {
    edit(
        new SchemaChange.Move(
            path,
            position instanceof TableChange.After after
                ? Optional.of(after.column())
                : Optional.empty()));
  }

  private void set(Map<String, String> given) {
    Settings settings = new Settings(given);
    changeVectorFields(field -> VectorProperties.withChangeable(field, settings));
    takeUnchanged(settings);
    Map<String, String> properties = new HashMap<>(schema().layout().properties());
    for (String key : List.copyOf(settings.unread().keySet())) {
      if (TableProperties.columnOf(key).isPresent()) {
        properties.put(key, settings.unread().remove(key));
      }
    }
    properties.putAll(TableProperties.takeForeign(settings, SparkTypes.table(schema())));
    settings.check();
    continueAs(schema().withLayout(schema().layout().withProperties(properties)));
  }

  private void changeVectorFields(UnaryOperator<VectorField> change) {
    continueAs(
        new CollectionSchema(
            schema().idType(),
            schema().vectorFields().stream().map(change).toList(),
            schema().sparseFields(),
            schema().attributes(),
            schema().versionField(),
            schema().layout()));
  }

  private void unset(String key) {
    if (schema().vectorFields().stream()
        .anyMatch(field -> VectorProperties.withoutChangeable(field, key).isPresent())) {
      changeVectorFields(field -> VectorProperties.withoutChangeable(field, key).orElse(field));
      return;
    }
    Map<String, String> properties = new HashMap<>(schema().layout().properties());
    if (properties.remove(key) == null && TableProperties.isDefining(key)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, fixed("UNSET of property '" + key + "'"));
    }
    continueAs(schema().withLayout(schema().layout().withProperties(properties)));
  }

  /** Whether a property is of what the table has already, and says something else. */
  boolean contradicts(String key, String value) {
    Settings settings = new Settings(Map.of(key, value));
    takeUnchanged(settings);
    return settings.hasFaults()
        || (TableSettings.isSetting(key) && !value.equals(schema().layout().properties().get(key)));
  }

  /** Takes the properties of what the table has already, which may only repeat what they are. */
  private void takeUnchanged(Settings settings) {
    List<String> names = schema().layout().order();
    TableProperties.takeKey(settings)
        .filter(key -> !PrimaryKey.resolve(Optional.of(key), names).equals(schema().key().names()))
        .ifPresent(key -> settings.fault(fixed("the primary key '" + key + "'")));
    Partitioning.take(settings)
        .filter(key -> schema().partitionKey().filter(key::equalsIgnoreCase).isEmpty())
        .ifPresent(key -> settings.fault(fixed("the partition key '" + key + "'")));
    Map<String, String> present = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (VectorField field : schema().vectorFields()) {
      VectorProperties own = new VectorProperties(field.name());
      present.put(own.key(VectorProperties.NULLABLE), "false");
      present.put(own.key(VectorProperties.PRECISION), "float32");
    }
    names.forEach(column -> present.put(TableProperties.sparse(column), "false"));
    present.putAll(TableProperties.defining(result()));
    for (String key : List.copyOf(settings.unread().keySet())) {
      Optional<String> column =
          TableProperties.columnOf(key)
              .filter(name -> names.stream().anyMatch(name::equalsIgnoreCase));
      if (present.containsKey(key) || column.isPresent()) {
        String value = settings.unread().remove(key);
        if (!isSame(key, String.valueOf(value), present.getOrDefault(key, ""))) {
          settings.fault(fixed("property '%s' = '%s'".formatted(key, value)));
        }
      }
    }
  }

  private static boolean isSame(String key, String given, String present) {
    String text = Metric.named(given.strip()).map(TableProperties::name).orElse(given.strip());
    return present.equalsIgnoreCase(text)
        || present.equals(text + ".0")
        || VectorProperties.standsFor(key, present, text);
  }

  /** Pending properties are whole, or else a misspelt name of a column would pass for a new one. */
  private void checkPending() {
    Settings settings = new Settings(schema().layout().properties());
    schema().layout().properties().keySet().stream()
        .flatMap(key -> VectorProperties.columnOf(key).stream())
        .collect(Collectors.toCollection(() -> new TreeSet<>(String.CASE_INSENSITIVE_ORDER)))
        .forEach(column -> {
          VectorProperties pending = new VectorProperties(column);
          String dimension = pending.key(VectorProperties.DIMENSION);
          if (settings.unread().keySet().stream().noneMatch(dimension::equalsIgnoreCase)) {
            settings.fault(
                ("the properties 'vector.%s.…' fit no column of %s; for a column"
                        + " that is yet to be added, expected '%s' too")
                    .formatted(column, schema().layout().order(), dimension));
          } else {
            pending.read(settings, ElementType.FLOAT32, OptionalInt::empty);
          }
        });
    settings.check();
  }

  private static String fixed(String what) {
    return what
        + " would change the key, the shards or a column, which stay as they were created; set the"
        + " properties of a new column before it is added, or use "
        + REPLACE;
  }

  private UnsupportedOperationException unsupported(TableChange change) {
    String what =
        change
            .getClass()
            .getSimpleName()
            .replaceAll("(?<=.)(?=[A-Z])", " ")
            .toUpperCase(Locale.ROOT);
    String column =
        change instanceof TableChange.ColumnChange named
            ? " " + String.join(".", named.fieldNames())
            : "";
    return new UnsupportedOperationException(
        Printable.of(
            ("ALTER TABLE %s %s%s; expected to add, drop, rename, widen, move or comment a column,"
                    + " or to set properties. For other changes use %s")
                .formatted(spec.name(), what, column, REPLACE)));
  }
}
