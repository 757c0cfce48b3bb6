package io.vicinal.core.engine.view;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.rows.RowVectors;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.core.segment.ProjectedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Shows a sealed segment with a {@link VectorOverlay} to one view. The field of the overlay is
 * searched by an exact scan. Thread safe.
 */
final class OverlaidSegment implements Segment {
  private final Segment base;
  private final Rows rows;
  private final VectorField field;
  private @Nullable RowVectors vectors;
  private @Nullable VectorIndex index;

  OverlaidSegment(Segment base, Rows rows, VectorField field) {
    this.base = base;
    this.rows = rows;
    this.field = field;
  }

  @Override
  public VectorIndex index(String vectorField) {
    return vectorField.equals(field.name()) ? scan() : base.index(vectorField);
  }

  private synchronized VectorIndex scan() {
    if (index == null) {
      index = IndexFormats.scanning(vectors().column());
    }
    return index;
  }

  @Override
  public VectorOrdinals ordinals(String vectorField) {
    return vectorField.equals(field.name()) ? vectors().ordinals() : base.ordinals(vectorField);
  }

  private synchronized RowVectors vectors() {
    if (vectors == null) {
      vectors = new RowVectors(rows, field);
    }
    return vectors;
  }

  @Override
  public AttributeIndexes attributeIndexes() {
    return base.attributeIndexes().without(field.name());
  }

  @Override
  public long id() {
    return base.id();
  }

  @Override
  public SchemaVersion schema() {
    return base.schema();
  }

  @Override
  public Segment stored() {
    return base.stored();
  }

  @Override
  public ProjectedSegment as(SchemaVersion version) {
    return base.as(version);
  }

  @Override
  public FieldStatistics statistics(VectorField vectorField) {
    return base.statistics(vectorField);
  }

  @Override
  public SparseIndex sparseIndex(String sparseField) {
    return base.sparseIndex(sparseField);
  }

  @Override
  public Optional<String> storedName(String column) {
    return base.storedName(column);
  }

  @Override
  public TextIndexes textIndexes() {
    return base.textIndexes();
  }

  @Override
  public int find(RecordId id, Rows visible) {
    return base.find(id, visible);
  }

  @Override
  public void release() {
    base.release();
  }
}
