package io.vicinal.core.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.analysis.Tokens;
import io.vicinal.core.analysis.WholeWords;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the {@linkplain Variant variants} of one word of a prefix or fuzzy query.
 *
 * @param term the word's own term
 * @param spelled the term and the ending that the stemmer has removed from it, if any
 * @param prefix what its completions begin with; null for a word that is complete
 * @param edits by how many its variants may differ from the term
 * @param analysis that of the index. A stemmer does not recognize an ending that is misspelled or
 *     unfinished, so the beginnings of the word may be variants too
 */
record WordPattern(
    String term, String spelled, @Nullable String prefix, int edits, TextAnalysis analysis) {
  private static final int LEAST_FOR_ONE_EDIT = 4;
  private static final int LEAST_FOR_TWO_EDITS = 8;
  private static final int SHORTEST_STEM = 3;
  private static final int LONG_STEM = 5;

  /** The edits of a fuzzy term. A number or a code with another digit means something else. */
  static int editsOf(String term) {
    int length = term.codePointCount(0, term.length());
    if (length < LEAST_FOR_ONE_EDIT || term.codePoints().anyMatch(Character::isDigit)) {
      return 0;
    }
    return length < LEAST_FOR_TWO_EDITS ? 1 : 2;
  }

  /** Gives an action the kind of each variant in a dictionary, which then stands at the variant. */
  void forEach(TermDictionary dictionary, Consumer<Variant.Kind> action) {
    EditDistance distance = distance();
    if (prefix != null) {
      complete(prefix, dictionary, () -> action.accept(Variant.Kind.COMPLETION));
      if (WholeWords.areIndexed(analysis)) {
        for (String word : WholeWords.beginnings(prefix)) {
          complete(word, dictionary, () -> action.accept(Variant.Kind.WHOLE_WORD));
        }
      }
    }
    List<String> stems = stems();
    if (isFuzzy()) {
      distance.forEach(
          dictionary,
          other -> {
            int found = toTerm(other, distance);
            if (found == 0 || isWholeWord(other) || isCompletion(other)) {
              return;
            }
            if (found <= edits) {
              action.accept(found == 1 ? Variant.Kind.ONE_EDIT : Variant.Kind.TWO_EDITS);
            } else if (isEditedStem(other, distance) && !stems.contains(other)) {
              action.accept(Variant.Kind.STEM);
            }
          });
    }
    for (String stem : stems) {
      if (toTerm(stem, distance) > edits && dictionary.find(stem.getBytes(UTF_8)).isPresent()) {
        action.accept(isLongStem(stem) ? Variant.Kind.LONG_STEM : Variant.Kind.STEM);
      }
    }
  }

  private void complete(String beginning, TermDictionary dictionary, Runnable action) {
    byte[] start = beginning.getBytes(UTF_8);
    byte[] own = term.getBytes(UTF_8);
    for (boolean hasTerm = dictionary.seekCeiling(start);
        hasTerm && dictionary.startsWith(start);
        hasTerm = dictionary.next()) {
      if (dictionary.compareTo(own) != 0) {
        action.run();
      }
    }
  }

  /** Tests for the word's own term and its variants, for one thread. */
  Predicate<String> matcher(boolean withStems) {
    EditDistance distance = distance();
    List<String> stems = stems();
    return other ->
        isWholeWord(other)
            ? isCompletion(WholeWords.spelling(other))
            : (isCompletion(other)
                || toTerm(other, distance) <= edits
                || (stems.contains(other) && (withStems || isLongStem(other)))
                || (withStems && isEditedStem(other, distance)));
  }

  private boolean isWholeWord(String other) {
    return WholeWords.isWord(other) && WholeWords.areIndexed(analysis);
  }

  private boolean hasStems() {
    return Tokens.areStems(analysis.analyzer());
  }

  /** Without whole words in the index, a prefix can only be compared with the stems. */
  private boolean guessesStems() {
    return prefix != null && !WholeWords.areIndexed(analysis);
  }

  private boolean isLongStem(String stem) {
    return guessesStems() && stem.codePointCount(0, stem.length()) >= LONG_STEM;
  }

  private boolean isFuzzy() {
    return edits > 0 || !spelled.equals(term);
  }

  /** One table gives the distances to the term and to the word as it is spelled. */
  private EditDistance distance() {
    return new EditDistance(spelled, isFuzzy() ? Math.max(1, edits) : 0);
  }

  private int toTerm(String other, EditDistance distance) {
    return distance.to(other, term.codePointCount(0, term.length()));
  }

  /**
   * A typo within a stem can also change how much of the ending the stemmer removes. English makes
   * "wahl" of "wahle", and "whale" of "whale".
   */
  private boolean isEditedStem(String other, EditDistance distance) {
    if (!hasStems() || !isFuzzy()) {
      return false;
    }
    int length = other.codePointCount(0, other.length());
    if (length >= LONG_STEM && (edits > 0 || other.codePointAt(0) == term.codePointAt(0))) {
      return distance.toBeginning(other) == 1;
    }
    // Many stems are near to some beginning of a short term, so only two ends are tried.
    int whole = spelled.codePointCount(0, spelled.length());
    return length >= SHORTEST_STEM
        && (toTerm(other, distance) == 1
            || distance.to(other, whole) == 1
            || (length > SHORTEST_STEM
                && spelled.equals(term)
                && distance.to(other, whole - 1) == 1));
  }

  private boolean isCompletion(String other) {
    return prefix != null && other.startsWith(prefix);
  }

  /**
   * The beginnings of the word that may be its stem. A short stem has at least half of the word's
   * characters, and any other a third. A number or a code has no stem.
   */
  private List<String> stems() {
    int[] word = (prefix != null && guessesStems() ? prefix : term).codePoints().toArray();
    if (!hasStems()
        || !(guessesStems() || isFuzzy())
        || Arrays.stream(word).anyMatch(Character::isDigit)) {
      return List.of();
    }
    int shortest = Math.min((word.length + 1) / 2, Math.max(LONG_STEM, (word.length + 2) / 3));
    // The English stemmer makes "make" of "making", and "studi" of "studying".
    List<String> lastLetters = guessesStems() ? List.of("", "e", "i") : List.of("");
    return IntStream.range(Math.max(SHORTEST_STEM, shortest), word.length)
        .mapToObj(length -> new String(word, 0, length))
        .flatMap(beginning -> lastLetters.stream().map(beginning::concat))
        .filter(stem -> !isCompletion(stem))
        .distinct()
        .toList();
  }
}
