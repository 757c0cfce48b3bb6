package io.vicinal.core.analysis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.TextNormalization;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.analysis.Tokens.Token;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the extra terms by which a prefix query finds a word whose stem is shorter than the prefix.
 * The stem of "running" is "run", which does not begin with "runni". For one thread.
 *
 * <p>A word has such a term if at least two of its characters follow the part that it shares with
 * its stem. With a single one, the prefix is the whole word, and so has the word's stem. The term
 * is a mark, the shared part, a second mark, and the ending. The second mark lets a query skip the
 * words that it already finds by their stems.
 */
public final class WholeWords {
  /** The tokenizer of the analyzers that stem never keeps a control character. */
  private static final char MARK = '\1';

  private static final int LEAST_ENDING = 2;
  private static final int ENTRY_BYTES = 96;

  private final TextAnalysis analysis;

  /** Words as they are written, and as they are normalized; null if none are remembered. */
  private final @Nullable Map<String, byte[]> remembered;

  private long rememberedBytes;

  private WholeWords(TextAnalysis analysis, @Nullable Map<String, byte[]> remembered) {
    this.analysis = analysis;
    this.remembered = remembered;
  }

  /** For a few texts. It takes no memory. */
  public static WholeWords of(TextAnalysis analysis) {
    return new WholeWords(analysis, null);
  }

  /** For many texts. It normalizes each different word once, and grows by {@link #bytes}. */
  public static WholeWords remembering(TextAnalysis analysis) {
    return new WholeWords(analysis, new HashMap<>());
  }

  /** About the heap that it takes. */
  public long bytes() {
    return rememberedBytes;
  }

  /** Whether an index has these terms. The indexes that release 0.3.0 can read have none. */
  public static boolean areIndexed(TextAnalysis analysis) {
    return Tokens.areStems(analysis.analyzer())
        && analysis.normalization() != TextNormalization.NONE;
  }

  /** Whether a term of an index that {@linkplain #areIndexed has whole words} is one of them. */
  public static boolean isWord(String term) {
    return !term.isEmpty() && term.charAt(0) == MARK;
  }

  /** The word of such a term. */
  public static String spelling(String term) {
    return term.replace(String.valueOf(MARK), "");
  }

  /** What the term of a word begins with if the word has a prefix, but its stem does not. */
  public static List<String> beginnings(String prefix) {
    return IntStream.range(0, prefix.length())
        .filter(shared -> !Character.isLowSurrogate(prefix.charAt(shared)))
        .mapToObj(shared -> MARK + prefix.substring(0, shared) + MARK + prefix.substring(shared))
        .toList();
  }

  /**
   * Gives a sink all that an index holds of a text: its tokens, and its whole words at the same
   * positions. Returns the number of the tokens alone, which is the text's length for BM25.
   */
  public int split(String text, Tokens.Sink sink) {
    if (!areIndexed(analysis)) {
      return Tokens.split(analysis, text, sink);
    }
    return Tokens.visit(
        analysis,
        text,
        (stem, position, start, end) -> {
          accept(stem, position, sink);
          byte[] word = termOf(stem, text, start, end);
          if (word != null) {
            sink.accept(word, 0, word.length, position);
          }
          return true;
        });
  }

  @SuppressWarnings("ByteBufferBackingArray") // That of a token begins with its array.
  private static void accept(ByteBuffer term, int position, Tokens.Sink sink) {
    sink.accept(term.array(), term.position(), term.limit(), position);
  }

  /** The term of the word between two chars of a text; null if the word's stem is enough. */
  public byte @Nullable [] termOf(ByteBuffer stem, String text, int start, int end) {
    if (plainlyLacksEnding(stem, text, start, end)) {
      return null;
    }
    byte[] word = normalized(text.substring(start, end));
    int shared = ByteBuffer.wrap(word).mismatch(stem);
    if (shared < 0 || shared == word.length) {
      return null;
    }
    while (isContinuation(word[shared])) {
      shared--;
    }
    if (characters(word, shared) < LEAST_ENDING) {
      return null;
    }
    byte[] term = new byte[word.length + 2];
    term[0] = MARK;
    System.arraycopy(word, 0, term, 1, shared);
    term[shared + 1] = MARK;
    System.arraycopy(word, shared, term, shared + 2, word.length - shared);
    return term.length > Tokens.MOST_TERM_BYTES ? null : term;
  }

  /** Decides for most words in ASCII, without normalizing them. */
  private static boolean plainlyLacksEnding(ByteBuffer stem, String text, int start, int end) {
    int at = start;
    for (int i = stem.position(); i < stem.limit() && at < end; i++, at++) {
      if (Character.toLowerCase(text.charAt(at)) != stem.get(i)) {
        break;
      }
    }
    return at == end || (at == end - 1 && text.charAt(at) < 0x80);
  }

  private byte[] normalized(String written) {
    byte[] word = remembered == null ? null : remembered.get(written);
    if (word == null) {
      word = Tokens.unfinishedWord(analysis, written).map(Token::term).orElse("").getBytes(UTF_8);
      if (remembered != null) {
        remembered.put(written, word);
        rememberedBytes += ENTRY_BYTES + Character.BYTES * written.length() + word.length;
      }
    }
    return word;
  }

  private static int characters(byte[] utf8, int from) {
    int count = 0;
    for (int i = from; i < utf8.length; i++) {
      count += isContinuation(utf8[i]) ? 0 : 1;
    }
    return count;
  }

  private static boolean isContinuation(byte utf8) {
    return (utf8 & 0xc0) == 0x80;
  }
}
