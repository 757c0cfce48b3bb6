package io.vicinal.core.text;

import io.vicinal.api.internal.request.RequestMeter;
import java.util.List;
import java.util.PriorityQueue;

/** Chooses the variants of a word that one index proposes. For one thread. */
final class BestVariants {
  /** So many terms are read between two checks whether the request is still wanted. */
  private static final int TERMS_BETWEEN_CHECKS = 1024;

  private final TermDictionary dictionary;
  private final TermCounts counts;
  private final RequestMeter meter = RequestMeter.current();
  private final PriorityQueue<Variant> worstFirst =
      new PriorityQueue<>(Variant.BEST_FIRST.reversed());
  private int read;

  private BestVariants(TermDictionary dictionary, TermCounts counts) {
    this.dictionary = dictionary;
    this.counts = counts;
  }

  /** At most {@value TextStatistics#PROPOSED_VARIANTS} variants that some counted row has. */
  static List<Variant> of(WordPattern pattern, TermDictionary dictionary, TermCounts counts) {
    BestVariants best = new BestVariants(dictionary, counts);
    pattern.forEach(dictionary, best::offerPresentTerm);
    return List.copyOf(best.worstFirst);
  }

  private void offerPresentTerm(Variant.Kind kind) {
    if (read++ % TERMS_BETWEEN_CHECKS == 0) {
      meter.requireWanted();
    }
    Term term = dictionary.term();
    // Counting may read the postings, so the number of all rows with the term is tested first.
    if (mayBeAmongBest(kind, term.rows())) {
      int rows = counts.rows(term);
      if (rows > 0) {
        worstFirst.add(new Variant(dictionary.text(), kind, rows));
      }
      if (worstFirst.size() > TextStatistics.PROPOSED_VARIANTS) {
        worstFirst.remove();
      }
    }
  }

  private boolean mayBeAmongBest(Variant.Kind kind, int mostRows) {
    if (worstFirst.size() < TextStatistics.PROPOSED_VARIANTS) {
      return true;
    }
    Variant worst = worstFirst.element();
    int steps = worst.kind().steps;
    return kind.steps < steps || (kind.steps == steps && mostRows > worst.rows());
  }
}
