package io.vicinal.core.flat;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.SearchEffort;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.exact.QuantizedTail;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.SearchForecast;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.MappedVectors;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Answers every search exactly. Thread safe. */
final class FlatIndex implements VectorIndex {
  private final IndexVectors vectors;
  private final @Nullable QuantizedTail codes;
  private final ExactSearch exact;

  FlatIndex(IndexVectors vectors) {
    this(vectors, null);
  }

  /** An index that rules most vectors out by their codes. */
  FlatIndex(IndexVectors vectors, @Nullable QuantizedTail codes) {
    this.vectors = vectors;
    this.codes = codes;
    this.exact = new ExactSearch(vectors, codes);
  }

  @Override
  public int size() {
    return vectors.size();
  }

  @Override
  public int tail() {
    return 0;
  }

  @Override
  public void vector(int ordinal, float[] into) {
    vectors.copy(Objects.checkIndex(ordinal, size()), into);
  }

  @Override
  public IndexResult search(
      float[] query,
      int k,
      RowOrder ties,
      IndexEffort effort,
      @Nullable IntPredicate accept,
      int estimatedAccepted,
      float farthest) {
    return exact.nearest(query, k, ties, accept);
  }

  @Override
  public ExactSearch exact() {
    return exact;
  }

  @Override
  public OptionalInt ef(IndexEffort effort, int k) {
    return OptionalInt.empty();
  }

  @Override
  public SearchForecast forecast(IndexEffort effort, int k, OptionalInt accepted) {
    return new SearchForecast(
        Map.of(), OptionalInt.empty(), OptionalDouble.empty(), Optional.empty());
  }

  @Override
  public boolean isCalibrationDue(int count) {
    return false;
  }

  @Override
  public void calibrate(int count, Runnable beforeRow) {
    // The recall is 1 at any effort.
  }

  @Override
  public void calibrateAs(VectorIndex same) {
    // As above.
  }

  @Override
  public FieldStatistics statistics(SearchEffort effort) {
    return new FieldStatistics(memory(), 0, 0);
  }

  @Override
  public IndexMemory memory() {
    return new IndexMemory(vectors.memoryBytes(), codes == null ? 0 : codes.memoryBytes(), 0);
  }

  @Override
  public boolean isMapped() {
    return vectors instanceof MappedVectors;
  }
}
