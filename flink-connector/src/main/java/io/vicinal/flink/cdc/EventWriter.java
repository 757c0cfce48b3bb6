package io.vicinal.flink.cdc;

import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.connection.RetryingClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.cdc.common.event.CreateTableEvent;
import org.apache.flink.cdc.common.event.DataChangeEvent;
import org.apache.flink.cdc.common.event.DropColumnEvent;
import org.apache.flink.cdc.common.event.Event;
import org.apache.flink.cdc.common.event.RenameColumnEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEvent;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.cdc.common.schema.Schema;
import org.apache.flink.cdc.common.utils.SchemaUtils;
import org.apache.flink.runtime.execution.SuppressRestartsException;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * A subtask of a pipeline's sink. It hears of the schemas of all tables, and writes those whose
 * rows come to it, each by a writer of the {@link VicinalSink}. For the task's thread.
 */
final class EventWriter implements StatefulSinkWriter<Event, KnownCollection> {
  private final Destination destination;
  private final WriterInitContext task;
  private final Replay replay;
  private final Map<String, Table> byCollection = new LinkedHashMap<>();

  /** The collections that were written before, and have no writer to watch them now. */
  private final Map<String, CollectionWatch> quiet = new HashMap<>();

  EventWriter(Destination destination, WriterInitContext task) {
    this.destination = destination;
    this.task = task;
    this.replay = new Replay(destination, task);
  }

  /** Rewinds the journals at once: a checkpoint may come before a table's first event. */
  void restore(Collection<KnownCollection> state) throws IOException {
    try {
      for (KnownCollection known : state) {
        replay.rewind(known.name());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while restoring the pipeline's sink", e);
    }
    state.forEach(this::watch);
  }

  /** Watches a collection until its next row comes to this subtask. */
  private void watch(KnownCollection known) {
    quiet.computeIfAbsent(
        known.name(), name -> destination.watch(known, task.getMailboxExecutor()));
  }

  @Override
  public void write(Event event, Context context) throws IOException, InterruptedException {
    if (event instanceof DataChangeEvent change) {
      table(change.tableId()).write(change, context);
    } else if (event instanceof CreateTableEvent create) {
      String name = Destination.collection(create.tableId());
      if (!byCollection.containsKey(name)) {
        byCollection.put(name, new Table(create.tableId(), create.getSchema()));
        table(create.tableId()).begin();
      }
      table(create.tableId()).reshape(create.getSchema());
    } else if (event instanceof SchemaChangeEvent change) {
      table(change.tableId()).alter(change);
    }
  }

  private Table table(TableId id) {
    String name = Destination.collection(id);
    Table table = byCollection.get(name);
    if (table == null) {
      throw new IllegalStateException("a change of table " + id + " came before its schema");
    }
    if (!table.id.equals(id)) {
      throw new ValidationException(
          "tables %s and %s would share collection '%s'; expected a route for one or both"
              .formatted(table.id, id, name));
    }
    return table;
  }

  @Override
  public void flush(boolean endOfInput) throws IOException, InterruptedException {
    for (Table table : byCollection.values()) {
      table.flush();
    }
  }

  @Override
  public List<KnownCollection> snapshotState(long checkpoint) throws IOException {
    replay.passed(checkpoint);
    List<KnownCollection> state = new ArrayList<>();
    quiet.values().forEach(watch -> state.addAll(watch.state()));
    for (Table table : byCollection.values()) {
      state.addAll(table.state());
    }
    return state;
  }

  @Override
  public void close() throws IOException {
    quiet.values().forEach(CollectionWatch::close);
    try {
      IOUtils.closeAll(byCollection.values());
    } catch (Exception e) {
      throw new IOException("closing the writers of " + byCollection.keySet() + " failed", e);
    }
  }

  /** A table, with a writer from its first row to the next change of its schema. */
  private final class Table implements AutoCloseable {
    private final TableId id;
    private Schema schema;
    private RowConverter converter;
    private RowCheck rows;
    private @Nullable CollectionContext view;
    private @Nullable StatefulSinkWriter<RowConverter.Change, KnownCollection> writer;

    Table(TableId id, Schema schema) {
      this.id = id;
      this.schema = schema;
      this.converter = new RowConverter(new TableShape(schema, destination));
      this.rows = new RowCheck(id, schema.getColumns(), destination.unannouncedColumns());
    }

    /** Compares the first schema that this subtask is told with that of its state. */
    void begin() throws InterruptedException {
      List<KnownCollection> restored = takeQuiet();
      if (isOwn()) {
        replay.begin(id, schema, restored.stream().anyMatch(known -> known.tag().equals(tag())));
      }
      restored.forEach(known -> watch(known.withTag(tag())));
    }

    private boolean isOwn() {
      TaskInfo subtask = task.getTaskInfo();
      return Destination.hash(id) % subtask.getNumberOfParallelSubtasks()
          == subtask.getIndexOfThisSubtask();
    }

    private String columns() {
      return schema.getColumns().stream()
          .map(column -> column.getName() + " " + column.getType())
          .toList()
          .toString();
    }

    private String tag() {
      return KnownCollection.tagOf(columns());
    }

    private List<KnownCollection> takeQuiet() {
      try (CollectionWatch watch = quiet.remove(Destination.collection(id))) {
        return watch == null ? List.of() : watch.state();
      }
    }

    void write(DataChangeEvent event, Context context) throws IOException, InterruptedException {
      try {
        rows.check(event.before());
        rows.check(event.after());
      } catch (SuppressRestartsException refusal) {
        new StopMark(destination, id).set(refusal);
        throw refusal;
      }
      SinkWriter<RowConverter.Change> open = writer();
      Optional<MovedText> moved = converter.movedText(event);
      if (moved.isPresent()) {
        flush();
        try (RetryingClient calls = destination.calls(Destination.collection(id), null)) {
          if (calls.call(moved.get()::isStoredIn)) {
            throw moved.get().stop();
          }
        }
      }
      for (RowConverter.Change change : converter.changes(event)) {
        open.write(change, context);
      }
    }

    private SinkWriter<RowConverter.Change> writer() throws IOException, InterruptedException {
      if (writer == null) {
        rows.warnOfUnknownScales();
        String name = Destination.collection(id);
        if (view == null) {
          checkStopMark();
          view = CollectionContext.of(task, name);
        }
        List<KnownCollection> state = new ArrayList<>(takeQuiet());
        replay.beforePending(name, tag()).ifPresent(state::add);
        writer = destination.sink(name, converter, columns()).restoreWriter(view, state);
      }
      return writer;
    }

    private void checkStopMark() throws InterruptedException {
      StopMark mark = new StopMark(destination, id);
      if (task.getRestoredCheckpointId().isPresent()) {
        mark.requireClear();
      } else {
        mark.clear();
      }
    }

    /** A writer's state does not depend on the checkpoint, and its entries are copies. */
    List<KnownCollection> state() throws IOException {
      return writer == null ? List.of() : writer.snapshotState(0).stream().limit(1).toList();
    }

    /** After a restart, the schema that a subtask is told first may have the change already. */
    void alter(SchemaChangeEvent change) throws IOException, InterruptedException {
      if (!SchemaUtils.isSchemaChangeEventRedundant(schema, change)) {
        reshape(SchemaUtils.applySchemaChangeEvent(schema, change));
      }
      if (isOwn() && (change instanceof DropColumnEvent || change instanceof RenameColumnEvent)) {
        replay.settle(change);
      }
      if (isOwn() && Truncation.EVENTS.contains(change.getType())) {
        flush();
        new Truncation(destination).follow(change);
      }
    }

    void reshape(Schema next) throws IOException, InterruptedException {
      if (!next.equals(schema)) {
        flush();
        List<KnownCollection> written = writer == null ? takeQuiet() : state();
        close();
        schema = next;
        written.forEach(known -> watch(known.withTag(tag())));
        converter = new RowConverter(new TableShape(next, destination));
        rows = new RowCheck(id, next.getColumns(), rows.extra());
      }
    }

    void flush() throws IOException, InterruptedException {
      if (writer != null) {
        writer.flush(false);
      }
    }

    @Override
    public void close() throws IOException {
      SinkWriter<RowConverter.Change> open = writer;
      writer = null;
      try {
        IOUtils.closeAll(open);
      } catch (Exception e) {
        throw new IOException("closing the writer of table " + id + " failed", e);
      }
    }
  }
}
