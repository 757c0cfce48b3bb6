package io.vicinal.core.analysis;

import io.vicinal.api.internal.rules.TextAnalysis;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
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

  private Tokens() {}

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
    String normalized = NormalizedText.of(text, analysis).text();
    try (TokenStream stream = Analyzers.of(analysis.analyzer()).tokenStream("", normalized)) {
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

  /** Gives a visitor the same tokens as {@link #split}, until it wants no more. */
  public static void visit(TextAnalysis analysis, String text, Visitor visitor) {
    NormalizedText normalized = NormalizedText.of(text, analysis);
    try (TokenStream stream =
        Analyzers.of(analysis.analyzer()).tokenStream("", normalized.text())) {
      TermToBytesRefAttribute term = stream.getAttribute(TermToBytesRefAttribute.class);
      PositionIncrementAttribute step = stream.addAttribute(PositionIncrementAttribute.class);
      OffsetAttribute place = stream.addAttribute(OffsetAttribute.class);
      stream.reset();
      boolean wantsMore = true;
      for (int position = -1; wantsMore && stream.incrementToken(); ) {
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
    } catch (IOException e) {
      throw new UncheckedIOException("cannot analyze a text in memory", e);
    }
  }

  private static int length(BytesRef term) {
    return Math.min(term.length, MOST_TERM_BYTES);
  }
}
