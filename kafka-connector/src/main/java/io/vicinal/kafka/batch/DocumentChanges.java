package io.vicinal.kafka.batch;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.kafka.consumer.Turn;
import io.vicinal.kafka.documents.ChunkCounts;
import io.vicinal.kafka.documents.Documents;
import io.vicinal.kafka.documents.EmbeddedDocuments;
import io.vicinal.kafka.embed.Embedding;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.IntPredicate;

/** Collects changes of whole documents, and embeds the text fields that are not chunked. */
record DocumentChanges(Documents documents, Embedding embedding) implements Changes {
  /** The next document may add 60 MiB, and a node receives 64 MiB at once. */
  private static final int MAX_BYTES_BEFORE_DOCUMENT = 2 << 20;

  @Override
  public void add(Decoding.Decoded decoded) {
    // Vectors of other fields belong to the document, and each chunk gets a copy.
    documents.add(embedding.complete(decoded.change()));
  }

  @Override
  public boolean isFull(int limit) {
    return documents.bytes() >= Math.min(limit, MAX_BYTES_BEFORE_DOCUMENT);
  }

  @Override
  public boolean complete(Turn turn) {
    return documents.complete(turn::hasTime);
  }

  @Override
  public Map<String, String> models(CollectionSchema schema) {
    // The vectors of chunks are proven by their digests.
    Map<String, String> models = new HashMap<>(embedding.models(schema));
    models.keySet().retainAll(embedding.textsBesideChunks(schema).keySet());
    return models;
  }

  @Override
  public boolean embeds() {
    return documents instanceof EmbeddedDocuments;
  }

  @Override
  public SortedMap<Integer, VicinalException> refusals() {
    return documents instanceof EmbeddedDocuments embedded
        ? embedded.refusals()
        : Collections.emptySortedMap();
  }

  @Override
  public void leaveOut(IntPredicate numbers) {
    ((EmbeddedDocuments) documents).leaveOut(numbers);
  }

  @Override
  public List<Mutation> mutations() {
    return documents.mutations();
  }

  @Override
  public ChunkCounts chunkCounts() {
    return documents.chunkCounts();
  }
}
