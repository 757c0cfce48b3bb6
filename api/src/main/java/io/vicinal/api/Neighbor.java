package io.vicinal.api;

import java.util.List;
import java.util.Map;

/**
 * A record found by a search.
 *
 * @param record the record, with the fields that the projection asked for
 * @param distance as {@link Metric} defines it; smaller is nearer
 * @param highlights the matches in the column that a {@linkplain MatchQuery#highlighted
 *     highlighted} query searched, by its name; otherwise empty. The projection need not have that
 *     column
 */
public record Neighbor(
    VectorRecord record, float distance, Map<String, List<Highlight>> highlights) {
  /** Copies the map. */
  public Neighbor {
    highlights = Map.copyOf(highlights);
  }

  /** A neighbor without highlights. */
  public Neighbor(VectorRecord record, float distance) {
    this(record, distance, Map.of());
  }
}
