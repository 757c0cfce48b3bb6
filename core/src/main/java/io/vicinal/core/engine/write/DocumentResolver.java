package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.RecordId;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.ReplaceRules;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.transaction.DocumentRules;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Resolves the changes of one batch that depend on all chunks of a document: replacements, and
 * plain writes that add a chunk. The tombstone of a document is that of its chunk 0. For one
 * thread.
 */
final class DocumentResolver {
  private final CollectionSchema schema;
  private final DocumentRules rules;
  private final PendingRecords records;
  private final DocumentChunks documents;

  /** The lowest version among the chunks of a document, by the id of its chunk 0. */
  private final Map<RecordId, OptionalLong> oldest = new HashMap<>();

  DocumentResolver(
      CollectionSchema schema,
      DocumentRules rules,
      PendingRecords records,
      DocumentChunks documents) {
    this.schema = schema;
    this.rules = rules;
    this.records = records;
    this.documents = documents;
  }

  /** Whether a plain write of an absent chunk would add text of an outdated document. */
  boolean outdates(RecordId chunk, OptionalLong version) {
    if (rules != DocumentRules.WHOLE_DOCUMENTS) {
      return false;
    }
    RecordId first = DocumentKey.first(chunk);
    OptionalLong present = oldest.computeIfAbsent(first, this::oldestVersion);
    return present.isPresent()
        ? PendingRecords.rank(version) < present.getAsLong()
        : records.isDeleted(first, version);
  }

  private OptionalLong oldestVersion(RecordId first) {
    return documents.candidates(first).stream()
        .flatMap(id -> records.find(id).stream())
        .mapToLong(chunk -> PendingRecords.rank(records.version(chunk)))
        .min();
  }

  /** Notes that a plain write has added a chunk, which was not {@linkplain #outdates outdated}. */
  void added(RecordId chunk, StoredRow row) {
    if (rules == DocumentRules.WHOLE_DOCUMENTS) {
      OptionalLong version = OptionalLong.of(PendingRecords.rank(records.version(row)));
      oldest.computeIfPresent(
          DocumentKey.first(chunk), (first, known) -> known.isPresent() ? known : version);
    }
  }

  /** Notes that a plain write has changed or deleted a chunk. */
  void changed(RecordId chunk) {
    if (!oldest.isEmpty()) {
      oldest.remove(DocumentKey.first(chunk));
    }
  }

  /**
   * Appends the chunks of a replacement, unless it is outdated, and returns the ids that its
   * document had.
   *
   * @param head the row that names the document
   * @param end the row after its chunks
   * @param laterColumns those that the writer's schema lacks, which a patch leaves alone too
   */
  List<RecordId> replace(StoredRow head, int end, Set<String> laterColumns, ResolvedRows rows) {
    RecordId first = DocumentKey.first(head.id());
    List<StoredRow> chunks =
        IntStream.range(head.row() + 1, end)
            .mapToObj(row -> new StoredRow(head.columns(), row))
            .toList();
    Set<String> inherited = new HashSet<>(WriteBatches.inherited(head.columns(), head.row()));
    boolean isPatch = ReplaceRules.isPatch(schema, inherited);
    boolean isFilled =
        rules != DocumentRules.BASIC && (isPatch || !ReplaceRules.keepsNumbers(schema, inherited));
    if (isFilled) {
      inherited.addAll(ReplaceRules.inheritedAmong(laterColumns, schema, inherited));
    }
    boolean inheritsVersion =
        rules != DocumentRules.BASIC && ReplaceRules.inheritsVersion(schema, inherited);
    OptionalLong version = inheritsVersion ? OptionalLong.empty() : records.version(head);
    List<RecordId> former =
        documents.candidates(first).stream()
            .filter(id -> records.find(id).isPresent())
            .sorted()
            .toList();
    boolean isCompared = chunks.isEmpty() ? version.isPresent() : !inheritsVersion;
    if (isCompared && former.stream().anyMatch(id -> records.isOlder(head, present(id)))) {
      return List.of();
    }
    oldest.remove(first);
    if (chunks.isEmpty()) {
      version.ifPresent(at -> records.addTombstone(first, at));
    } else if (former.isEmpty()
        && (records.isDeleted(first, version) || !ReplaceRules.inserts(schema, inherited))) {
      return List.of();
    }
    Map<RecordId, StoredRow> written =
        !isFilled || former.isEmpty() || chunks.isEmpty()
            ? appendAsSent(chunks, inherited, former, rows)
            : appendInheriting(chunks, inherited, former, rows);
    former.forEach(records::remove);
    written.forEach(records::put);
    if (rules == DocumentRules.REPLACEMENTS && schema.tombstoneRetention().isPresent()) {
      ReplaceRules.tombstoneOfRemovedChunk(version, chunks.size())
          .ifPresent(at ->
              former.stream()
                  .filter(id -> !written.containsKey(id))
                  .forEach(id -> records.addTombstone(id, at)));
    }
    return former;
  }

  /** Appends chunks whose inherited columns are null where no present chunk has a value. */
  private Map<RecordId, StoredRow> appendAsSent(
      List<StoredRow> chunks, Set<String> inherited, List<RecordId> former, ResolvedRows rows) {
    Set<String> cleared = new HashSet<>(inherited);
    schema.key().names().forEach(cleared::remove);
    if (rules != DocumentRules.BASIC && ChunkDigest.hasColumn(schema)) {
      // A digest vouches for nothing without its vector, and readers expect no null there.
      cleared.remove(ChunkDigest.COLUMN);
    }
    for (int i = 0; i < former.size() && !cleared.isEmpty(); i++) {
      StoredRow chunk = records.verified(present(former.get(i)));
      cleared.removeIf(name -> !chunk.columns().getVector(name).isNull(chunk.row()));
    }
    boolean keepsNumbers = ReplaceRules.keepsNumbers(schema, inherited);
    Set<RecordId> numbers = Set.copyOf(former);
    Map<RecordId, StoredRow> written = new HashMap<>();
    for (StoredRow chunk : chunks) {
      if (written.isEmpty() || !keepsNumbers || numbers.contains(chunk.id())) {
        written.put(
            chunk.id(),
            cleared.isEmpty()
                ? rows.append(chunk)
                : rows.append(chunk, rows.nulls(), cleared::contains));
      }
    }
    return written;
  }

  /** Appends chunks whose inherited columns have the values of the present chunks. */
  private Map<RecordId, StoredRow> appendInheriting(
      List<StoredRow> chunks, Set<String> inherited, List<RecordId> former, ResolvedRows rows) {
    Set<String> kept = new HashSet<>(inherited);
    Map<RecordId, StoredRow> written = new HashMap<>();
    if (ReplaceRules.keepsNumbers(schema, inherited)) {
      kept.addAll(schema.key().names());
      kept.add(schema.idColumn());
      Map<RecordId, StoredRow> sent = new HashMap<>();
      chunks.forEach(chunk -> sent.put(chunk.id(), chunk));
      for (RecordId id : former) {
        StoredRow change = sent.getOrDefault(id, chunks.get(0));
        written.put(id, rows.append(change, records.verified(present(id)), kept::contains));
      }
      return written;
    }
    schema.key().names().forEach(kept::remove);
    for (StoredRow chunk : chunks) {
      written.put(
          chunk.id(),
          kept.isEmpty()
              ? rows.append(chunk)
              : rows.append(chunk, records.verified(present(former.get(0))), kept::contains));
    }
    return written;
  }

  /** A stored row is valid only until the next one is found, so none is kept. */
  private StoredRow present(RecordId id) {
    return records.find(id).orElseThrow();
  }
}
