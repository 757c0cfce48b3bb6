package io.vicinal.core.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.core.analysis.WholeWords;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Compares a stored index with its column in two steps. The tokens of a sample of the rows must be
 * those of their texts. And writing all tokens again must give the same bytes, which proves the
 * lengths, the bounds and the dictionary. Used once.
 */
final class TextVerification {
  private final TextIndex index;
  private final TextColumn column;
  private final int stride;
  private final int[] lengths;

  /** The sum of the hashes of the sample's tokens in the index, less that in the texts. */
  private long difference;

  private boolean hasSameBytes = true;

  TextVerification(TextIndex index, TextColumn column, int sample) {
    this.index = index;
    this.column = column;
    this.stride = Math.max(1, column.count() / Math.max(1, sample));
    this.lengths = new int[column.count()];
  }

  Optional<String> fault() {
    try {
      if (!readTokens()) {
        return Optional.of("its terms are out of order");
      }
      analyzeSample();
      if (difference != 0) {
        return Optional.of("its tokens are not those of the rows");
      }
      writeAgain();
      return hasSameBytes
          ? Optional.empty()
          : Optional.of("its tables are not those of its tokens");
    } catch (IndexOutOfBoundsException | NegativeArraySizeException e) {
      return Optional.of("it points outside itself or its rows (" + e.getMessage() + ")");
    }
  }

  /** Says whether the terms ascend. */
  private boolean readTokens() {
    TermSource source = index.source(row -> Objects.checkIndex(row, lengths.length));
    boolean hasWords = WholeWords.areIndexed(column.analysis());
    byte[] before = null;
    for (byte[] term = source.next(); term != null; before = term, term = source.next()) {
      if (before != null && Arrays.compareUnsigned(before, term) >= 0) {
        return false;
      }
      int hash = Arrays.hashCode(term);
      int length = hasWords && WholeWords.isWord(new String(term, UTF_8)) ? 0 : 1;
      source.addTo((row, position) -> {
        lengths[row] += length;
        difference += row % stride == 0 ? hash(hash, row, position) : 0;
      });
    }
    return true;
  }

  private void analyzeSample() {
    WholeWords words = WholeWords.of(column.analysis());
    column
        .strings()
        .forEach(
            0,
            (row, text) -> {
              if (row % stride == 0) {
                words.split(
                    text,
                    (term, from, to, position) ->
                        subtract(Arrays.copyOfRange(term, from, to), row, position));
              }
              return true;
            });
  }

  private void subtract(byte[] term, int row, int position) {
    difference -= hash(Arrays.hashCode(term), row, position);
  }

  private static long hash(int term, int row, int position) {
    return new SplittableRandom(((long) term << Integer.SIZE | row) * 31 + position).nextLong();
  }

  private void writeAgain() {
    Comparison terms = new Comparison(index.terms());
    Comparison positions = new Comparison(index.positions());
    TextWriter.Content content =
        new TextWriter.Content(0, lengths, List.of(index.source(row -> row)));
    new TextWriter(terms.output(), positions.output(), content, () -> {}).write();
    hasSameBytes &= terms.isComplete() && positions.isComplete();
  }

  /** Compares what is written with a region. */
  private final class Comparison {
    private final ByteInput.Region stored;
    private long position;

    Comparison(ByteInput.Region stored) {
      this.stored = stored;
      this.position = stored.start();
    }

    ByteOutput output() {
      return new ByteOutput(position, this::compare);
    }

    private void compare(ByteBuffer written) {
      byte[] bytes = new byte[(int) Math.min(written.remaining(), stored.end() - position)];
      stored.input().getBytes(position, bytes, bytes.length);
      position += bytes.length;
      hasSameBytes &= ByteBuffer.wrap(bytes).equals(written);
    }

    boolean isComplete() {
      return position == stored.end();
    }
  }
}
