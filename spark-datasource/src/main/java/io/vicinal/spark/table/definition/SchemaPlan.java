package io.vicinal.spark.table.definition;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.Connections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Gathers changes of a schema, and makes them in one alteration. Immutable.
 *
 * @param edits of columns, in their order; those of properties follow from the result
 */
public record SchemaPlan(
    CollectionSchema before, List<SchemaChange> edits, CollectionSchema result) {
  /** A plan that changes nothing. */
  public static SchemaPlan of(CollectionSchema schema) {
    return new SchemaPlan(schema, List.of(), schema);
  }

  /**
   * This plan with one more change, which the properties that name its column follow.
   *
   * @throws VicinalException as {@link SchemaChange#applyAll} does
   */
  public SchemaPlan then(SchemaChange change) {
    CollectionSchema next = SchemaChange.applyAll(result, List.of(change));
    return with(List.of(change), ColumnProperties.following(change, next));
  }

  /**
   * This plan with a result that {@linkplain CollectionSchema#continues continues} its own, or adds
   * sparse fields.
   */
  public SchemaPlan continuedAs(CollectionSchema next) {
    List<SchemaChange> more = new ArrayList<>();
    List<String> order = new ArrayList<>(result.layout().order());
    for (TableColumn column :
        Stream.of(next.vectorFields(), next.sparseFields(), next.attributes())
            .<TableColumn>flatMap(List::stream)
            .toList()) {
      if (!order.contains(column.name())) {
        more.add(new SchemaChange.Add(column));
        order.add(column.name());
      }
    }
    more.addAll(moves(List.of(), order, next.layout().order()));
    differences(
        result.layout().comments(),
        next.layout().comments(),
        (column, comment) -> more.add(new SchemaChange.SetComment(List.of(column), comment)));
    return with(more, next);
  }

  /** The moves that put the columns of the table, or the fields of a struct, in an order. */
  public static List<SchemaChange> moves(
      List<String> parent, List<String> present, List<String> wanted) {
    List<SchemaChange> moves = new ArrayList<>();
    List<String> order = new ArrayList<>(present);
    for (int place = 0; place < wanted.size(); place++) {
      String name = wanted.get(place);
      if (order.indexOf(name) != place) {
        order.remove(name);
        order.add(place, name);
        Optional<String> after = place == 0 ? Optional.empty() : Optional.of(wanted.get(place - 1));
        moves.add(new SchemaChange.Move(ColumnNames.child(parent, name), after));
      }
    }
    return moves;
  }

  private SchemaPlan with(List<SchemaChange> more, CollectionSchema next) {
    return new SchemaPlan(before, Stream.concat(edits.stream(), more.stream()).toList(), next);
  }

  /** Whether it leaves all alone. A name that is dropped and added again is another column. */
  public boolean changesNothing() {
    return isAdditive() && result.isIdenticalTo(before);
  }

  /** Whether its result says all of it, so that a node of release 0.2.0 can make it too. */
  private boolean isAdditive() {
    return result.continues(before)
        && edits.stream()
            .noneMatch(
                edit -> edit instanceof SchemaChange.Drop || edit instanceof SchemaChange.Rename);
  }

  /**
   * Alters the collection, and returns it as it is afterwards.
   *
   * @param plan this one, or the same changes for the schema that the collection has by then
   */
  public CollectionHandle send(
      CollectionHandle collection, Function<CollectionSchema, SchemaPlan> plan) {
    if (changesNothing()) {
      return collection;
    }
    RemoteDatabase database = Connections.to(collection.connection());
    RemoteCollection altered =
        isAdditive()
            ? database.alterCollection(collection.name(), present -> plan.apply(present).result())
            : database.updateSchema(collection.name(), present -> plan.apply(present).changes());
    return CollectionHandle.of(collection.connection(), collection.name(), altered);
  }

  private List<SchemaChange> changes() {
    List<SchemaChange> changes = new ArrayList<>(edits);
    CollectionSchema edited = SchemaChange.applyAll(before, edits);
    if (!edited.vectorFields().equals(result.vectorFields())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot change columns and an index or search defaults at once; use two statements");
    }
    differences(
        edited.layout().properties(),
        result.layout().properties(),
        (key, value) -> changes.add(new SchemaChange.SetProperty(key, value)));
    return changes;
  }

  private static void differences(
      Map<String, String> present,
      Map<String, String> wanted,
      BiConsumer<String, Optional<String>> change) {
    Stream.concat(present.keySet().stream(), wanted.keySet().stream())
        .distinct()
        .filter(key -> !Objects.equals(present.get(key), wanted.get(key)))
        .forEach(key -> change.accept(key, Optional.ofNullable(wanted.get(key))));
  }
}
