package io.vicinal.kafka.batch;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.kafka.consumer.Turn;
import io.vicinal.kafka.documents.ChunkCounts;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.IntPredicate;

/** Collects the changes of one batch, and builds the mutations that are sent to the collection. */
public interface Changes {
  /**
   * Takes a change, or else stays as it was.
   *
   * @throws VicinalException which may {@linkplain Decoding#blamesMessage blame the message}
   */
  void add(Decoding.Decoded change);

  /** Whether it has so many bytes, or as many as it can take. */
  boolean isFull(int bytes);

  /**
   * Computes the vectors that the changes lack. It keeps those that it has when it fails.
   *
   * @return false if the turn ended first
   */
  boolean complete(Turn turn);

  /** Whether {@link #complete} embeds texts, which an endpoint may refuse. */
  boolean embeds();

  /**
   * The errors of the changes whose texts an endpoint has refused.
   *
   * @return by the number of each change: the first one that was added has 0
   */
  SortedMap<Integer, VicinalException> refusals();

  /** Drops changes by their numbers, or else stays as it was. The others keep their numbers. */
  void leaveOut(IntPredicate numbers);

  /** What is written, once it is complete. */
  List<Mutation> mutations();

  /** Of the {@link #mutations}. */
  default ChunkCounts chunkCounts() {
    return ChunkCounts.NONE;
  }

  /** The model of each field with a source whose vectors were all computed here. */
  default Map<String, String> models(CollectionSchema schema) {
    return Map.of();
  }
}
