package io.vicinal.core.analysis;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.api.internal.text.Unicode13;
import java.text.Normalizer;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.jspecify.annotations.Nullable;

/**
 * Gives each character the form in which an analyzer gets it: Unicode's form NFKC, except where
 * that form would join or split words. A character that {@link Unicode13} lacks stays as it is.
 * Thread safe.
 */
final class CharacterForms {
  private static final Map<TextAnalysis, CharacterForms> MADE = new ConcurrentHashMap<>();

  /** The soft hyphen, the word joiners, and the marks of the writing direction. */
  private static final Pattern INVISIBLE =
      Pattern.compile(
          "[\\x{AD}\\x{61C}\\x{200E}\\x{200F}\\x{202A}-\\x{202E}"
              + "\\x{2060}\\x{2066}-\\x{2069}\\x{FEFF}]");

  private static final Pattern APOSTROPHE =
      Pattern.compile("[\\x{B4}\\x{2BC}\\x{2018}\\x{2019}\\x{201B}\\x{2032}]");
  private static final Pattern HYPHEN = Pattern.compile("[\\x{2010}\\x{2011}]");

  /** NFKC splits these vowels of Thai and Lao in two, and no dictionary would know their words. */
  private static final Pattern KEPT = Pattern.compile("[\\x{E33}\\x{EB3}]");

  /** Signs such as ™, ² and ½, but no subscripts, which belong to their formula. */
  private static final Pattern SIGN = Pattern.compile("[\\p{S}\\p{No}&&[^₀-₉]]");

  private static final Pattern WORD_CHARACTER = Pattern.compile("[\\p{L}\\p{Nd}]");
  private static final Pattern LATIN_OR_GREEK =
      Pattern.compile("[\\p{IsLatin}\\p{IsGreek}&&\\p{L}]");
  private static final Pattern ACCENT = Pattern.compile("\\p{InCombiningDiacriticalMarks}");

  /** NFKC spells a few signs as whole phrases, which would multiply the size of a text. */
  private static final int MOST_GROWTH = 6;

  private static final int PAGE_CHARS = 256;

  private final TextAnalysis analysis;
  private final boolean splitsAtPunctuation;

  /** The replacements of single chars, in pages that are filled at their first use. */
  private final AtomicReferenceArray<@Nullable String[]> pages =
      new AtomicReferenceArray<>((Character.MAX_VALUE + 1) / PAGE_CHARS);

  private CharacterForms(TextAnalysis analysis) {
    this.analysis = analysis;
    this.splitsAtPunctuation =
        !EnumSet.of(TextAnalyzer.WHITESPACE, TextAnalyzer.BIGRAM, TextAnalyzer.TRIGRAM)
            .contains(analysis.analyzer());
  }

  static CharacterForms of(TextAnalysis analysis) {
    CharacterForms known = MADE.get(analysis);
    return known == null ? MADE.computeIfAbsent(analysis, CharacterForms::new) : known;
  }

  /** Whether a character may be composed with the one before it. */
  static boolean combines(int character) {
    if (character < 0x300 || !Unicode13.has(character)) {
      return false;
    }
    int type = Character.getType(character);
    boolean isHangulVowelOrFinal = character >= 0x1160 && character <= 0x11FF;
    boolean isHalfWidthVoicing = character == 0xFF9E || character == 0xFF9F;
    return type == Character.NON_SPACING_MARK
        || type == Character.COMBINING_SPACING_MARK
        || isHangulVowelOrFinal
        || isHalfWidthVoicing;
  }

  /** What replaces a cluster of a text; null if the cluster stays. */
  @Nullable String replacement(String text, int from, int to) {
    char first = text.charAt(from);
    if (first == '_') {
      // Markdown puts underscores around words, and Unicode counts them as part of a word.
      boolean isInsideWord =
          from > 0
              && to < text.length()
              && isOfWord(text.codePointBefore(from))
              && isOfWord(text.codePointAt(to));
      return splitsAtPunctuation && !isInsideWord ? " " : null;
    }
    return to - from == 1
        ? page(first / PAGE_CHARS)[first % PAGE_CHARS]
        : replacement(text.substring(from, to));
  }

  private static boolean isOfWord(int character) {
    return (Character.isLetterOrDigit(character) && Unicode13.has(character))
        || combines(character);
  }

  private @Nullable String[] page(int number) {
    @Nullable String[] page = pages.get(number);
    if (page == null) {
      page = new String[PAGE_CHARS];
      for (int i = 0; i < PAGE_CHARS; i++) {
        page[i] = replacement(Character.toString(number * PAGE_CHARS + i));
      }
      pages.set(number, page);
    }
    return page;
  }

  private @Nullable String replacement(String cluster) {
    if (!Unicode13.has(cluster.codePointAt(0))) {
      return null;
    }
    String form = compatible(cluster);
    if (analysis.normalization() == TextNormalization.UNACCENT) {
      form = unaccented(form);
    }
    return form.equals(cluster) ? null : form;
  }

  private static String compatible(String cluster) {
    if (INVISIBLE.matcher(cluster).matches()) {
      return "";
    } else if (APOSTROPHE.matcher(cluster).matches()) {
      return "'";
    } else if (HYPHEN.matcher(cluster).matches()) {
      return "-";
    } else if (cluster.equals("ς")) {
      // The lower case of a final Σ is σ, since the analyzers map one character at a time.
      return "σ";
    }
    String form = Normalizer.normalize(cluster, Normalizer.Form.NFKC);
    if (form.equals(cluster)
        || KEPT.matcher(cluster).lookingAt()
        || form.length() > MOST_GROWTH * cluster.length()) {
      return cluster;
    }
    // "Windows™" and a word with the number of a footnote must still be found by the word.
    return SIGN.matcher(cluster).lookingAt() && WORD_CHARACTER.matcher(form).find()
        ? " " + form + " "
        : form;
  }

  /** Accents go before the stemming, so a word has the same stem with them and without them. */
  private String unaccented(String form) {
    if (!LATIN_OR_GREEK.matcher(form).lookingAt()) {
      return form;
    }
    char[] bare =
        ACCENT
            .matcher(Normalizer.normalize(form, Normalizer.Form.NFD))
            .replaceAll("")
            .toCharArray();
    // Lucene knows the letters that Unicode does not decompose, such as ø, ł and ß.
    char[] folded = new char[4 * bare.length];
    String letters =
        new String(folded, 0, ASCIIFoldingFilter.foldToASCII(bare, 0, folded, 0, bare.length));
    // The Turkish analyzer would make a dotless ı of it.
    return analysis.analyzer() == TextAnalyzer.TURKISH ? letters.replace('I', 'i') : letters;
  }
}
