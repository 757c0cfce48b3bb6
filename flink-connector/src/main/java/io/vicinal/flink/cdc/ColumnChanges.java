package io.vicinal.flink.cdc;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.api.Widening;
import io.vicinal.flink.columns.Misfits;
import io.vicinal.flink.columns.TypeChanges;
import io.vicinal.flink.connection.CollectionWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.cdc.common.event.AddColumnEvent;
import org.apache.flink.cdc.common.event.AlterColumnTypeEvent;
import org.apache.flink.cdc.common.event.DropColumnEvent;
import org.apache.flink.cdc.common.event.RenameColumnEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEvent;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.cdc.common.types.DataType;
import org.apache.flink.table.api.ValidationException;

/** Translates an event of a table into the changes that its collection still lacks. */
record ColumnChanges(CollectionSchema schema, Destination destination) {
  /**
   * The changes; none if the collection needs none.
   *
   * @throws ValidationException if the collection cannot follow
   */
  List<SchemaChange> of(SchemaChangeEvent event) {
    if (event instanceof AddColumnEvent add) {
      return add(
          add.getAddedColumns().stream()
              .map(AddColumnEvent.ColumnWithPosition::getAddColumn)
              .toList());
    }
    if (event instanceof AlterColumnTypeEvent alter) {
      return retype(alter.getTypeMapping());
    }
    if (event instanceof DropColumnEvent drop) {
      return drop(drop.getDroppedColumnNames());
    }
    return event instanceof RenameColumnEvent rename ? rename(rename.getNameMapping()) : List.of();
  }

  /** The schema with new attributes. */
  CollectionSchema extended(List<Attribute> attributes) {
    try {
      return schema.withAttributes(attributes);
    } catch (VicinalException e) {
      throw new ValidationException(
          "%s. Rename it by a transform, or set '%s'"
              .formatted(e.getMessage(), Destination.EXTRA_COLUMNS.key()),
          e);
    }
  }

  private List<SchemaChange> add(List<Column> columns) {
    List<Attribute> lacking = new Placement(schema, destination).lacking(columns);
    place(columns, extended(lacking));
    return lacking.stream().<SchemaChange>map(SchemaChange.Add::new).toList();
  }

  private List<SchemaChange> retype(Map<String, DataType> types) {
    List<Column> columns =
        types.entrySet().stream()
            .<Column>map(altered -> Column.physicalColumn(altered.getKey(), altered.getValue()))
            .toList();
    List<SchemaChange> changes = new ArrayList<>();
    for (Column column : columns) {
      schema
          .findAttribute(column.getName())
          .filter(attribute -> !PipelineTypes.fit(column.getType(), attribute.type()))
          .ifPresent(attribute -> changes.addAll(widen(attribute, column.getType())));
    }
    // The others are the key, which only the writers know, and those that go into JSON.
    place(
        columns.stream().filter(new Placement(schema, destination)::hasField).toList(),
        SchemaChange.applyAll(schema, changes));
    return changes;
  }

  /** To the type that a new attribute would get, or else to the exact one. Nothing is dropped. */
  private List<SchemaChange> widen(Attribute attribute, DataType type) {
    AttributeType usual = PipelineTypes.attribute(type, destination.types());
    if (!schema.key().columns().contains(attribute) && Widening.holds(usual, attribute.type())) {
      return List.of(new SchemaChange.Widen(attribute.name(), usual));
    }
    List<SchemaChange> changes = TypeChanges.between(attribute, PipelineTypes.attribute(type));
    return changes.stream().anyMatch(SchemaChange.Drop.class::isInstance) ? List.of() : changes;
  }

  private List<SchemaChange> drop(List<String> names) {
    names.forEach(this::requireNotExtra);
    return names.stream().filter(this::has).<SchemaChange>map(SchemaChange.Drop::new).toList();
  }

  /** The renames of one event happen at once, so each column first makes room for the others. */
  private List<SchemaChange> rename(Map<String, String> names) {
    List<SchemaChange> first = new ArrayList<>();
    List<SchemaChange> then = new ArrayList<>();
    names.forEach((from, to) -> {
      if (!has(from) && has(to)) {
        // Somebody has renamed it in the collection already.
        return;
      }
      requireRenamable(from, to, names.keySet());
      String interim = "renaming " + first.size();
      first.add(new SchemaChange.Rename(from, interim));
      then.add(new SchemaChange.Rename(interim, to));
    });
    first.addAll(then);
    return first;
  }

  private void requireRenamable(String from, String to, Set<String> leaving) {
    requireNotExtra(from);
    if (!has(from) || schema.key().names().contains(from)) {
      throw new ValidationException(
          ("Cannot rename '%s' to '%s': Flink CDC keeps a key's former name, and this is no column"
                  + " beside the key. %s")
              .formatted(from, to, CollectionWatch.RELOAD));
    }
    if (has(to) && !leaving.contains(to)) {
      throw new ValidationException(
          "Cannot rename '%s' to '%s': the collection has both; drop or rename its column '%s'"
              .formatted(from, to, to));
    }
  }

  private void requireNotExtra(String column) {
    Optional<String> extra = destination.extraColumns().map(Attribute::name);
    if (extra.isPresent() && (!has(column) || extra.get().equals(column))) {
      throw new ValidationException(
          ("Cannot drop or rename '%s': its values are within the JSON of '%s'; set"
                  + " 'schema.change.behavior' to 'lenient' or 'try_evolve'")
              .formatted(column, extra.get()));
    }
  }

  private boolean has(String column) {
    return schema.layout().order().contains(column);
  }

  private void place(List<Column> columns, CollectionSchema changed) {
    Placement placement = new Placement(changed, destination);
    Misfits misfits = new Misfits();
    columns.forEach(column -> misfits.attempt(() -> placement.of(column)));
    misfits.refuseAny();
  }
}
