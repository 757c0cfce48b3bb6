package io.vicinal.core.index;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IndexType;
import java.util.function.BooleanSupplier;

/** Names the newest layout of index files that every reader of a segment understands. */
public enum IndexRevision {
  /** The layout of format version 16 and earlier. */
  INITIAL(1),

  /** From format version 17 on, the lists of an inverted file are divided into cells. */
  CELLS(2);

  private final int ivfVersion;

  IndexRevision(int ivfVersion) {
    this.ivfVersion = ivfVersion;
  }

  /** The version in the header of an inverted file. */
  public int ivfVersion() {
    return ivfVersion;
  }

  /** The newest revision for readers of a version of the inverted file. */
  public static IndexRevision ofIvfVersion(long version) {
    return version >= CELLS.ivfVersion ? CELLS : INITIAL;
  }

  /**
   * The revision of segments that a client builds for a collection.
   *
   * @param usesCells asks the nodes, and is called only if the segments will have an inverted file
   */
  public static IndexRevision forUpload(CollectionSchema schema, BooleanSupplier usesCells) {
    boolean hasIvf =
        schema.vectorFields().stream().anyMatch(field -> field.index() == IndexType.IVF);
    return hasIvf && usesCells.getAsBoolean() ? CELLS : INITIAL;
  }
}
