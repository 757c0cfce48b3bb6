package io.vicinal.api;

/**
 * Where searches of sealed segments find the vectors of a field. What they find is the same. The
 * growing segment, and a segment that is being built, have their vectors in memory in any case.
 */
public enum Storage {
  /**
   * In memory, beside the rows on disk. Writes that add records are refused when the memory is
   * full.
   */
  MEMORY,
  /**
   * In the rows on disk, which are mapped. In memory are the graph and the codes on which a search
   * walks; the few vectors that it compares in the end are read. For fields whose {@link
   * Quantization} gives them codes: where there are none, a search reads every vector that it comes
   * to.
   */
  MAPPED,
  /**
   * As {@link #MEMORY} while there is room, and as {@link #MAPPED} in the segments for which there
   * is none. If that is not enough, graphs and codes are read from mapped files, too. The default.
   *
   * <p>Descriptions and the catalog have it as the absence of a storage, so clients and nodes of
   * release 0.1.0 read it as their own default. That release wrote nothing for {@link #MEMORY}
   * either: its fields are read as this one, and are {@linkplain VectorField#equals equal} to it.
   */
  AUTO
}
