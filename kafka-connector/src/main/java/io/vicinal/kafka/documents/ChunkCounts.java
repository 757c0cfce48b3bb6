package io.vicinal.kafka.documents;

/**
 * How many chunks got a vector.
 *
 * @param embedded from the model
 * @param reused from a chunk with the same text
 */
public record ChunkCounts(int embedded, int reused) {
  /** Of a batch that embeds no chunks. */
  public static final ChunkCounts NONE = new ChunkCounts(0, 0);
}
