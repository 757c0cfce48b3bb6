package io.vicinal.core.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds what BM25 needs to know of some live rows for one query. Those of segments and shards add
 * up to those of the collection.
 *
 * @param settings the analysis, k1 and b that they are for
 * @param documents the rows that have a token
 * @param tokens of all these rows
 * @param frequencies for each of the query's {@linkplain QueryTerms terms}, the rows that have it
 * @param variants for each of these terms, the others that it matches; null unless the query is a
 *     prefix or fuzzy query
 */
public record TextStatistics(
    String settings,
    long documents,
    long tokens,
    List<Long> frequencies,
    @Nullable List<List<Variant>> variants) {
  /** Those of no rows, for any query. */
  public static final TextStatistics NONE = new TextStatistics("", 0, 0, List.of(), null);

  /** The most variants of a word that a search uses, beside whole words. */
  static final int SEARCHED_VARIANTS = 50;

  /** The most that a segment or a shard counts. Up to so many, the choice is exact. */
  static final int PROPOSED_VARIANTS = 250;

  /** A word is taken for a stem with a broken ending only if the stem is so much more frequent. */
  private static final int STEM_ODDS = 100;

  /** Copies the lists. */
  public TextStatistics {
    frequencies = List.copyOf(frequencies);
    variants = variants == null ? null : List.copyOf(variants);
  }

  /** Those of these rows and others. */
  public TextStatistics plus(TextStatistics other) {
    if (documents == 0 || other.documents == 0) {
      return documents == 0 ? other : this;
    }
    other.requireSettings(settings);
    List<Long> sums = new ArrayList<>(frequencies.size());
    for (int term = 0; term < frequencies.size(); term++) {
      sums.add(frequency(term) + other.frequency(term));
    }
    return new TextStatistics(
        settings,
        documents + other.documents,
        tokens + other.tokens,
        sums,
        eachTerm(term -> Variant.sum(variants(term), other.variants(term))));
  }

  /** These statistics of one shard, with only the variants that the shard proposes. */
  public TextStatistics proposed() {
    return withVariants(term -> best(variants(term).stream(), PROPOSED_VARIANTS).toList());
  }

  /** These statistics of all shards, with only the variants that are searched, the best first. */
  public TextStatistics chosen() {
    return withVariants(this::chosen);
  }

  /** One stem can have hundreds of whole words, as in Turkish, so they have a higher limit. */
  private List<Variant> chosen(int term) {
    Stream<Variant> words =
        variants(term).stream().filter(each -> each.kind() == Variant.Kind.WHOLE_WORD);
    Stream<Variant> others =
        variants(term).stream()
            .filter(each -> each.kind() != Variant.Kind.WHOLE_WORD)
            .filter(each ->
                each.kind() != Variant.Kind.STEM || each.rows() > STEM_ODDS * frequency(term));
    return best(Stream.concat(best(others, SEARCHED_VARIANTS), words), PROPOSED_VARIANTS).toList();
  }

  private static Stream<Variant> best(Stream<Variant> variants, int most) {
    return variants.sorted(Variant.BEST_FIRST).limit(most);
  }

  private TextStatistics withVariants(IntFunction<List<Variant>> ofTerm) {
    return new TextStatistics(settings, documents, tokens, frequencies, eachTerm(ofTerm));
  }

  private @Nullable List<List<Variant>> eachTerm(IntFunction<List<Variant>> ofTerm) {
    return variants == null ? null : IntStream.range(0, variants.size()).mapToObj(ofTerm).toList();
  }

  long frequency(int term) {
    return documents == 0 ? 0 : frequencies.get(term);
  }

  List<Variant> variants(int term) {
    return variants == null ? List.of() : variants.get(term);
  }

  void requireSettings(String expected) {
    if (documents > 0 && !settings.equals(expected)) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "Cannot match: the text index has just changed; try again");
    }
  }
}
