package io.vicinal.core.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;

/** A term to search for, with its weight and its positions in the query. */
@SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
record WeightedTerm(byte[] bytes, float weight, List<Integer> positions) {
  /** By so much each step from a word lowers the weight of a variant. */
  private static final double DISCOUNT = 0.4;

  /**
   * A word's own term, and then its variants.
   *
   * <p>A variant is weighted as the most frequent term that is at least as near to the word. By its
   * own frequency, a rare misspelling would outweigh the right word. The nearest terms that some
   * row has are not discounted, so a misspelled word counts as much as the others.
   *
   * @param rows that have the word's own term
   * @param variants the best first
   */
  static List<WeightedTerm> of(
      QueryTerms.QueryTerm word, long rows, List<Variant> variants, Bm25 scores) {
    List<Integer> positions = word.positions();
    List<WeightedTerm> terms = new ArrayList<>();
    terms.add(new WeightedTerm(word.bytes(), positions.size() * scores.weight(rows), positions));
    int nearest = rows > 0 || variants.isEmpty() ? 0 : variants.get(0).kind().steps;
    long mostRows = rows;
    for (Variant variant : variants) {
      mostRows = Math.max(mostRows, variant.rows());
      double share = Math.pow(DISCOUNT, variant.kind().steps - nearest);
      float weight = (float) (share * positions.size() * scores.weight(mostRows));
      terms.add(new WeightedTerm(variant.term().getBytes(UTF_8), weight, positions));
    }
    return terms;
  }

  /** New cursors of the terms that an index has; none if it lacks one and a row needs them all. */
  static List<ScoredTerm> cursors(List<WeightedTerm> terms, TextIndex index, boolean needsAll) {
    TermDictionary dictionary = index.dictionary();
    List<ScoredTerm> found = new ArrayList<>();
    for (WeightedTerm term : terms) {
      dictionary
          .find(term.bytes)
          .map(stored ->
              new ScoredTerm(new PostingCursor(index, stored), term.weight, term.positions))
          .ifPresent(found::add);
    }
    return needsAll && found.size() < terms.size() ? List.of() : found;
  }
}
