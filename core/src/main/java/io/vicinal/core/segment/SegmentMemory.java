package io.vicinal.core.segment;

/**
 * Memory of the Java heap that sealed segments take; what is read from mapped files is not counted.
 *
 * @param indexes bytes of the indexes of vector fields
 * @param postings cached bytes of those of sparse fields
 * @param keys cached bytes of the rows by key and by attribute, and the checksums of blocks
 */
public record SegmentMemory(long indexes, long postings, long keys) {
  /** That of no segment. */
  public static final SegmentMemory NONE = new SegmentMemory(0, 0, 0);

  /** Bytes of all parts. */
  public long total() {
    return indexes + postings + keys;
  }

  /** The memory of these and other segments. */
  public SegmentMemory plus(SegmentMemory other) {
    return new SegmentMemory(indexes + other.indexes, postings + other.postings, keys + other.keys);
  }
}
