package io.vicinal.core.engine.search;

import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.rows.RowGroup;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Refers to a row that a search found. It can be read until its search is closed. For one thread.
 */
public interface Hit {
  /** Ties go to the smaller id. */
  Comparator<Hit> NEAREST =
      (one, other) -> {
        int order = Float.compare(one.distance(), other.distance());
        return order != 0 ? order : one.id().compareTo(other.id());
      };

  /** The distance from the query, as the metric defines it. */
  float distance();

  /** The record's. */
  RecordId id();

  /** The group that the row is in, if the request groups. */
  Optional<Object> group();

  /** Copies the vector searched as an index holds it: under cosine scaled to length 1. */
  void copyVector(float[] into);

  /** The record, with the fields that the request asked for. */
  VectorRecord read();

  /** Takes one {@linkplain RowGroup#prefetch step} towards {@link #read}. */
  default void prefetch(int step) {}

  /** Fetches the values of hits together, so that their round trips or cache misses overlap. */
  static void prefetch(List<List<Hit>> hits) {
    for (int step = 0; step < RowGroup.PREFETCH_STEPS; step++) {
      for (List<Hit> ofQuery : hits) {
        for (Hit hit : ofQuery) {
          hit.prefetch(step);
        }
      }
    }
  }
}
