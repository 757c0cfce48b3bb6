package io.vicinal.api.internal.document;

import io.vicinal.api.Chunking;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.Gap.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Splits a text into chunks that a model reads whole. Immutable.
 *
 * <p>Filling each chunk would let one edit move all later cuts, and all later chunks would be
 * embedded again. So cuts are <em>content-defined</em>, as in LBFS (Muthitacharoen et al., SOSP
 * 2001): whether a chunk ends after a paragraph depends on that paragraph alone. What is still too
 * long is cut at its best {@link Gap}, and among equal ones by the hash of the text before it.
 *
 * <p>Other rules would make other chunks of stored documents, which would all be embedded again.
 */
public final class Chunker {
  /** A tokenizer may take a long run of characters for one unknown token. */
  private static final int MOST_CHARS_PER_TOKEN = 16;

  /** A paragraph of less than this part of a chunk may be a heading, and stays with the next. */
  private static final int HEADING_SHARE = 16;

  private final TokenCounter counter;
  private final String column;
  private final int size;
  private final int overlap;

  /** A chunker with the sizes of a collection, as far as its model reads them. */
  public Chunker(Chunking chunking, TokenCounter counter) {
    this.counter = counter;
    this.column = chunking.text();
    this.size = Math.max(1, Math.min(chunking.tokens(), counter.limit()));
    this.overlap = Math.min(chunking.overlap().orElse(size / 8), size / 2);
  }

  /** A range of the text that is never cut, and the kind of the gap after it. */
  private record Piece(int start, int end, int tokens, int hash, Kind after) {}

  /** The chunks in their order, without white space at their ends; none of a blank text. */
  public List<Chunk> split(String text) {
    return new Splitting(text).run();
  }

  private final class Splitting {
    private final String text;
    private final List<Chunk> chunks = new ArrayList<>();

    /** The pieces that are in no chunk yet; hardly more than fit one. */
    private final List<Piece> group = new ArrayList<>();

    private int groupTokens;

    /** Where the next chunk begins: at the group, or at an overlap before it. */
    private int nextStart;

    private int lastStart;
    private int codePoints;

    Splitting(String text) {
      this.text = text;
    }

    List<Chunk> run() {
      int start = text.length() - text.stripLeading().length();
      int end = text.stripTrailing().length();
      if (start < end) {
        for (Gap gap : Gap.within(text, start, end, Kind.PARAGRAPH)) {
          addParagraph(start, gap.start());
          start = gap.end();
        }
        addParagraph(start, end);
        endGroup();
      }
      return chunks;
    }

    /** The longer a paragraph, the likelier it ends a group; one of half a chunk always does. */
    private void addParagraph(int start, int end) {
      Piece paragraph = piece(start, end, Kind.PARAGRAPH);
      if (paragraph.tokens() <= size - size / HEADING_SHARE) {
        add(paragraph);
      } else {
        divide(paragraph, Kind.SENTENCE);
      }
      if (paragraph.tokens() > size / HEADING_SHARE
          && paragraph.tokens() > Math.floorMod(paragraph.hash(), size / 2 + 1)) {
        endGroup();
      }
    }

    /** Adds the parts of a piece, each small enough to follow an overlap. */
    private void divide(Piece whole, Kind at) {
      int start = whole.start();
      for (Gap gap : gaps(whole, at)) {
        addOrDivide(piece(start, gap.start(), gap.kind()), at);
        start = gap.end();
      }
      addOrDivide(piece(start, whole.end(), whole.after()), at);
    }

    private void addOrDivide(Piece piece, Kind cutAt) {
      if (piece.tokens() <= size - overlap
          || text.offsetByCodePoints(piece.start(), 1) >= piece.end()) {
        add(piece);
      } else {
        divide(piece, cutAt.finer());
      }
    }

    private Iterable<Gap> gaps(Piece piece, Kind least) {
      if (least != Kind.CHARACTER) {
        return Gap.within(text, piece.start(), piece.end(), least);
      }
      int middle = (piece.start() + piece.end()) >>> 1;
      if (Character.isSurrogatePair(text.charAt(middle - 1), text.charAt(middle))) {
        middle++;
      }
      return List.of(new Gap(middle, middle, Kind.CHARACTER));
    }

    private void add(Piece piece) {
      if (group.isEmpty()) {
        nextStart = piece.start();
      }
      group.add(piece);
      groupTokens += piece.tokens();
      while (groupTokens > size && group.size() > 1) {
        cutChunk();
      }
    }

    private void endGroup() {
      while (!group.isEmpty()) {
        cutChunk();
      }
    }

    /** Makes a chunk of the first pieces of the group. */
    private void cutChunk() {
      int start = nextStart;
      int last = lastOfChunk(start);
      // Tokens add up only roughly: a tokenizer may count white space, or join across it.
      while (tokens(start, group.get(last).end()) > size) {
        if (last > 0) {
          last--;
        } else if (start < group.get(0).start()) {
          start = group.get(0).start();
        } else {
          break;
        }
      }
      addChunk(start, group.get(last).end());
      if (last + 1 < group.size()) {
        nextStart = overlapStart(start, group.get(last)).orElse(group.get(last + 1).start());
      }
      List<Piece> cut = group.subList(0, last + 1);
      groupTokens -= cut.stream().mapToInt(Piece::tokens).sum();
      cut.clear();
    }

    /**
     * The rest of the group if that fits, or else the best place to cut in the chunk's second half.
     */
    private int lastOfChunk(int start) {
      int best = 0;
      boolean isHalfFull = false;
      int tokens = start < group.get(0).start() ? tokens(start, group.get(0).start()) : 0;
      for (int i = 0; i < group.size(); i++) {
        tokens += group.get(i).tokens();
        if (tokens > size) {
          return best;
        }
        if (!isHalfFull || isBetterCut(group.get(i), group.get(best))) {
          best = i;
        }
        isHalfFull = 2 * tokens >= size;
      }
      return group.size() - 1;
    }

    /**
     * Where the next chunk begins to repeat this one: at a sentence if one is near, or at a word.
     */
    private OptionalInt overlapStart(int start, Piece last) {
      if (last.after() == Kind.PARAGRAPH) {
        return OptionalInt.empty();
      }
      List<Gap> gaps = new ArrayList<>();
      Gap.within(text, start, last.end(), Kind.WORD).forEach(gaps::add);
      OptionalInt word = OptionalInt.empty();
      OptionalInt sentence = OptionalInt.empty();
      int tokens = 0;
      for (int i = gaps.size() - 1, end = last.end(); i >= 0; end = gaps.get(i--).end()) {
        Gap gap = gaps.get(i);
        tokens += Math.max(1, tokens(gap.end(), end));
        if (tokens > overlap) {
          break;
        }
        word = OptionalInt.of(gap.end());
        sentence = gap.kind().compareTo(Kind.SENTENCE) >= 0 ? word : sentence;
      }
      return sentence.isPresent() ? sentence : word;
    }

    private void addChunk(int start, int end) {
      codePoints += text.codePointCount(lastStart, start);
      lastStart = start;
      chunks.add(
          new Chunk(
              text.substring(start, end),
              codePoints,
              codePoints + text.codePointCount(start, end)));
    }

    /** One that the tokenizer drops counts as a token, or a group would have no bound. */
    private Piece piece(int start, int end, Kind after) {
      return new Piece(start, end, Math.max(1, tokens(start, end)), hash(start, end), after);
    }

    private int tokens(int start, int end) {
      int least = (end - start) / MOST_CHARS_PER_TOKEN;
      return least > size ? least : Math.max(least, counter.count(text.substring(start, end)));
    }

    private int hash(int start, int end) {
      CRC32C hash = new CRC32C();
      hash.update(text.substring(start, end).getBytes(StandardCharsets.UTF_8));
      return (int) hash.getValue();
    }
  }

  private static boolean isBetterCut(Piece piece, Piece other) {
    int order = piece.after().compareTo(other.after());
    return order > 0 || (order == 0 && piece.hash() <= other.hash());
  }

  /**
   * The chunks that are stored of a document whose embeddings go to a field.
   *
   * @param document its key, for the error
   * @throws VicinalException {@link ErrorCode#TOO_LARGE} if the text is too long
   */
  public List<Chunk> stored(Object document, @Nullable String text, VectorField field) {
    if (text != null && text.length() > DocumentBatch.MAX_TEXT_LENGTH) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          ("Cannot write document %s: '%s' has %d characters; expected at most %d, so divide the"
                  + " document")
              .formatted(document, column, text.length(), DocumentBatch.MAX_TEXT_LENGTH));
    }
    List<Chunk> chunks = text == null ? List.of() : split(text);
    // A document without a text keeps its other columns in one chunk that has no vector.
    return chunks.isEmpty() && field.nullable() ? List.of(new Chunk("", 0, 0)) : chunks;
  }
}
