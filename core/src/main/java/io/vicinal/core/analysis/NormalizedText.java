package io.vicinal.core.analysis;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.internal.rules.TextAnalysis;
import java.util.Arrays;

/**
 * Normalizes a text, and maps the offsets of its tokens back to the stored text. Immutable.
 *
 * <p>The text is replaced in <em>clusters</em>, each of which is a character with its combining
 * marks. A token that has any part of a replacement covers that whole cluster.
 */
final class NormalizedText {
  /** Unicode's stream-safe limit (UAX #15). Sorting the marks of a cluster takes quadratic time. */
  private static final int MOST_MARKS = 30;

  private final String text;

  /** For each replaced cluster, its start and its end in the normalized text. */
  private final Ranges replacements;

  /** The same clusters in the stored text. */
  private final Ranges sources;

  private NormalizedText(String text, Ranges replacements, Ranges sources) {
    this.text = text;
    this.replacements = replacements;
    this.sources = sources;
  }

  static NormalizedText of(String stored, TextAnalysis analysis) {
    boolean isThai = analysis.analyzer() == TextAnalyzer.THAI;
    return normalize(isThai ? StableWordBreaks.mask(stored) : stored, analysis);
  }

  private static NormalizedText normalize(String stored, TextAnalysis analysis) {
    Ranges replacements = new Ranges();
    Ranges sources = new Ranges();
    if (analysis.normalization() == TextNormalization.NONE) {
      return new NormalizedText(stored, replacements, sources);
    }
    CharacterForms forms = CharacterForms.of(analysis);
    StringBuilder text = new StringBuilder(0);
    int copied = 0;
    for (int from = 0, to; from < stored.length(); from = to) {
      to = endOfCluster(stored, from);
      String form = forms.replacement(stored, from, to);
      if (form != null) {
        text.append(stored, copied, from).append(form);
        copied = to;
        // A replacement of the same single char moves no offset.
        if (to - from != 1 || form.length() != 1) {
          replacements.add(text.length() - form.length(), text.length());
          sources.add(from, to);
        }
      }
    }
    String whole = copied == 0 ? stored : text.append(stored, copied, stored.length()).toString();
    return new NormalizedText(whole, replacements, sources);
  }

  /** A run of underscores is one cluster. */
  private static int endOfCluster(String text, int from) {
    int first = text.codePointAt(from);
    int end = from + Character.charCount(first);
    while (first == '_' && end < text.length() && text.charAt(end) == '_') {
      end++;
    }
    for (int marks = 0; first != '_' && marks < MOST_MARKS && end < text.length(); marks++) {
      int next = text.codePointAt(end);
      if (!CharacterForms.combines(next)) {
        break;
      }
      end += Character.charCount(next);
    }
    return end;
  }

  String text() {
    return text;
  }

  /** Where a token that starts at an offset of {@link #text} starts in the stored text. */
  int start(int offset) {
    int last = replacements.lastStartingBy(offset);
    return last >= 0 && offset < replacements.end(last) ? sources.start(last) : after(last, offset);
  }

  /** Where a token that ends at an offset of {@link #text} ends in the stored text. */
  int end(int offset) {
    int last = replacements.lastStartingBy(offset - 1);
    return last >= 0 && offset < replacements.end(last) ? sources.end(last) : after(last, offset);
  }

  private int after(int cluster, int offset) {
    return cluster < 0 ? offset : sources.end(cluster) + offset - replacements.end(cluster);
  }

  /** Holds ascending ranges of chars, which may be empty. */
  private static final class Ranges {
    private int[] bounds = {};
    private int count;

    void add(int start, int end) {
      if (2 * count == bounds.length) {
        bounds = Arrays.copyOf(bounds, Math.max(16, 2 * bounds.length));
      }
      bounds[2 * count] = start;
      bounds[2 * count++ + 1] = end;
    }

    int start(int range) {
      return bounds[2 * range];
    }

    int end(int range) {
      return bounds[2 * range + 1];
    }

    /** The last range that starts at an offset or before it; −1 if there is none. */
    int lastStartingBy(int offset) {
      int low = -1;
      for (int high = count - 1; low < high; ) {
        int middle = (low + high + 1) >>> 1;
        if (start(middle) <= offset) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      return low;
    }
  }
}
