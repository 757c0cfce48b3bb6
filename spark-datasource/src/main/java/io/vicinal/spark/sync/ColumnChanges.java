package io.vicinal.spark.sync;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.Widening;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.SparseVectors;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.table.definition.SchemaPlan;
import io.vicinal.spark.table.definition.SyncedFields;
import io.vicinal.spark.table.definition.WantedTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Finds the drops, renames, widenings and new fields that give a collection the columns of its
 * source. New columns of the table are left to {@link WantedTable}. What no alteration can do is
 * left out of the plan, and is a reason to reload.
 */
final class ColumnChanges {
  private static final String SPARE_NAME = "__vicinal_renamed_";
  private static final Set<AttributeType> INTEGERS =
      Set.of(LogicalType.INT8, LogicalType.INT16, ScalarType.INT32, ScalarType.INT64);

  private final SourceRows source;
  private final Map<List<String>, String> sourceIds;
  private final List<String> obstacles = new ArrayList<>();

  /** The ids of the source's fields that the collection had before. */
  private final Set<String> held = new HashSet<>();

  private SyncedColumns synced = new SyncedColumns(new SyncedFields(Map.of()), true, true);
  private SchemaPlan plan;

  /** Whether all values are about to be replaced, in one commit. */
  private boolean reloads;

  private ColumnChanges(CollectionSchema schema, SourceRows source) {
    this.source = source;
    this.sourceIds = new HashMap<>(source.table().fieldIds());
    this.sourceIds.keySet().removeIf(path -> !source.names().contains(path.get(0)));
    this.plan = SchemaPlan.of(schema);
  }

  /** None for a collection that follows another table: it stays whole until that is loaded. */
  static ColumnChanges of(SyncTarget target, SourceRows source) {
    ColumnChanges changes = new ColumnChanges(target.schema(), source);
    SyncedColumns.of(target, source.table()).ifPresent(changes::follow);
    return changes;
  }

  /** The plan before a reload. A column that was added again keeps its values until the commit. */
  static SchemaPlan forReload(SyncTarget target, SourceRows source) {
    ColumnChanges changes = new ColumnChanges(target.schema(), source);
    changes.reloads = true;
    SyncedColumns.of(target, source.table()).ifPresent(changes::follow);
    return changes.plan;
  }

  SchemaPlan plan() {
    return plan;
  }

  /** Why the plan and the source's changes since a version do not give the source's rows. */
  Optional<String> obstacle(long since) {
    return obstacles.stream()
        .findFirst()
        .or(() ->
            sourceIds.entrySet().stream()
                .filter(field -> !held.contains(field.getValue()))
                .filter(field -> !startsAsNull(field.getKey(), field.getValue(), since))
                .map(field -> String.join(".", field.getKey()))
                .sorted()
                .findFirst()
                .map(name -> "the new column '" + name + "' may have values in unchanged rows"));
  }

  private boolean startsAsNull(List<String> path, String id, long since) {
    // A column that was left out may have taken a name of the list.
    boolean isListed = path.size() == 1 && !source.mapping().columns().isEmpty();
    return !isListed
        && !synced.fields().paths().containsKey(id)
        && source.table().startsAsNull(path, since);
  }

  /** Whether the collection has the embeddings of the column that is embedded now. */
  boolean keepsEmbeddings(ColumnMapping earlier) {
    String text = source.mapping().textColumn(source.copied()).name();
    return plan.before().findVectorField(earlier.vector()).isPresent()
        && (synced.fields().paths().isEmpty()
            || text.equals(synced.sourceNames(source.table()).get(earlier.text())));
  }

  private void follow(SyncedColumns known) {
    synced = known;
    if (!known.keepsPartitioning()) {
      obstacles.add("the source's partitioning has changed");
    }
    if (!known.isComplete()) {
      obstacles.add("a column has changed, and the last sync has not kept the source's field ids");
    }
    CollectionSchema before = plan.before();
    Map<String, String> storedNames =
        match(List.of(), List.of(), before.layout().order(), source.copied());
    for (TableColumn column : before.columns()) {
      String name = storedNames.get(column.name());
      if (name != null) {
        retype(column, source.copied().apply(name));
      }
    }
  }

  /**
   * Drops and renames the columns of the table, or the fields of one struct.
   *
   * @param former the struct's path before the plan
   * @param parent its path in the source
   * @return the source's names of those that stay, by their former names
   */
  private Map<String, String> match(
      List<String> former, List<String> parent, List<String> stored, StructType wanted) {
    Map<String, String> byId = new HashMap<>();
    for (String name : wanted.fieldNames()) {
      byId.put(sourceIds.get(ColumnNames.child(parent, name)), name);
    }
    Map<String, String> kept = new LinkedHashMap<>();
    for (String name : stored) {
      Optional<String> id = synced.fields().idOf(ColumnNames.child(former, name));
      Optional<String> now =
          id.isPresent()
              ? id.map(byId::get)
              : ColumnNames.find(wanted, name).map(StructField::name);
      if (now.isPresent()) {
        kept.put(name, now.get());
        id.ifPresent(held::add);
      } else if (id.isPresent() || !parent.isEmpty() || isGone(name)) {
        drop(ColumnNames.child(parent, name), wanted);
      }
    }
    return attempt(renames(parent, kept)) ? kept : Map.of();
  }

  /** Whether a column without an id may be one that the source had. */
  private boolean isGone(String column) {
    return !synced.isComplete()
        && plan.before().findSparseField(column).isEmpty()
        && !List.of(source.stored().fieldNames()).contains(column);
  }

  private void drop(List<String> path, StructType siblings) {
    String name = path.get(path.size() - 1);
    boolean isAddedAgain =
        path.size() == 1
            && ColumnNames.find(siblings, name).isPresent()
            && !synced.sourceNames(source.table()).containsValue(name);
    if (isAddedAgain
        && (plan.result().findVectorField(name).isPresent()
            || plan.result().findSparseField(name).isPresent())) {
      // As a new column it would have no index.
      obstacles.add("the vector column '" + name + "' was dropped and added again");
    } else if (!(isAddedAgain && reloads && keepsType(name, siblings))) {
      attempt(List.of(new SchemaChange.Drop(path)));
    }
  }

  private boolean keepsType(String name, StructType columns) {
    return List.of(columns.fieldNames()).contains(name)
        && plan.result()
            .findAttribute(name)
            .filter(stored -> isSame(stored.type(), columns.apply(name).dataType()))
            .isPresent();
  }

  /** By way of spare names, since two fields may have swapped theirs. */
  private static List<SchemaChange> renames(List<String> parent, Map<String, String> names) {
    List<SchemaChange> away = new ArrayList<>();
    List<SchemaChange> back = new ArrayList<>();
    names.forEach((former, name) -> {
      if (!former.equals(name)) {
        String spare = SPARE_NAME + away.size();
        away.add(new SchemaChange.Rename(ColumnNames.child(parent, former), spare));
        back.add(new SchemaChange.Rename(ColumnNames.child(parent, spare), name));
      }
    });
    return Stream.concat(away.stream(), back.stream()).toList();
  }

  private void retype(TableColumn column, StructField wanted) {
    List<String> path = List.of(wanted.name());
    if (column instanceof Attribute attribute) {
      retype(List.of(column.name()), path, attribute.type(), wanted.dataType(), leaf -> leaf);
      return;
    }
    if (column instanceof SparseField && SparseVectors.fits(wanted.dataType())) {
      return;
    }
    Optional<ElementType> elements = StoredTypes.vectorElements(wanted.dataType());
    if (!(column instanceof VectorField field) || elements.isEmpty()) {
      noteRetyped(path, wanted.dataType());
    } else if (elements.get().compareTo(field.elementType()) > 0) {
      attempt(List.of(new SchemaChange.WidenVector(wanted.name(), elements.get())));
    }
  }

  /** Follows a type within a column or a field, whose own type {@code whole} makes of it. */
  private void retype(
      List<String> former,
      List<String> path,
      AttributeType stored,
      DataType wanted,
      UnaryOperator<AttributeType> whole) {
    if (stored instanceof AttributeType.Array array && wanted instanceof ArrayType next) {
      retype(
          former,
          path,
          array.element(),
          next.elementType(),
          element -> whole.apply(AttributeType.Array.of(element, array.nullableElements())));
    } else if (stored instanceof AttributeType.Map map
        && wanted instanceof MapType next
        && isSame(map.key(), next.keyType())) {
      retype(
          former,
          path,
          map.value(),
          next.valueType(),
          value -> whole.apply(new AttributeType.Map(map.key(), value, map.nullableValues())));
    } else if (stored instanceof AttributeType.Struct struct && wanted instanceof StructType next) {
      followStruct(former, path, struct, next);
    } else if (!isSame(stored, wanted)) {
      Optional<AttributeType> wider =
          StoredTypes.attribute(wanted).filter(type -> Widening.holds(type, stored));
      wider.ifPresent(type -> attempt(List.of(new SchemaChange.Widen(path, whole.apply(type)))));
      if (wider.filter(type -> isPromotion(stored, type)).isEmpty()) {
        noteRetyped(path, wanted);
      }
    }
  }

  private static boolean isSame(AttributeType stored, DataType wanted) {
    return SparkTypes.attribute(stored).sameType(wanted)
        || StoredTypes.attribute(wanted)
            .map(SparkTypes::attribute)
            .filter(SparkTypes.attribute(stored)::sameType)
            .isPresent();
  }

  /** Whether both formats read their older files in the wider type. */
  private static boolean isPromotion(AttributeType type, AttributeType wider) {
    return type instanceof AttributeType.Decimal decimal
        ? wider instanceof AttributeType.Decimal next && next.scale() == decimal.scale()
        : INTEGERS.contains(type) == INTEGERS.contains(wider);
  }

  private void followStruct(
      List<String> former, List<String> path, AttributeType.Struct stored, StructType wanted) {
    int known = obstacles.size();
    List<String> names = stored.fields().stream().map(AttributeType.Struct.Field::name).toList();
    Map<String, String> kept = match(former, path, names, wanted);
    if (obstacles.size() > known) {
      return;
    }
    List<String> order = new ArrayList<>(kept.values());
    List<SchemaChange> changes = new ArrayList<>();
    for (StructField field : wanted.fields()) {
      if (!order.contains(field.name())) {
        Optional<AttributeType> type = StoredTypes.attribute(field.dataType());
        if (type.isEmpty()) {
          noteRetyped(path, wanted);
          return;
        }
        changes.add(new SchemaChange.Add(path, new Attribute(field.name(), type.get())));
        order.add(field.name());
      }
    }
    changes.addAll(SchemaPlan.moves(path, order, List.of(wanted.fieldNames())));
    attempt(changes);
    kept.forEach((name, now) ->
        retype(
            ColumnNames.child(former, name),
            ColumnNames.child(path, now),
            stored.findField(name).orElseThrow().type(),
            wanted.apply(now).dataType(),
            leaf -> leaf));
  }

  private void noteRetyped(List<String> path, DataType type) {
    obstacles.add("column '" + String.join(".", path) + "' was redefined as " + type.sql());
  }

  /** Adds all of some changes to the plan, or notes why none. */
  private boolean attempt(List<SchemaChange> changes) {
    try {
      SchemaPlan next = plan;
      for (SchemaChange change : changes) {
        next = next.then(change);
      }
      plan = next;
      return true;
    } catch (VicinalException e) {
      obstacles.add("the source's columns have changed (" + e.getMessage() + ")");
      return false;
    }
  }
}
