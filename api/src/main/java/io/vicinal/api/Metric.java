package io.vicinal.api;

import java.util.Locale;
import java.util.Optional;

/**
 * How near two vectors are. A distance is a float; smaller is nearer, for every metric.
 *
 * <p>The value that a user sees is always the one given here, whatever an index computes
 * internally.
 *
 * <p>A euclidean distance above 1.8e19 is infinite, as is a manhattan distance or an inner product
 * above 3.4e38. An inner product that overflows in both directions is NaN, and sorts last. A
 * euclidean distance below 1e-22 may be 0, and cosine cannot resolve differences of 1e-7.
 */
public enum Metric {
  /** L2 distance, not squared: {@code sqrt(Σ (a_i − b_i)²)}. */
  EUCLIDEAN,
  /** {@code 1 − a·b / (|a|·|b|)}, in [0, 2]. The zero vector has no direction and is refused. */
  COSINE,
  /** {@code −a·b}, the negated inner product; may be negative. */
  DOT,
  /** L1 distance: {@code Σ |a_i − b_i|}. */
  MANHATTAN;

  /** The metric of a name in any letter case: its own, or {@code l2}, {@code ip} or {@code l1}. */
  public static Optional<Metric> named(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "euclidean", "l2" -> Optional.of(EUCLIDEAN);
      case "cosine" -> Optional.of(COSINE);
      case "dot", "ip" -> Optional.of(DOT);
      case "manhattan", "l1" -> Optional.of(MANHATTAN);
      default -> Optional.empty();
    };
  }
}
