package io.vicinal.cluster.replica;

import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.raft.HistoryConflict;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.entry.EntrySlices;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.key.Keys;
import io.vicinal.core.transaction.Step;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the records that the entries of a {@link HistoryConflict} change, for the operator who has
 * to repeat those writes. For one thread.
 */
final class GivenUpWrites {
  private static final Logger logger = LoggerFactory.getLogger(GivenUpWrites.class);

  private static final int MOST_LISTED = 1000;
  private static final int LISTED_PER_LINE = 50;

  /** A write takes effect with its last slice, so it can begin this far before the conflict. */
  private static final int MOST_SLICES = 1024;

  private final String shard;
  private final KnownSchemas schemas;
  private final BufferAllocator allocator;
  private final EntrySlices slices = new EntrySlices();
  private final Listing written = new Listing("upserts and patches");
  private final Listing deleted = new Listing("deletes");
  private final Listing staged = new Listing("staged changes");
  private final Listing transactions = new Listing("transactions");
  private final Listing others = new Listing("entries of other kinds");
  private long readEntries;
  private String whyUnread = "they are trimmed, damaged, or encrypted with an unknown key";

  GivenUpWrites(String shard, SchemaHistory schemas, BufferAllocator allocator) {
    this.shard = shard;
    this.schemas = new KnownSchemas(schemas);
    this.allocator = allocator;
  }

  /** Logs the writes in a closed log, if it is known where the conflict begins. */
  static void report(ShardLocation home, ReplicatedLogs logs, HistoryConflict conflict) {
    conflict
        .first()
        .ifPresent(first ->
            new GivenUpWrites(
                    home.name(), home.entry().schemas(), home.context().memory().allocator())
                .describe(logs, home.group(), first, conflict.last())
                .forEach(line -> logger.warn("{} is giving up {}", home.name(), line)));
  }

  /**
   * Reads a range of entries, once. What cannot be read is counted, and must not stop the repair.
   */
  List<String> describe(ReplicatedLogs logs, UUID group, long first, long last) {
    try {
      logs.read(
          group,
          Math.max(0, first - MOST_SLICES),
          (bytes, number) -> visit(bytes, number, first <= number && number <= last));
    } catch (RuntimeException e) {
      whyUnread = e.toString();
    }
    List<String> lines = new ArrayList<>();
    List.of(written, deleted, staged, transactions, others).forEach(each -> each.addTo(lines));
    long unread = last - first + 1 - readEntries;
    if (unread > 0) {
      lines.add("entries that cannot be listed (" + unread + "): " + Printable.of(whyUnread));
    }
    return lines;
  }

  private void visit(Optional<ByteBuffer> bytes, long number, boolean isGivenUp) {
    String location = shard + ", entry " + number;
    try {
      Optional<LogEntry> entry = bytes.flatMap(each -> whole(each, location));
      if (isGivenUp) {
        entry.ifPresent(each -> add(each, location));
        readEntries++;
      }
    } catch (VicinalException e) {
      // Its schema may have been given up too, and later entries may be in an older one.
      whyUnread = String.valueOf(e.getMessage());
    }
  }

  private Optional<LogEntry> whole(ByteBuffer bytes, String location) {
    LogEntry entry = LogEntry.decode(bytes, location);
    return entry.type() == EntryType.SLICE
        ? Optional.ofNullable(slices.add(entry, location))
            .map(all -> LogEntry.decode(all, location))
        : Optional.of(entry);
  }

  private void add(LogEntry entry, String location) {
    switch (entry.type()) {
      case WRITE ->
          entry
              .parts()
              .forEach(part ->
                  addBatch(
                      part, EntryBatchFormat.schemaId(part, location), written, deleted, location));
      case STAGE, DECIDE -> addStep(StepEntries.decode(entry, location), entry.type(), location);
      default -> others.add(entry.type().name());
    }
  }

  private void addStep(Step step, EntryType type, String location) {
    if (step instanceof Step.Commit commit) {
      addTransaction(commit.transaction());
    } else if (step instanceof Step.Stage stage
        && stage.segmentFile().isEmpty()
        && stage.content().hasRemaining()) {
      addBatch(stage.content(), stage.header().schemaId(), staged, staged, location);
    } else {
      others.add(type.name());
    }
  }

  private void addBatch(
      ByteBuffer bytes, int schemaId, Listing ofWrites, Listing ofDeletes, String location) {
    EntryBatch batch =
        EntryBatchFormat.decode(bytes, schemas.batches(schemaId).schemas(), allocator, location);
    try (VectorSchemaRoot changes = batch.changes()) {
      batch.transaction().ifPresent(this::addTransaction);
      ChangeColumn operations = ChangeColumn.of(changes);
      for (int row = 0; row < changes.getRowCount(); row++) {
        RecordId id = Keys.id(WriteBatches.ids(changes), row);
        (operations.isDelete(row) ? ofDeletes : ofWrites)
            .add(id instanceof RecordId.Text text ? quoted(text.value()) : id.toString());
      }
    }
  }

  private void addTransaction(TransactionId transaction) {
    transactions.add(transaction.number() + " of writer " + quoted(transaction.writer()));
  }

  /** As a JSON string, so that no text can pass for two ids or for another line. */
  private static String quoted(String text) {
    return '"' + Printable.of(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
  }

  /** Counts the changes of one kind, and keeps the first distinct ids. */
  private static final class Listing {
    private final String kind;
    private final Set<String> ids = new LinkedHashSet<>();
    private long count;
    private long unlisted;

    Listing(String kind) {
      this.kind = kind;
    }

    void add(String id) {
      count++;
      if (ids.size() < MOST_LISTED) {
        ids.add(id);
      } else if (!ids.contains(id)) {
        unlisted++;
      }
    }

    void addTo(List<String> lines) {
      String total =
          unlisted == 0 ? count + " in all" : count + " in all, " + unlisted + " not listed";
      List<String> all = List.copyOf(ids);
      for (int from = 0; from < all.size(); from += LISTED_PER_LINE) {
        lines.add(
            kind
                + " ("
                + total
                + "): "
                + all.subList(from, Math.min(all.size(), from + LISTED_PER_LINE)));
      }
    }
  }
}
