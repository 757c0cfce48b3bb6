package io.vicinal.core.text;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A term of an index that a word of a query matches besides its own term.
 *
 * @param rows the live rows that have the term
 */
public record Variant(String term, Kind kind, long rows) {
  /** The nearest variants come first, and among them the most frequent. */
  static final Comparator<Variant> BEST_FIRST =
      Comparator.comparingInt((Variant variant) -> variant.kind.steps)
          .thenComparingLong(variant -> -variant.rows)
          .thenComparing(Variant::term);

  /** Says how a variant differs from the word. */
  public enum Kind {
    /** It begins with the word. */
    COMPLETION(1),
    /** It stands for a whole word that begins with the word, and whose stem does not. */
    WHOLE_WORD(1),
    /** It differs by one edit. */
    ONE_EDIT(1),
    /** It differs by two edits. */
    TWO_EDITS(2),
    /** The word begins with it, and may have an ending that is unfinished or misspelled. */
    STEM(2),
    /** An unfinished word begins with it, and it is too long to begin many unrelated words. */
    LONG_STEM(2);

    /** How far it is from the word. Each step lowers its weight. */
    final int steps;

    Kind(int steps) {
      this.steps = steps;
    }
  }

  /** The variants of two sets of rows together. */
  static List<Variant> sum(List<Variant> some, List<Variant> others) {
    Map<String, Variant> sums = new HashMap<>();
    for (List<Variant> variants : List.of(some, others)) {
      variants.forEach(variant -> sums.merge(variant.term, variant, Variant::plus));
    }
    return List.copyOf(sums.values());
  }

  private Variant plus(Variant other) {
    return new Variant(term, kind, rows + other.rows);
  }
}
