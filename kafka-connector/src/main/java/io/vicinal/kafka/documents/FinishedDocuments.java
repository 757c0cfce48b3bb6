package io.vicinal.kafka.documents;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import io.vicinal.client.MutationSize;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Collects changes of documents whose messages bring the chunks with their vectors. */
final class FinishedDocuments implements Documents {
  private final CollectionSchema schema;
  private final DocumentKey key;
  private final StoredChunks stored;
  private final List<Mutation> mutations = new ArrayList<>();
  private long bytes;

  FinishedDocuments(CollectionSchema schema, StoredChunks stored) {
    this.schema = schema;
    this.key = DocumentKey.of(schema);
    this.stored = stored;
  }

  @Override
  public void add(Mutation change) {
    List<Mutation> ofChunks = ofChunks(change);
    ofChunks.forEach(each -> each.check(schema));
    long size = ofChunks.stream().mapToLong(this::size).sum();
    if (size > DocumentBatch.MAX_DOCUMENT_BYTES) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "Cannot write %s: its chunks have %d bytes; expected at most %d, so divide the document"
              .formatted(change.id(), size, DocumentBatch.MAX_DOCUMENT_BYTES));
    }
    mutations.addAll(ofChunks);
    bytes += size;
  }

  private List<Mutation> ofChunks(Mutation change) {
    if (change instanceof Mutation.Delete delete) {
      return List.of(new Mutation.Replace(key.chunk(delete.id(), 0), List.of(), delete.version()));
    }
    if (change instanceof Mutation.Partial patch) {
      VectorRecord values = patch.changes();
      return possibleChunks(key.chunk(patch.id(), 0)).stream()
          .map(id ->
              new VectorRecord(id, values.vectors(), values.sparseVectors(), values.attributes()))
          .<Mutation>map(chunk -> patch.with(chunk, patch.removed()))
          .toList();
    }
    return List.of(change);
  }

  /** The stored chunks, and those of this batch. A patch of one that is gone does nothing. */
  private Set<RecordId> possibleChunks(RecordId first) {
    Set<RecordId> ids = new LinkedHashSet<>();
    stored.scan(
        ScanRequest.ALL.where(key.around(List.of(first))).returning(Projection.of()),
        chunk -> ids.add(chunk.id()));
    for (Mutation earlier : mutations) {
      if (earlier instanceof Mutation.Replace replace && replace.id().equals(first)) {
        replace.chunks().forEach(chunk -> ids.add(chunk.id()));
      }
    }
    return ids;
  }

  /** Every row has room for all vectors, whether or not it has them. */
  private long size(Mutation change) {
    long room = MutationSize.ofVectors(schema);
    if (!(change instanceof Mutation.Replace replace)) {
      return room + MutationSize.of(change);
    }
    return room
        + replace.chunks().stream()
            .map(each ->
                new VectorRecord(each.id(), Map.of(), each.sparseVectors(), each.attributes()))
            .mapToLong(each -> room + MutationSize.of(new Mutation.Upsert(each)))
            .sum();
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public boolean complete(BooleanSupplier hasTime) {
    return true;
  }

  @Override
  public List<Mutation> mutations() {
    return mutations;
  }

  @Override
  public ChunkCounts chunkCounts() {
    return ChunkCounts.NONE;
  }
}
