package io.vicinal.kafka;

import io.vicinal.api.Mutation;
import java.util.ArrayList;
import java.util.List;

/** Collects changes of single records, and embeds their texts. */
final class RecordChanges implements Changes {
  private final Embedding embedding;
  private final List<Mutation> complete = new ArrayList<>();

  /** The changes behind those. */
  private final List<Unembedded> unembedded = new ArrayList<>();

  private long bytes;

  RecordChanges(Embedding embedding) {
    this.embedding = embedding;
  }

  @Override
  public void add(Decoding.Decoded change) {
    unembedded.add(change.change());
    bytes += change.bytes();
  }

  @Override
  public boolean isFull(int limit) {
    return bytes >= limit;
  }

  @Override
  public boolean complete(Turn turn) {
    while (!unembedded.isEmpty() && (!embedding.isWanted() || turn.hasTime())) {
      List<Unembedded> some = unembedded.subList(0, embedding.changesPerCall(unembedded.size()));
      complete.addAll(embedding.complete(some));
      some.clear();
    }
    return unembedded.isEmpty();
  }

  @Override
  public List<Mutation> mutations() {
    return complete;
  }
}
