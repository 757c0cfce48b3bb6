package io.vicinal.kafka.batch;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.kafka.consumer.Turn;
import io.vicinal.kafka.embed.Embedding;
import io.vicinal.kafka.embed.Unembedded;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Collects changes of single records, and embeds their texts. */
public final class RecordChanges implements Changes {
  private final Embedding embedding;

  /** By their numbers, as the refusals are. */
  private final SortedMap<Integer, Mutation> complete = new TreeMap<>();

  private final SortedMap<Integer, VicinalException> refusals = new TreeMap<>();

  /** The changes behind those. */
  private final List<Unembedded> unembedded = new ArrayList<>();

  private final Embedding.Computed computed = new Embedding.Computed();
  private int completed;
  private long bytes;

  /** Creates an empty list of changes. */
  public RecordChanges(Embedding embedding) {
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
      int first = completed;
      for (Mutation change :
          embedding.complete(
              some, computed, (index, error) -> refusals.put(first + index, error))) {
        complete.put(completed++, change);
      }
      some.clear();
    }
    return unembedded.isEmpty();
  }

  @Override
  public Map<String, String> models(CollectionSchema schema) {
    return embedding.models(schema);
  }

  @Override
  public boolean embeds() {
    return embedding.isWanted();
  }

  @Override
  public SortedMap<Integer, VicinalException> refusals() {
    return new TreeMap<>(refusals);
  }

  @Override
  public void leaveOut(IntPredicate numbers) {
    complete.keySet().removeIf(numbers::test);
    refusals.keySet().removeIf(numbers::test);
  }

  @Override
  public List<Mutation> mutations() {
    return List.copyOf(complete.values());
  }
}
