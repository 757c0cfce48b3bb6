package io.vicinal.kafka.documents;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Collects the changes of documents for one batch, and makes changes of chunks of them. */
public sealed interface Documents permits EmbeddedDocuments, FinishedDocuments {
  /** An empty batch, which uses the model only if the schema has a {@link Chunking}. */
  static Documents of(
      String collection, CollectionSchema schema, StoredChunks stored, ChunkModel model) {
    return Chunking.in(schema).isPresent()
        ? new EmbeddedDocuments(collection, schema, stored, model)
        : new FinishedDocuments(schema, stored);
  }

  /**
   * Takes a change of a document, or the chunks that a message has listed.
   *
   * @throws VicinalException if it refuses the change, and stays as it was
   */
  void add(Mutation change);

  /** The size of the batch. */
  long bytes();

  /**
   * Computes the vectors that the chunks lack. It keeps those that it has when it fails.
   *
   * @param hasTime is asked before each call of the model
   * @return false if the time ended first
   */
  boolean complete(BooleanSupplier hasTime);

  /** What is written, once it is complete. */
  List<Mutation> mutations();

  /** Of the {@link #mutations}. */
  ChunkCounts chunkCounts();
}
