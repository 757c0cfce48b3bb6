package io.vicinal.core.engine.view;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.rows.OverlayColumn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.roaringbitmap.RoaringBitmap;

/**
 * Holds the vectors that a backfill has given to rows of a sealed segment since the last
 * checkpoint. Only the log has them on disk. Immutable.
 *
 * @param version the schema in which the field has that name
 * @param filled the rows that have got a vector, deleted or not; never changed
 * @param columns all vectors of the row groups of those rows, by the index of the row group
 */
public record VectorOverlay(
    SchemaVersion version,
    VectorField field,
    RoaringBitmap filled,
    Map<Integer, OverlayColumn> columns) {
  /** Rewrites copy at most so many rows for each filled one. */
  public static final int MOST_COPIED = 16;

  /** By default, a node makes a checkpoint after 256 MiB of log. */
  public static final long MOST_SEGMENT_BYTES = MOST_COPIED * (256L << 20);

  public VectorOverlay {
    columns = Map.copyOf(columns);
  }

  /**
   * Whether a field of some version is incomplete now. A complete field is searched, so its vectors
   * belong in an index.
   */
  public static boolean isAllowed(SchemaVersion version, String field, SchemaVersion current) {
    return new SchemaMapping(current, version)
        .sourceName(List.of(field))
        .filter(name -> !EmbeddingSource.isComplete(current.schema(), name))
        .isPresent();
  }

  /**
   * Whether enough of a segment with so many rows can be filled between two checkpoints to pay for
   * its rewrite. A fill takes the room of all vector fields in the log.
   */
  public static boolean canPay(long rows, CollectionSchema schema) {
    return rows * RowGroupLimits.vectorBytes(schema) <= MOST_SEGMENT_BYTES;
  }

  /** The field in another version of the schema, if that has it. */
  public Optional<VectorField> fieldIn(SchemaVersion other) {
    return other.ref().equals(version.ref())
        ? Optional.of(other.schema().vectorField(field.name()))
        : new SchemaMapping(other, version).sourceColumn(field.name()).map(VectorField.class::cast);
  }

  /** What was filled after an earlier state of this overlay; empty if nothing was. */
  public Optional<VectorOverlay> since(VectorOverlay earlier) {
    Map<Integer, OverlayColumn> changed = new HashMap<>(columns);
    earlier.columns.forEach(changed::remove);
    return changed.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new VectorOverlay(
                version, field, RoaringBitmap.andNot(filled, earlier.filled), changed));
  }

  /** The memory of its columns. */
  public long bytes() {
    return columns.values().stream().mapToLong(OverlayColumn::bytes).sum();
  }

  /** The size of the filled vectors as they were written. */
  public long filledBytes() {
    return filled.getLongCardinality() * field.dimension() * Float.BYTES;
  }

  /** Adds a user to its columns. */
  public void retain() {
    columns.values().forEach(OverlayColumn::retain);
  }

  /** Removes a user from its columns. */
  public void release() {
    columns.values().forEach(OverlayColumn::release);
  }
}
