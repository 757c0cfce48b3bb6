package io.vicinal.stores;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Metric;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A document that a search found.
 *
 * @param id for a composite key, its JSON array
 * @param metadata strings, numbers, booleans, lists and maps; a key whose value is null is absent
 * @param vector present if the search asked for it
 * @param distance to the query, by the metric
 */
public record Hit(
    String id,
    @Nullable String text,
    Map<String, Object> metadata,
    Optional<DenseVector> vector,
    Metric metric,
    float distance) {

  /** The cosine or the inner product; for the other metrics, a score from 1 down to 0. */
  public double similarity() {
    return switch (metric) {
      case COSINE -> 1.0 - distance;
      case DOT -> 0.0 - distance;
      case EUCLIDEAN, MANHATTAN -> 1 / (1.0 + distance);
    };
  }
}
