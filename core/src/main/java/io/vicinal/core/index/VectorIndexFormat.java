package io.vicinal.core.index;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.VectorField;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.memory.Residency;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/**
 * Stores one kind of index of dense vectors. Such an index also grows in memory before its segment
 * is sealed, and moves between the heap and its files as the memory budget says.
 */
public interface VectorIndexFormat extends IndexFormat<DenseColumn, VectorIndex> {
  /** Begins the index of a growing segment. The same seed and rows give the same index. */
  VectorIndexBuilder builder(VectorField field, long seed);

  /**
   * Whether its indexes are made to be read from disk, and never move to the heap. Such a format
   * scans a growing segment, and builds a merged index anew in bounded memory.
   */
  default boolean staysOnDisk() {
    return false;
  }

  /** The heap that an open index of so many vectors takes even with {@link Residency#NONE}. */
  default long fixedBytes(VectorField field, int vectors) {
    return 0;
  }

  /**
   * Writes the index of a column that has all vectors of a former index, and others among them. It
   * takes the heap of a merge.
   *
   * @param ordinals gives the ordinal in the column of each vector of the former index
   */
  default VectorIndex extend(
      VectorIndex former,
      IntUnaryOperator ordinals,
      DenseColumn column,
      BuildOptions options,
      IndexOutput output) {
    return write(column, options, output);
  }

  /** Whether {@link #extend} saves the work for the former vectors of a field. */
  default boolean canExtend(VectorField field) {
    return false;
  }

  /** The most heap that {@link #merge} takes for so many vectors, the merged index included. */
  long mergeBytes(VectorField field, int vectors, BuildMemory memory);

  /**
   * As {@link VectorIndex#statistics}, for an index that is not open.
   *
   * @param rows those of its segment
   * @param metadata see {@link IndexInput#metadata}
   */
  FieldStatistics storedStatistics(VectorField field, int rows, Optional<StoredJson> metadata);

  /** Opens an index with so much of it on the heap. The residency does not change its results. */
  VectorIndex open(DenseColumn column, IndexInput input, Residency residency);

  /** Opens an index with as little on the heap as possible. */
  @Override
  default VectorIndex open(DenseColumn column, IndexInput input) {
    return open(column, input, Residency.NONE);
  }

  /**
   * Opens an index again with another residency. A format overrides this if it can share parts of
   * the present one, whose searches go on meanwhile.
   */
  default VectorIndex reopen(
      VectorIndex present, DenseColumn column, IndexInput input, Residency residency) {
    return open(column, input, residency);
  }
}
