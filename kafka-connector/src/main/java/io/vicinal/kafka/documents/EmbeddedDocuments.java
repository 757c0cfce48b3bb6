package io.vicinal.kafka.documents;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import io.vicinal.api.internal.model.TextVectors;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/** Collects changes of documents whose chunks get their vectors here. */
public final class EmbeddedDocuments implements Documents {
  private final ChunkModel model;
  private final String vector;
  private DocumentBatch batch;
  private int embedded;

  /** For a schema with a {@link Chunking}, against which the model was checked. */
  EmbeddedDocuments(
      String collection, CollectionSchema schema, StoredChunks stored, ChunkModel model) {
    this.model = model;
    this.vector = Chunking.in(schema).orElseThrow().vector();
    this.batch = new DocumentBatch(collection, schema, stored, model.tokenCounter(vector));
  }

  @Override
  public void add(Mutation change) {
    add(change, batch);
  }

  /** Adds a change of a document, or the chunks that a message has listed. */
  public static void add(Mutation change, DocumentBatch batch) {
    if (change instanceof Mutation.Replace listed) {
      batch.addChunks(listed);
    } else {
      batch.add(change);
    }
  }

  @Override
  public long bytes() {
    return batch.bytes();
  }

  @Override
  public boolean complete(BooleanSupplier hasTime) {
    List<String> missing = batch.missingTexts();
    while (!missing.isEmpty() && hasTime.getAsBoolean()) {
      List<String> some = missing.subList(0, Math.min(missing.size(), model.chunksPerCall()));
      TextVectors result = TextVectors.of(some, texts -> model.embedChunks(vector, texts));
      batch.supply(result);
      embedded += result.vectors().size();
      missing = missing.subList(some.size(), missing.size());
    }
    return missing.isEmpty();
  }

  /** See {@link DocumentBatch#refusals}. */
  public SortedMap<Integer, VicinalException> refusals() {
    return batch.refusals();
  }

  /** Drops changes by their numbers, or else stays as it was. */
  public void leaveOut(IntPredicate numbers) {
    batch = batch.without(numbers);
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
    return new ChunkCounts(embedded, Math.max(0, (int) all - embedded));
  }
}
