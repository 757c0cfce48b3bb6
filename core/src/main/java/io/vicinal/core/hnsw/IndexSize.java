package io.vicinal.core.hnsw;

/** What an index will take of the heap, for who has to know before it is there. */
public final class IndexSize {
  private IndexSize() {}

  /** The bytes of so many vectors in memory, with their padding. */
  public static long ofVectors(int dimension, int rows) {
    return (long) rows * IndexVectors.width(dimension) * Float.BYTES;
  }
}
