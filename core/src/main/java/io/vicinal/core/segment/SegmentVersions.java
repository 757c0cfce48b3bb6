package io.vicinal.core.segment;

import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.index.IndexRevision;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Chooses the format version of a segment. A large segment gets version 2, which is opened without
 * reading its rows and indexes. A small segment gets version 1, since reading it whole costs as
 * much as reading a range. Only version 2 can name a schema, so every segment of a later schema
 * than the first gets version 2.
 *
 * @param allowsVersion2 whether every node that may get the segment reads version 2
 * @param indexRevision the layout of indexes that all these nodes read
 */
public record SegmentVersions(
    BooleanSupplier allowsVersion2, Supplier<IndexRevision> indexRevision) {
  /** For a database that shares its segments with no older release. */
  public static final SegmentVersions ALL =
      new SegmentVersions(() -> true, () -> IndexRevision.CELLS);

  /** For segments that are built for a database of any release. */
  public static final SegmentVersions OLDEST =
      new SegmentVersions(() -> false, () -> IndexRevision.INITIAL);

  /** A smaller file is read whole when it is opened. */
  public static final long LEAST_BYTES = 256 << 10;

  /** Whether a segment with these files needs the files of version 2, and lacks them. */
  boolean needsVersion2(SegmentDescriptor segment, SchemaVersion schema) {
    boolean isLarge =
        segment.files().values().stream().anyMatch(file -> file.length() >= LEAST_BYTES);
    return segment.layout().isEmpty()
        && (schema.id() > 0 || (isLarge && allowsVersion2.getAsBoolean()));
  }
}
