package io.vicinal.core.index;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.FieldStatistics;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.MarkedRows;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches the dense vectors of one field in one segment. They are numbered from 0 in the order of
 * their rows, and these ordinals are all that an index knows of records.
 *
 * <p>Thread safe. A search sees every vector that was appended before it began, and may see later
 * ones. It calls predicates on its own thread, with ordinals below {@link #size}.
 */
public interface VectorIndex {
  /** The number of vectors. */
  int size();

  /** How many of the last vectors are not indexed yet, so that every search scans them. */
  int tail();

  /** Copies a vector as the index compares it: under cosine, scaled to length 1. */
  void vector(int ordinal, float[] into);

  /**
   * Prepares a filter for the searches of one batch. The result accepts the same vectors, and is
   * for one thread.
   *
   * @param live those of the matches that are not deleted
   */
  default MarkedRows prepare(MarkedRows live, FilterMatches matches) {
    return live;
  }

  /**
   * Finds about the k nearest accepted vectors: exactly min(k, accepted) of them, some of which may
   * not be the nearest.
   *
   * @param ties which vectors are found where more than are wanted are as near as the last
   * @param accept which vectors count; all if null
   * @param estimatedAccepted about how many are accepted, if not all are
   * @param farthest a distance beyond which vectors may be left out, since other segments have
   *     enough nearer ones; infinite if there is none
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR} for a wrong dimension, or the zero
   *     vector under cosine
   */
  IndexResult search(
      float[] query,
      int k,
      RowOrder ties,
      IndexEffort effort,
      @Nullable IntPredicate accept,
      int estimatedAccepted,
      float farthest);

  /** Whether it reads vectors one by one, so that segments gain from being searched in stages. */
  default boolean prefersStages() {
    return false;
  }

  /**
   * Begins the same search in stages, and announces its first reads. Empty if the index cannot tell
   * what it is going to read.
   */
  default Optional<StagedSearch> begin(
      float[] query,
      int k,
      IndexEffort effort,
      @Nullable IntPredicate accept,
      int estimatedAccepted) {
    return Optional.empty();
  }

  /** Exact searches of the same vectors. */
  ExactSearch exact();

  /** The {@code ef} of a search for k neighbors; empty where all vectors are compared. */
  OptionalInt ef(IndexEffort effort, int k);

  /** Whether a search without a filter compares all vectors, at least for some queries. */
  default boolean mayScan(IndexEffort effort, int k) {
    return ef(effort, k).isEmpty();
  }

  /**
   * Says how {@link #search} would go, without searching.
   *
   * @param accepted about how many vectors are accepted; empty if all are
   */
  SearchForecast forecast(IndexEffort effort, int k, OptionalInt accepted);

  /** Whether searches of the first so many vectors would be faster after {@link #calibrate}. */
  boolean isCalibrationDue(int vectors);

  /**
   * Measures on the first so many vectors which effort gives which recall.
   *
   * @param beforeRow is called between short steps; what it throws ends the calibration
   */
  void calibrate(int vectors, Runnable beforeRow);

  /** Takes the calibration of the same index in another residency. */
  void calibrateAs(VectorIndex same);

  /** Its memory, and its expected recall under an effort. */
  FieldStatistics statistics(SearchEffort effort);

  /** The statistics of the index for the searches of a field that set no effort. */
  default FieldStatistics statistics(VectorField field) {
    return statistics(IndexEffort.of(field).asked());
  }

  /** The heap that it takes. */
  IndexMemory memory();

  /** Whether it reads vectors from its column as it needs them, and holds no copies. */
  boolean isMapped();
}
