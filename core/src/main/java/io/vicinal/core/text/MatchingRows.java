package io.vicinal.core.text;

import io.vicinal.api.MatchQuery;
import io.vicinal.api.internal.request.RequestMeter;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds all rows that match a query in the indexes of a segment, without scoring them. Immutable.
 */
public record MatchingRows(QueryTerms query, List<TextIndex> indexes) {
  /** So many rows are tried between two checks whether the request is still wanted. */
  private static final int ROWS_BETWEEN_CHECKS = 256;

  /** The most rows that may match, by the dictionaries alone. */
  public long most() {
    long most = 0;
    for (TextIndex index : indexes) {
      TermDictionary dictionary = index.dictionary();
      LongStream sizes =
          query.terms().stream()
              .mapToLong(term -> dictionary.find(term.bytes()).map(Term::rows).orElse(0));
      most += query.needsAll() ? sizes.min().orElse(0) : sizes.sum();
    }
    return most;
  }

  /** The rows, deleted or not, in a bitmap that is the caller's. */
  public RoaringBitmap find() {
    RoaringBitmap found = new RoaringBitmap();
    List<WeightedTerm> unweighted =
        query.terms().stream()
            .map(term -> new WeightedTerm(term.bytes(), 0, term.positions()))
            .toList();
    try (RequestMeter meter = RequestMeter.current().part()) {
      meter.take(PostingCursor.BYTES * query.terms().size());
      for (TextIndex index : indexes) {
        ScoredTerm[] terms =
            WeightedTerm.cursors(unweighted, index, query.needsAll()).stream()
                .sorted(Comparator.comparingInt(term -> term.cursor.size()))
                .toArray(ScoredTerm[]::new);
        if (!query.needsAll()) {
          unite(terms, found, meter);
        } else if (terms.length > 0) {
          intersect(terms, found, meter);
        }
      }
    }
    return found;
  }

  private static void unite(ScoredTerm[] terms, RoaringBitmap found, RequestMeter meter) {
    for (ScoredTerm term : terms) {
      meter.requireWanted();
      RoaringBitmap rows = new RoaringBitmap();
      for (int row = term.cursor.advance(0); row != PostingCursor.END; row = term.cursor.next()) {
        rows.add(row);
      }
      found.or(rows);
    }
  }

  /** The rarest term is the first, and leads. */
  private void intersect(ScoredTerm[] terms, RoaringBitmap found, RequestMeter meter) {
    PhraseCounter phrases = new PhraseCounter(terms);
    PostingCursor lead = terms[0].cursor;
    for (int row = lead.advance(0), tried = 0; row != PostingCursor.END; tried++) {
      if (tried % ROWS_BETWEEN_CHECKS == 0) {
        meter.requireWanted();
      }
      int next = row;
      for (int i = 1; i < terms.length && next == row; i++) {
        next = terms[i].cursor.advance(row);
      }
      if (next == row && (query.operator() == MatchQuery.Operator.ALL || phrases.count() > 0)) {
        found.add(row);
      }
      row = next == row ? lead.next() : lead.advance(next);
    }
  }
}
