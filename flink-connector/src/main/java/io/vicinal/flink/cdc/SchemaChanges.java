package io.vicinal.flink.cdc;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.RetryingClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.flink.cdc.common.event.AddColumnEvent;
import org.apache.flink.cdc.common.event.CreateTableEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEventType;
import org.apache.flink.cdc.common.exceptions.SchemaEvolveException;
import org.apache.flink.cdc.common.exceptions.UnsupportedSchemaChangeEventException;
import org.apache.flink.cdc.common.pipeline.SchemaChangeBehavior;
import org.apache.flink.cdc.common.sink.MetadataApplier;
import org.apache.flink.table.api.ValidationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares collections for the changes of their tables, before rows of the new shape come. It runs
 * in the JobManager and keeps nothing: a change may come again after a failure, which the {@link
 * ChangeJournal} tells.
 *
 * @param accepted the kinds of changes that the pipeline does not leave out
 * @param behavior the pipeline's {@code schema.change.behavior}
 */
record SchemaChanges(
    Destination destination, SchemaChangeBehavior behavior, Set<SchemaChangeEventType> accepted)
    implements MetadataApplier {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaChanges.class);

  @Override
  public MetadataApplier setAcceptedSchemaEvolutionTypes(Set<SchemaChangeEventType> types) {
    return new SchemaChanges(destination, behavior, Set.copyOf(types));
  }

  /**
   * Under {@code lenient}, Flink CDC leaves out both events of a {@link Truncation} unasked. So
   * there the sink's own option decides about a truncation, and where it is set, about both.
   */
  @Override
  public boolean acceptsSchemaEvolutionType(SchemaChangeEventType type) {
    boolean optionDecides =
        destination.options().contains(Destination.TRUNCATE)
            || (behavior == SchemaChangeBehavior.LENIENT
                && type == SchemaChangeEventType.TRUNCATE_TABLE
                && Collections.disjoint(accepted, Truncation.EVENTS));
    return accepted.contains(type) || (Truncation.EVENTS.contains(type) && optionDecides);
  }

  @Override
  public Set<SchemaChangeEventType> getSupportedSchemaEvolutionTypes() {
    // By name, as the last is new in Flink CDC 3.6.
    Set<String> names =
        Set.of(
            "CREATE_TABLE",
            "ADD_COLUMN",
            "DROP_COLUMN",
            "RENAME_COLUMN",
            "ALTER_COLUMN_TYPE",
            "TRUNCATE_TABLE",
            "DROP_TABLE",
            "ALTER_TABLE_COMMENT");
    Set<SchemaChangeEventType> types = EnumSet.allOf(SchemaChangeEventType.class);
    types.removeIf(type -> !names.contains(type.name()));
    if (behavior == SchemaChangeBehavior.TRY_EVOLVE) {
      // Pipelines of the releases before 0.3.0 use it to keep such columns.
      types.removeAll(
          Set.of(SchemaChangeEventType.DROP_COLUMN, SchemaChangeEventType.RENAME_COLUMN));
    }
    return types;
  }

  @Override
  public void applySchemaChange(SchemaChangeEvent change) {
    if (!getSupportedSchemaEvolutionTypes().contains(change.getType())) {
      throw new UnsupportedSchemaChangeEventException(
          change,
          "collection '%s' cannot follow '%s'; expected it in the sink's 'exclude.schema.changes'"
              .formatted(Destination.collection(change.tableId()), change.getType().getTag()));
    }
    if (Truncation.EVENTS.contains(change.getType())) {
      // The collection's writer gets the event next.
      return;
    }
    try {
      follow(change);
    } catch (ValidationException e) {
      // Of these, and of no others, a pipeline that only tries to evolve takes no notice.
      throw change instanceof CreateTableEvent
          ? new SchemaEvolveException(change, String.valueOf(e.getMessage()), e)
          : new UnsupportedSchemaChangeEventException(change, String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SchemaEvolveException(change, "interrupted while waiting for the node", e);
    }
  }

  /** A connection lasts for one change. */
  @Override
  public void close() {}

  private void follow(SchemaChangeEvent change) throws InterruptedException {
    String name = Destination.collection(change.tableId());
    if (change instanceof CreateTableEvent create) {
      begin(name, new TableShape(create.getSchema(), destination));
      return;
    }
    try (RetryingClient calls = destination.calls(name, null)) {
      calls.callDatabase(database -> alter(database, name, change));
    } catch (VicinalException e) {
      boolean isDenied = e.code() == ErrorCode.FORBIDDEN && !(change instanceof AddColumnEvent);
      if (e.code() != ErrorCode.INVALID_ARGUMENT && !isDenied) {
        throw e;
      }
      throw new ValidationException(e.getMessage(), e);
    }
  }

  private void begin(String name, TableShape table) throws InterruptedException {
    CollectionSchema schema = table.rowSchema(findOrCreate(name, table));
    List<Attribute> lacking = new Placement(schema, destination).lacking(table.values());
    table.requireFits(new ColumnChanges(schema, destination).extended(lacking));
    try (RetryingClient calls = destination.calls(name, null)) {
      calls.callDatabase(database -> ChangeJournal.update(database, name, ChangeJournal::cleared));
      if (!lacking.isEmpty()) {
        calls.call(collection -> collection.addAttributes(lacking));
      }
    }
    warnIfFilled(name);
  }

  /** It can be repeated after an unknown outcome, as it then finds its own entry pending. */
  private RemoteCollection alter(RemoteDatabase database, String name, SchemaChangeEvent change) {
    RemoteCollection collection = database.collection(name);
    List<SchemaChange> changes = plan(collection, change);
    if (changes.isEmpty()) {
      return collection;
    }
    if (change instanceof AddColumnEvent) {
      // Nodes of every release know this call.
      return collection.addAttributes(
          changes.stream().map(add -> (Attribute) ((SchemaChange.Add) add).column()).toList());
    }
    return database.updateSchema(name, present -> plan(database.collection(name), change));
  }

  private List<SchemaChange> plan(RemoteCollection collection, SchemaChangeEvent change) {
    ChangeJournal journal = ChangeJournal.of(collection);
    if (!journal.pending().isEmpty()) {
      requireReplayed(collection, journal.pending().get(0), change);
      return List.of();
    }
    List<SchemaChange> changes =
        new ArrayList<>(new ColumnChanges(collection.schema(), destination).of(change));
    ChangeJournal.Entry.of(change, collection.schemaId())
        .filter(entry -> collection.knownUuid().isPresent())
        .ifPresent(entry -> changes.add(journal.with(entry).stored()));
    return Collections.unmodifiableList(changes);
  }

  /** Refuses an event unless the collection has had it at this point of its history. */
  private void requireReplayed(
      RemoteCollection collection, ChangeJournal.Entry next, SchemaChangeEvent change) {
    if (next.isOf(change)) {
      return;
    }
    CollectionSchema then = collection.atSchema(next.schemaId()).schema();
    if (ChangeJournal.Entry.of(change, next.schemaId()).isPresent()
        || !new ColumnChanges(then, destination).of(change).isEmpty()) {
      throw new ValidationException(
          "Cannot apply %s: after the restored checkpoint, collection '%s' first had %s. %s"
              .formatted(change, collection.name(), next, CollectionWatch.RELOAD));
    }
  }

  /** A table is created when the pipeline has no state of it. Its snapshot then deletes nothing. */
  private void warnIfFilled(String name) throws InterruptedException {
    try (RetryingClient calls = destination.calls(name, null)) {
      long records = calls.call(RemoteCollection::statistics).records();
      if (records > 0) {
        LOG.warn(
            "Collection '{}' has {} records from before this pipeline; those that its table no"
                + " longer has will stay. {}",
            Printable.of(name),
            records,
            CollectionWatch.RELOAD);
      }
    }
  }

  /** A collection that exists needs no options that describe it. */
  private CollectionSchema findOrCreate(String name, TableShape table) throws InterruptedException {
    try {
      return schema(name, null);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION) {
        throw e;
      }
      return schema(name, table.newSchema());
    }
  }

  private CollectionSchema schema(String name, @Nullable CollectionSchema absent)
      throws InterruptedException {
    try (RetryingClient calls = destination.calls(name, absent)) {
      return calls.call(RemoteCollection::schema);
    }
  }
}
