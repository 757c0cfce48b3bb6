package io.vicinal.kafka;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import java.util.List;

/** Collects changes of documents whose chunks get their vectors here. */
final class EmbeddedDocuments implements Changes {
  private final DocumentBatch batch;
  private final Embedding embedding;
  private final String vector;
  private int embedded;

  /** For a schema with a {@link Chunking}, which the embedding has checked. */
  EmbeddedDocuments(
      String collection, CollectionSchema schema, StoredChunks stored, Embedding embedding) {
    this.embedding = embedding;
    this.vector = Chunking.in(schema).orElseThrow().vector();
    this.batch = new DocumentBatch(collection, schema, stored, embedding.tokenCounter(vector));
  }

  @Override
  public void add(Decoding.Decoded decoded) {
    // Vectors of other fields belong to the document, and each chunk gets a copy.
    add(embedding.complete(List.of(decoded.change())).get(0), batch);
  }

  /** Adds a change of a document, or the chunks that a message has listed. */
  static void add(Mutation change, DocumentBatch batch) {
    if (change instanceof Mutation.Replace listed) {
      batch.addChunks(listed);
    } else {
      batch.add(change);
    }
  }

  @Override
  public boolean isFull(int limit) {
    return batch.bytes() >= Math.min(limit, MAX_BYTES_BEFORE_DOCUMENT);
  }

  @Override
  public boolean complete(Turn turn) {
    List<String> missing = batch.missingTexts();
    while (!missing.isEmpty() && turn.hasTime()) {
      List<String> some = missing.subList(0, Math.min(missing.size(), embedding.chunksPerCall()));
      batch.supply(some, embedding.embedChunks(vector, some));
      embedded += some.size();
      missing = missing.subList(some.size(), missing.size());
    }
    return missing.isEmpty();
  }

  @Override
  public List<Mutation> mutations() {
    return List.copyOf(batch.replacements());
  }

  @Override
  public ChunkCounts chunkCounts() {
    long all =
        batch.replacements().stream()
            .flatMap(document -> document.chunks().stream())
            .filter(chunk -> chunk.vectors().containsKey(vector))
            .count();
    return new ChunkCounts(embedded, (int) all - embedded);
  }
}
