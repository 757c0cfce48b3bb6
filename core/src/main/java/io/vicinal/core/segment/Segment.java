package io.vicinal.core.segment;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.Optional;

/**
 * A part of a collection's rows with its indexes. Which of the rows exist, and which of those are
 * deleted, is said by the reader's view and not by the segment.
 */
public interface Segment {
  /** The number of the segment, unique in its collection for ever. */
  long id();

  /** The version of the schema in which it names its columns. */
  SchemaVersion schema();

  /** This segment as it was written, which is another object if it is read in another schema. */
  default Segment stored() {
    return this;
  }

  /** Shows what it stores in a version of the schema other than that of {@link #stored}. */
  ProjectedSegment as(SchemaVersion version);

  /**
   * The index of a vector field, over the rows that have a vector. Only for users of the rows: the
   * vectors may lie in them.
   */
  VectorIndex index(String vectorField);

  /** As {@link VectorIndex#statistics}, without counting as a use of the index. */
  default FieldStatistics statistics(VectorField field) {
    return index(field.name()).statistics(field);
  }

  /** The rows of that index's ordinals; of all rows that a view has, and perhaps of later ones. */
  VectorOrdinals ordinals(String vectorField);

  /** The index of a sparse field, by rows. */
  SparseIndex sparseIndex(String sparseField);

  /** The name under which the segment stores a column, if it has it. */
  default Optional<String> storedName(String column) {
    return Optional.of(column);
  }

  /** The indexes of its text fields, which know the columns by their {@link #storedName}s. */
  TextIndexes textIndexes();

  /** The indexes of its attributes: those that it stores, and those that filters have built. */
  AttributeIndexes attributeIndexes();

  /** The last of {@code rows} that holds that id, or -1; it may be deleted. */
  int find(RecordId id, Rows rows);

  /** Stops using its rows; who else uses them may go on. */
  void release();
}
