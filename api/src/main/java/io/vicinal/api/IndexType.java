package io.vicinal.api;

/**
 * The kind of index that a vector field has. It can be {@linkplain VectorDatabase#alterCollection
 * changed} at any time: segments are then indexed again in the background.
 */
public enum IndexType {
  /**
   * {@link #HNSW} while the node's vectors fit its memory, and {@link #IVF} in the large shards
   * once they do not. The default.
   */
  AUTO,

  /** A graph, which is fastest while it and the vectors are in memory. */
  HNSW,

  /**
   * An inverted file: lists of similar vectors with one bit a component, which are read from disk
   * as they are needed. It needs almost no memory, and is built several times faster than a graph.
   */
  IVF
}
