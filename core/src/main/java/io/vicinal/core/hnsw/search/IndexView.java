package io.vicinal.core.hnsw.search;

import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.IndexVectors;
import org.jspecify.annotations.Nullable;

/** Gives searches and calibration the current state of an index, which may grow meanwhile. */
public interface IndexView {
  /** The vectors of all rows. */
  IndexVectors vectors();

  /** The graph over the linked rows. */
  HnswGraph graph();

  /** The rows below this ordinal are in the graph; the other rows are the <em>tail</em>. */
  int linked();

  /** The quantized vectors that searches compare; null if they compare the full vectors. */
  @Nullable QuantizedVectors codes();

  /** The exact search of the same rows. */
  ExactSearch exact();

  /** The multiple of the k-th rank within which a search expands nodes; infinite if unknown. */
  float slack(int k, int ef);
}
