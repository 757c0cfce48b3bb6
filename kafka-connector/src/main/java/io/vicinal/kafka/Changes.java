package io.vicinal.kafka;

import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.kafka.documents.ChunkCounts;
import java.util.List;

/** Collects the changes of one batch, and makes of them what the collection is sent. */
interface Changes {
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

  /** What is written, once it is complete. */
  List<Mutation> mutations();

  /** Of the {@link #mutations}. */
  default ChunkCounts chunkCounts() {
    return ChunkCounts.NONE;
  }
}
