package io.vicinal.client.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Condition;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.rules.TombstoneRules;
import io.vicinal.api.internal.size.WireSize;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.MutationSize;
import io.vicinal.client.RemoteCollection;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the repairs of a collection in batches. For one thread.
 *
 * <p>Where records have versions, each write has the condition that the record is still as it was
 * compared. One failed condition fails a shard's whole batch. So the writer reads the records
 * first, leaves out those that have changed, and starts over if a condition fails nevertheless.
 */
public final class RepairWriter {
  private static final int BATCH_RECORDS = 256;
  private static final long BATCH_BYTES = 4L << 20;

  private final RemoteCollection collection;
  private final Optional<UUID> uuid;
  private final CollectionSchema schema;
  private final ComparedColumns columns;
  private final RepairVectors.Embedder embedder;
  private final Router router;
  private final boolean hasDocuments;
  private final List<Repair> batch = new ArrayList<>();
  private final List<RecordId> inserted = new ArrayList<>();
  private long bytes;
  private long documentBytes;
  private long repaired;
  private long deleted;

  /**
   * Says what a writer did.
   *
   * @param repaired the number of records that now equal their rows
   * @param deleted the number of records that this writer deleted
   * @param inserted the ids that were still absent when this writer sent their rows
   */
  public record Result(long repaired, long deleted, List<RecordId> inserted) {}

  /** Finds the shard of an id. The nodes take conditions only in a write to one shard. */
  public interface Router {
    int shardOf(CollectionSpec spec, RecordId id);
  }

  private record Repair(RecordId id, @Nullable VectorRecord row, @Nullable RecordHash compared) {}

  /** A writer that fails once the collection no longer has the UUID that it was compared under. */
  public RepairWriter(
      RemoteCollection collection,
      Optional<UUID> uuid,
      ComparedColumns columns,
      RepairVectors.Embedder embedder,
      Router router) {
    // A node embeds the text of a declared field again, unless the write names the model.
    Map<String, String> models = new TreeMap<>(SourceProperties.models(collection.schema()));
    models.keySet().retainAll(columns.texts().keySet());
    this.collection = collection.withModels(models);
    this.uuid = uuid;
    this.schema = collection.schema();
    this.columns = columns;
    this.embedder = embedder;
    this.router = router;
    this.hasDocuments = Chunking.in(schema).isPresent();
  }

  /**
   * Makes a record equal to its row. The chunks of a document must follow each other. They then go
   * to their shard in one write, which readers see whole.
   *
   * @param row null to delete the record
   * @param compared the record as it was compared; null if it was missing
   * @throws VicinalException {@link ErrorCode#TOO_LARGE} if the chunks do not fit one write
   */
  public void add(RecordId id, @Nullable VectorRecord row, @Nullable RecordHash compared) {
    if (!continuesDocument(id)) {
      documentBytes = 0;
      if (batch.size() >= BATCH_RECORDS || bytes >= BATCH_BYTES) {
        flush();
      }
    }
    if (hasDocuments && row != null) {
      countChunk(row);
    }
    batch.add(new Repair(id, row, compared));
    bytes += MutationSize.ofVectors(schema) + (row == null ? 0 : WireSize.VALUES.ofFields(row));
  }

  private void countChunk(VectorRecord chunk) {
    WireSize size = WireSize.WITH_OFFSETS;
    documentBytes += WireSize.ofVectors(schema) + size.ofId(chunk.id()) + size.ofFields(chunk);
    if (documentBytes > DocumentBatch.MAX_DOCUMENT_BYTES) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          ("Cannot repair document %s: its chunks have more than %d bytes with their vectors and"
                  + " columns; divide the document, or leave it out of the source")
              .formatted(
                  DocumentKey.of(schema).document(chunk.id()), DocumentBatch.MAX_DOCUMENT_BYTES));
    }
  }

  private boolean continuesDocument(RecordId id) {
    return hasDocuments
        && !batch.isEmpty()
        && DocumentKey.first(id).equals(DocumentKey.first(batch.get(batch.size() - 1).id()));
  }

  /** Writes the last batch. */
  public Result finish() {
    flush();
    return new Result(repaired, deleted, List.copyOf(inserted));
  }

  private void flush() {
    RepairMutations mutations =
        new RepairMutations(schema, columns, new RepairVectors(schema, columns, this::embed));
    for (int attempt = 0; !batch.isEmpty(); attempt++) {
      Map<RecordId, VectorRecord> present = read(mutations.neededFields());
      dropChanged(present);
      try {
        write(mutations, present);
      } catch (VicinalException e) {
        // Each failure is due to a record that the next attempt leaves out.
        if (e.code() != ErrorCode.CONDITION_FAILED || attempt == BATCH_RECORDS) {
          throw e;
        }
      }
    }
    bytes = 0;
  }

  /** A repair has one model, and the node embeds the strict sources of all others. */
  private List<float[]> embed(String field, List<String> texts) {
    try {
      return embedder.embed(field, texts);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_CONFIGURATION
          || EmbeddingSource.in(schema, field).isEmpty()) {
        throw e;
      }
      return List.of();
    }
  }

  private Map<RecordId, VectorRecord> read(Projection fields) {
    return collection.get(batch.stream().map(Repair::id).toList(), fields).stream()
        .collect(Collectors.toMap(VectorRecord::id, record -> record));
  }

  /** A record that an earlier attempt or a stream has brought to its row's version is repaired. */
  private void dropChanged(Map<RecordId, VectorRecord> present) {
    for (Iterator<Repair> repairs = batch.iterator(); repairs.hasNext(); ) {
      Repair repair = repairs.next();
      Condition now = state(present.get(repair.id()));
      RecordHash compared = repair.compared();
      if (!now.equals(compared == null ? Condition.ABSENT : state(compared.version()))) {
        repairs.remove();
        repaired += now.equals(state(repair.row())) ? 1 : 0;
      }
    }
  }

  private void write(RepairMutations mutations, Map<RecordId, VectorRecord> present) {
    if (batch.isEmpty()) {
      return;
    }
    mutations
        .vectors()
        .embed(batch.stream().map(Repair::row).filter(Objects::nonNull).toList(), present);
    CollectionSpec spec = presentSpec();
    boolean hasVersions = schema.versionField().isPresent();
    Map<Integer, List<Mutation>> writes = new TreeMap<>();
    for (Repair repair : batch) {
      VectorRecord row = repair.row();
      VectorRecord stored = present.get(repair.id());
      Condition condition = hasVersions ? state(stored) : Condition.NONE;
      int group = hasVersions ? router.shardOf(spec, repair.id()) : 0;
      writes
          .computeIfAbsent(group, any -> new ArrayList<>())
          .add(
              row == null
                  ? new Mutation.Delete(repair.id(), condition)
                  : mutations.of(row, stored, condition));
    }
    for (List<Mutation> changes : writes.values()) {
      WriteResult result = collection.write(changes);
      repaired += result.upserted() + result.deleted();
      deleted += result.deleted();
      changes.stream()
          .filter(Mutation.Upsert.class::isInstance)
          .map(Mutation::id)
          .forEach(inserted::add);
      Set<RecordId> written = changes.stream().map(Mutation::id).collect(Collectors.toSet());
      batch.removeIf(repair -> written.contains(repair.id()));
    }
  }

  /** Asks for each batch, because the collection may have been split or replaced. */
  private CollectionSpec presentSpec() {
    RemoteCollection present = collection.reopen();
    if (!present.knownUuid().equals(uuid)) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION,
          "Cannot repair '%s': it was replaced after the comparison; verify it again"
              .formatted(collection.name()));
    }
    return present.spec();
  }

  /** The narrowest condition that a record meets. */
  private Condition state(@Nullable VectorRecord record) {
    return record == null
        ? Condition.ABSENT
        : state(
            TombstoneRules.version(
                schema.versionField().map(record.attributes()::get).orElse(null)));
  }

  private static Condition state(OptionalLong version) {
    return version.isPresent() ? Condition.version(version.getAsLong()) : Condition.NONE;
  }
}
