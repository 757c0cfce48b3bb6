package io.vicinal.core.text;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.sparse.NearestRows;
import io.vicinal.core.sparse.SparseResult;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Finds the rows with the best BM25 scores for one query, exactly. Immutable.
 *
 * <p>Rows are searched in windows. The skip tables bound each term's score in a window, so most
 * postings of common terms are never decoded (block-max MaxScore; Ding and Suel, SIGIR 2011).
 */
public final class TextSearch {

  private static final long WINDOW_BYTES = 24L * Window.ROWS;

  private final QueryTerms query;
  private final Bm25 scores;
  private final float[] weights;

  /** A search by the statistics of the whole collection. */
  public TextSearch(QueryTerms query, TextStatistics statistics) {
    statistics.requireSettings(query.settings());
    this.query = query;
    this.scores = new Bm25(query.field(), statistics);
    this.weights = new float[query.terms().size()];
    for (int term = 0; term < weights.length; term++) {
      int repetitions = query.terms().get(term).positions().size();
      weights[term] = repetitions * scores.weight(statistics.frequency(term));
    }
  }

  /**
   * The best k rows of the indexes of a segment. A distance is a negated score.
   *
   * @param farthest a distance beyond which no row is wanted
   */
  public SparseResult best(
      List<TextIndex> indexes, int k, IntPredicate accept, RowOrder ties, float farthest) {
    NearestRows best = new NearestRows(k, ties, farthest);
    try (RequestMeter meter = RequestMeter.current().part()) {
      meter.take(WINDOW_BYTES + PostingCursor.BYTES * weights.length);
      for (TextIndex index : indexes) {
        List<ScoredTerm> terms = query.termsIn(index, term -> weights[term]);

        if (!terms.isEmpty()) {
          Window window = new Window(index, scores, accept, best);
          Runnable scorer = scorer(terms, window);
          while (window.advance(terms, query.needsAll())) {
            meter.requireWanted();
            scorer.run();
          }
        }
      }
    }
    return best.result();
  }

  private Runnable scorer(List<ScoredTerm> terms, Window window) {
    return switch (query.operator()) {
      case ANY -> new AnyTermScorer(terms, window)::score;
      case ALL -> new AllTermsScorer(terms, window)::score;
      case PHRASE -> new PhraseScorer(terms, window)::score;
    };
  }
}
