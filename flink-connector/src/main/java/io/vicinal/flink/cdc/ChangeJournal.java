package io.vicinal.flink.cdc;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.protocol.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.flink.cdc.common.event.DropColumnEvent;
import org.apache.flink.cdc.common.event.RenameColumnEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEvent;
import org.apache.flink.runtime.execution.SuppressRestartsException;

/**
 * Lists the last drops and renames that a pipeline has made, in a property of the collection that
 * changes together with them. Immutable.
 *
 * <p>These changes are not idempotent: after "drop b, rename a to b", a second "drop b" destroys
 * data. So a pipeline that goes back to a checkpoint replays them against this list:
 *
 * <ol>
 *   <li>{@link SchemaChanges} appends an entry, which is pending.
 *   <li>The collection's {@link EventWriter} hears the event, and settles the entry with the number
 *       of its last checkpoint. Flink CDC flushes the writers before the next change.
 *   <li>Writers that are restored make the entries pending again that followed their checkpoint.
 *   <li>While an entry is pending, rows are written in the schema before it, and events change
 *       nothing: the collection has had them.
 * </ol>
 *
 * @param uuid of the collection, since a copy gets the property too
 * @param forgotten the checkpoint of the last entry that was removed; -1 if there is none
 */
record ChangeJournal(String uuid, long forgotten, List<Entry> entries) {
  static final String PROPERTY = "flink-cdc.changes";

  private static final int MOST_ENTRIES = 32;
  private static final long PENDING = Long.MAX_VALUE;

  /**
   * One event.
   *
   * @param dropped the columns that it drops
   * @param renamed the new names of those that it renames
   * @param schemaId of the collection before it
   * @param checkpoint the last one before it
   */
  record Entry(List<String> dropped, Map<String, String> renamed, int schemaId, long checkpoint) {
    /** The pending entry of an event; none unless it drops or renames columns. */
    static Optional<Entry> of(SchemaChangeEvent event, int schemaId) {
      if (event instanceof DropColumnEvent drop) {
        return Optional.of(new Entry(drop.getDroppedColumnNames(), Map.of(), schemaId, PENDING));
      }
      return event instanceof RenameColumnEvent rename
          ? Optional.of(new Entry(List.of(), rename.getNameMapping(), schemaId, PENDING))
          : Optional.empty();
    }

    boolean isOf(SchemaChangeEvent event) {
      return of(event, schemaId).map(other -> other.at(checkpoint)).equals(Optional.of(this));
    }

    private Entry at(long other) {
      return new Entry(dropped, renamed, schemaId, other);
    }

    @Override
    public String toString() {
      return renamed.isEmpty() ? "the drop of " + dropped : "the rename " + renamed;
    }
  }

  /** The journal in a collection's current schema. */
  static ChangeJournal of(RemoteCollection collection) {
    String uuid = collection.knownUuid().map(UUID::toString).orElse("");
    return Optional.ofNullable(collection.schema().layout().properties().get(PROPERTY))
        .map(
            text -> Json.read(text.getBytes(StandardCharsets.UTF_8), ChangeJournal.class, PROPERTY))
        .filter(stored -> stored.uuid.equals(uuid))
        .orElseGet(() -> new ChangeJournal(uuid, -1, List.of()));
  }

  /** Edits a collection's journal, and writes it only if that changes it. */
  static ChangeJournal update(
      RemoteDatabase database, String name, UnaryOperator<ChangeJournal> edit) {
    ChangeJournal found = of(database.collection(name));
    if (edit.apply(found).equals(found)) {
      return found;
    }
    return of(
        database.updateSchema(
            name, present -> List.of(edit.apply(of(database.collection(name))).stored())));
  }

  /** The change that stores this journal. */
  SchemaChange stored() {
    return new SchemaChange.SetProperty(
        PROPERTY, entries.isEmpty() ? Optional.empty() : Optional.of(Json.writeString(this)));
  }

  /** The entries that the stream has not reached, in their order. */
  List<Entry> pending() {
    return entries.stream().filter(entry -> entry.checkpoint() == PENDING).toList();
  }

  /** For a pipeline that begins the table anew. */
  ChangeJournal cleared() {
    return new ChangeJournal(uuid, -1, List.of());
  }

  ChangeJournal with(Entry entry) {
    List<Entry> all = new ArrayList<>(entries);
    all.add(entry);
    long lost = all.size() > MOST_ENTRIES ? all.remove(0).checkpoint() : forgotten;
    return new ChangeJournal(uuid, lost, all);
  }

  /** Notes that the stream has passed a pending entry, if it is the first. */
  ChangeJournal settled(Entry entry, long checkpoint) {
    List<Entry> all = new ArrayList<>(entries);
    if (pending().indexOf(entry) == 0) {
      all.set(all.indexOf(entry), entry.at(checkpoint));
    }
    return new ChangeJournal(uuid, forgotten, all);
  }

  /**
   * Makes the entries pending that follow a checkpoint.
   *
   * @throws SuppressRestartsException if some of them are forgotten
   */
  ChangeJournal rewound(long checkpoint, String collection) {
    if (forgotten >= checkpoint) {
      throw new SuppressRestartsException(
          new VicinalException(
              ErrorCode.INVALID_CONFIGURATION,
              ("Cannot resume collection '%s' at checkpoint %d: more than %d drops and renames have"
                      + " followed it. Resume from a later one. %s")
                  .formatted(collection, checkpoint, MOST_ENTRIES, CollectionWatch.RELOAD)));
    }
    return new ChangeJournal(
        uuid,
        forgotten,
        entries.stream()
            .map(each -> each.checkpoint() < checkpoint ? each : each.at(PENDING))
            .toList());
  }
}
