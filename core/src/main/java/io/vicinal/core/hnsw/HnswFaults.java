package io.vicinal.core.hnsw;

import io.vicinal.core.quantization.CodesVerifier;
import io.vicinal.core.quantization.QuantizedVectors;
import java.util.List;
import java.util.function.IntPredicate;

/** Says what is wrong with an index, to which nobody may add rows meanwhile. */
final class HnswFaults {
  private HnswFaults() {}

  /** What is wrong with the graph, a sentence each; none if it is sound. */
  static List<String> ofGraph(HnswIndex index) {
    return HnswVerifier.faults(index.graph(), index.size());
  }

  /** How many rows of a kind a search cannot come to, whatever its ef. */
  static int unreachable(HnswIndex index, IntPredicate wanted) {
    return HnswVerifier.unreachable(index.graph(), index.size(), wanted);
  }

  /**
   * What is wrong with the codes of about that many rows, a sentence each: that they are not those
   * of the row's vector. None where there are no codes.
   */
  static List<String> ofCodes(HnswIndex index, int sample) {
    QuantizedVectors coded = index.codes();
    return coded == null ? List.of() : CodesVerifier.faults(coded, index.vectors(), sample);
  }
}
