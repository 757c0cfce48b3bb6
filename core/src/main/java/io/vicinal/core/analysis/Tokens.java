package io.vicinal.core.analysis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.api.internal.text.Unicode13;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.analysis.tokenattributes.TermToBytesRefAttribute;
import org.apache.lucene.util.BytesRef;

/** Splits a text into tokens: terms in UTF-8, each at a position. Thread safe. */
public final class Tokens {
  /**
   * Rises whenever a text may get other tokens than before, as by a new release of Lucene. Indexes
   * of another revision are built again.
   */
  public static final int REVISION = 1;

  /** The analyzers cut a word after 255 characters, and a stem may be a little longer. */
  public static final int MOST_TERM_BYTES = 2048;

  /** Letters that continue a word in most scripts, and that no stemmer takes for an ending. */
  private static final String NO_ENDING = "qwqw";

  private Tokens() {}

  /** A term, and its position in a text. */
  public record Token(String term, int position) {}

  /** Takes tokens. */
  @FunctionalInterface
  public interface Sink {
    /**
     * Takes a term, whose bytes are valid during the call.
     *
     * @param position from 0 and never falling; a stop word leaves a gap
     */
    void accept(byte[] bytes, int from, int to, int position);
  }

  /** Takes tokens with their places in the text. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * As {@link Sink#accept}; says whether it wants more.
     *
     * @param term is valid during the call
     * @param start the token's first char in the text; never falling
     * @param end the char after its last
     */
    boolean visit(ByteBuffer term, int position, int start, int end);
  }

  /** Gives a sink the tokens of a text, and says how many they are. */
  public static int split(TextAnalysis analysis, String text, Sink sink) {
    return split(Analyzers.of(analysis.analyzer()), analysis, text, sink);
  }

  private static int split(Analyzer analyzer, TextAnalysis analysis, String text, Sink sink) {
    try (TokenStream stream = analyzer.tokenStream("", NormalizedText.of(text, analysis).text())) {
      TermToBytesRefAttribute term = stream.getAttribute(TermToBytesRefAttribute.class);
      PositionIncrementAttribute step = stream.addAttribute(PositionIncrementAttribute.class);
      stream.reset();
      int count = 0;
      for (int position = -1; stream.incrementToken(); count++) {
        position += step.getPositionIncrement();
        BytesRef bytes = term.getBytesRef();
        sink.accept(bytes.bytes, bytes.offset, bytes.offset + length(bytes), position);
      }
      stream.end();
      return count;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot analyze a text in memory", e);
    }
  }

  /** Gives a visitor the same tokens as {@link #split}, until it wants no more, and counts them. */
  public static int visit(TextAnalysis analysis, String text, Visitor visitor) {
    NormalizedText normalized = NormalizedText.of(text, analysis);
    try (TokenStream stream =
        Analyzers.of(analysis.analyzer()).tokenStream("", normalized.text())) {
      TermToBytesRefAttribute term = stream.getAttribute(TermToBytesRefAttribute.class);
      PositionIncrementAttribute step = stream.addAttribute(PositionIncrementAttribute.class);
      OffsetAttribute place = stream.addAttribute(OffsetAttribute.class);
      stream.reset();
      boolean wantsMore = true;
      int count = 0;
      for (int position = -1; wantsMore && stream.incrementToken(); count++) {
        position += step.getPositionIncrement();
        BytesRef bytes = term.getBytesRef();
        ByteBuffer buffer = ByteBuffer.wrap(bytes.bytes, bytes.offset, length(bytes));
        wantsMore =
            visitor.visit(
                buffer,
                position,
                normalized.start(place.startOffset()),
                normalized.end(place.endOffset()));
      }
      stream.end();
      return count;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot analyze a text in memory", e);
    }
  }

  /** The tokens of a short text, such as a query. A {@link Visitor} may call this. */
  public static List<Token> of(TextAnalysis analysis, String text) {
    return of(analysis.analyzer(), analysis, text);
  }

  private static List<Token> of(TextAnalyzer analyzer, TextAnalysis analysis, String text) {
    List<Token> tokens = new ArrayList<>();
    split(
        Analyzers.nested(analyzer),
        analysis,
        text,
        (bytes, from, to, position) ->
            tokens.add(new Token(new String(bytes, from, to - from, UTF_8), position)));
    return tokens;
  }

  /**
   * The last word of a text as the beginning of longer words: normalized like a term, but neither
   * stemmed nor dropped as a stop word. It is empty if the text does not end within a word, or if
   * the analyzer does not split it into words.
   */
  public static Optional<Token> unfinishedWord(TextAnalysis analysis, String text) {
    // The Indonesian stemmer folds nothing, and removes beginnings by the number of syllables.
    TextAnalyzer analyzer =
        analysis.analyzer() == TextAnalyzer.INDONESIAN
            ? TextAnalyzer.STANDARD
            : analysis.analyzer();
    // Stemmers also fold accents and double letters, which Analyzer.normalize leaves out.
    List<Token> tokens = of(analyzer, analysis, text + NO_ENDING);
    Token last = tokens.isEmpty() ? new Token("", 0) : tokens.get(tokens.size() - 1);
    if (last.term().equals(NO_ENDING) && tokens.size() > 1 && endsInLetter(text)) {
      // Scripts such as Katakana and Thai end a word before a Latin letter.
      return Optional.of(tokens.get(tokens.size() - 2))
          .filter(word -> word.position() == last.position() - 1);
    }
    int length = last.term().length() - NO_ENDING.length();
    return length > 0 && last.term().endsWith(NO_ENDING)
        ? Optional.of(new Token(last.term().substring(0, length), last.position()))
        : Optional.empty();
  }

  /**
   * The words of a short text from which the stemmer removes an ending, by their terms. They are
   * normalized like terms. A term that several words have gets the first.
   */
  public static Map<String, String> withEndings(TextAnalysis analysis, String text) {
    if (!areStems(analysis.analyzer())) {
      return Map.of();
    }
    Map<String, String> written = new HashMap<>();
    visit(
        analysis,
        text,
        (term, position, start, end) -> {
          written.putIfAbsent(UTF_8.decode(term).toString(), text.substring(start, end));
          return true;
        });
    Map<String, String> words = new HashMap<>();
    written.forEach((term, word) ->
        unfinishedWord(analysis, word)
            .filter(whole -> whole.term().startsWith(term))
            .ifPresent(whole -> words.put(term, whole.term())));
    return Collections.unmodifiableMap(words);
  }

  private static boolean endsInLetter(String text) {
    int last = text.codePointBefore(text.length());
    return Character.isAlphabetic(last) && Unicode13.has(last);
  }

  /** Whether the terms of an analyzer are stems, which may be shorter than their words. */
  public static boolean areStems(TextAnalyzer analyzer) {
    return switch (analyzer) {
      case STANDARD, WHITESPACE, BIGRAM, TRIGRAM, CJK, THAI -> false;
      default -> true;
    };
  }

  private static int length(BytesRef term) {
    return Math.min(term.length, MOST_TERM_BYTES);
  }
}
