package io.vicinal.core.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds what BM25 needs to know of some live rows for one query. Those of segments and shards add
 * up to those of the collection.
 *
 * @param settings the analysis, k1 and b that they are for
 * @param documents the rows that have a token
 * @param tokens of all these rows
 * @param frequencies for each of the query's {@linkplain QueryTerms terms}, the rows that have it
 */
public record TextStatistics(String settings, long documents, long tokens, List<Long> frequencies) {
  /** Those of no rows, for any query. */
  public static final TextStatistics NONE = new TextStatistics("", 0, 0, List.of());

  /** Copies the list. */
  public TextStatistics {
    frequencies = List.copyOf(frequencies);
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
    return new TextStatistics(settings, documents + other.documents, tokens + other.tokens, sums);
  }

  long frequency(int term) {
    return documents == 0 ? 0 : frequencies.get(term);
  }

  void requireSettings(String expected) {
    if (documents > 0 && !settings.equals(expected)) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "Cannot match: the text index has just changed; try again");
    }
  }
}
