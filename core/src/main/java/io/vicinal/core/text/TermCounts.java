package io.vicinal.core.text;

import java.util.ArrayList;
import java.util.List;

/** Counts the tokens and terms of those rows of an index that BM25's statistics are about. */
interface TermCounts {
  /** The rows that have a token. */
  long documents();

  /** The tokens of all rows. */
  long tokens();

  /** The rows that have a term. */
  int rows(Term term);

  /** The statistics of a query, whose terms and variants are found in a dictionary of the index. */
  default TextStatistics of(QueryTerms query, TermDictionary dictionary) {
    List<Long> frequencies = new ArrayList<>();
    List<List<Variant>> variants = new ArrayList<>();
    for (QueryTerms.QueryTerm term : query.terms()) {
      frequencies.add((long) dictionary.find(term.bytes()).map(this::rows).orElse(0));
      WordPattern pattern = term.pattern();
      variants.add(pattern == null ? List.of() : BestVariants.of(pattern, dictionary, this));
    }
    return new TextStatistics(
        query.settings(), documents(), tokens(), frequencies, query.expands() ? variants : null);
  }
}
