package io.vicinal.core.text;

import io.vicinal.api.MatchQuery;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.sparse.NearestRows;
import io.vicinal.core.sparse.SparseResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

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

  /** For each word of the query, its own term and then its variants. */
  private final List<List<WeightedTerm>> words = new ArrayList<>();

  /**
   * A search by the statistics of all shards, whose variants were {@link TextStatistics#chosen}.
   */
  public TextSearch(QueryTerms query, TextStatistics statistics) {
    statistics.requireSettings(query.settings());
    this.query = query;
    this.scores = new Bm25(query.field(), statistics);
    for (int word = 0; word < query.terms().size(); word++) {
      words.add(
          WeightedTerm.of(
              query.terms().get(word),
              statistics.frequency(word),
              statistics.variants(word),
              scores));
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
    int terms = words.stream().mapToInt(List::size).sum();
    try (RequestMeter meter = RequestMeter.current().part()) {
      meter.take(WINDOW_BYTES + PostingCursor.BYTES * terms);
      for (TextIndex index : indexes) {
        Window window = new Window(index, scores, accept, best);
        if (terms == words.size()) {
          searchTerms(ownTerms(), index, window, meter);
        } else if (query.operator() != MatchQuery.Operator.PHRASE) {
          searchVariants(index, window, meter);
        } else {
          searchPhrases(index, () -> new NearestRows(k, ties, best.bound()), accept, meter)
              .forEach(best::offer);
        }
      }
    }
    return best.result();
  }

  private List<WeightedTerm> ownTerms() {
    return words.stream().map(word -> word.get(0)).toList();
  }

  private void searchTerms(
      List<WeightedTerm> wanted, TextIndex index, Window window, RequestMeter meter) {
    List<ScoredTerm> terms = WeightedTerm.cursors(wanted, index, query.needsAll());
    if (!terms.isEmpty()) {
      Runnable scorer = scorer(terms, window);
      while (window.advance(terms, query.needsAll())) {
        meter.requireWanted();
        scorer.run();
      }
    }
  }

  private void searchVariants(TextIndex index, Window window, RequestMeter meter) {
    List<List<ScoredTerm>> found =
        words.stream()
            .map(word -> WeightedTerm.cursors(word, index, false))
            .filter(word -> !word.isEmpty())
            .toList();
    if (found.isEmpty() || (query.needsAll() && found.size() < words.size())) {
      return;
    }
    List<ScoredTerm> terms = found.stream().flatMap(List::stream).toList();
    try (RequestMeter buffers = meter.part()) {
      buffers.take(VariantScorer.bytes(found, window));
      VariantScorer scorer = new VariantScorer(found, query.needsAll(), window);
      while (window.advance(terms, false)) {
        meter.requireWanted();
        scorer.score();
      }
    }
  }

  /** Searches one phrase for each variant of the last word. A row scores by its best phrase. */
  private Map<Integer, Double> searchPhrases(
      TextIndex index, Supplier<NearestRows> rankings, IntPredicate accept, RequestMeter meter) {
    Map<Integer, Double> found = new HashMap<>();
    List<WeightedTerm> phrase = new ArrayList<>(ownTerms());
    for (WeightedTerm last : words.get(words.size() - 1)) {
      phrase.set(phrase.size() - 1, last);
      NearestRows best = rankings.get();
      searchTerms(phrase, index, new Window(index, scores, accept, best), meter);
      SparseResult rows = best.result();
      for (int i = 0; i < rows.size(); i++) {
        found.merge(rows.row(i), (double) -rows.distance(i), Math::max);
      }
    }
    return found;
  }

  private Runnable scorer(List<ScoredTerm> terms, Window window) {
    return switch (query.operator()) {
      case ANY -> new AnyTermScorer(terms, window)::score;
      case ALL -> new AllTermsScorer(terms, window)::score;
      case PHRASE -> new PhraseScorer(terms, window)::score;
    };
  }
}
