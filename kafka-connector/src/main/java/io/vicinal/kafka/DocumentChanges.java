package io.vicinal.kafka;

import io.vicinal.api.Mutation;
import io.vicinal.kafka.documents.ChunkCounts;
import io.vicinal.kafka.documents.Documents;
import java.util.List;

/** Collects changes of whole documents, and embeds their texts beside the chunked one. */
record DocumentChanges(Documents documents, Embedding embedding) implements Changes {
  /** The next document may add 60 MiB, and a node receives 64 MiB at once. */
  private static final int MAX_BYTES_BEFORE_DOCUMENT = 2 << 20;

  @Override
  public void add(Decoding.Decoded decoded) {
    // Vectors of other fields belong to the document, and each chunk gets a copy.
    documents.add(embedding.complete(List.of(decoded.change())).get(0));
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
  public List<Mutation> mutations() {
    return documents.mutations();
  }

  @Override
  public ChunkCounts chunkCounts() {
    return documents.chunkCounts();
  }
}
