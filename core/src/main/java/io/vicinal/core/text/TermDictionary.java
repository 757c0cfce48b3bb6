package io.vicinal.core.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.core.analysis.Tokens;
import io.vicinal.core.io.RandomInput;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Finds terms, and goes through them in the order of their bytes. For one thread.
 *
 * <p>Terms are in blocks of {@value #BLOCK_TERMS}, each of which follows the postings of its terms.
 * The index of the blocks ends the file, so a writer holds 16 bytes for each block.
 *
 * <pre>
 * block = terms | for each: bytes shared with the term before | other bytes | these bytes
 *       | rows | start − that of the term before | bytes of blocks | positions, likewise (varints)
 * index = for each block: its first 8 bytes, big-endian, and its start (long) | blocks (long)
 * </pre>
 */
final class TermDictionary {
  private static final int BLOCK_TERMS = 16;
  private static final int INDEX_ENTRY_BYTES = 2 * Long.BYTES;

  private final RandomInput file;
  private final ByteInput input;
  private final long blocks;
  private final long index;

  private long nextBlock;
  private int left;
  private byte[] bytes = new byte[32];
  private int length;

  /** The bytes that the present term shares with the one before it in its block. */
  private int shared;

  // The parts of the present Term. Most terms are passed over, so it is made on request.
  private int rows;
  private long start;
  private int postingBytes;
  private long positions;

  /** Stands before the first term. */
  TermDictionary(ByteInput.Region terms) {
    this.file = terms.input();
    this.input = new ByteInput(terms);
    this.blocks = file.getLong(terms.end() - Long.BYTES);
    this.index = terms.end() - Long.BYTES - blocks * INDEX_ENTRY_BYTES;
  }

  private static long prefix(byte[] term) {
    return ByteBuffer.wrap(Arrays.copyOf(term, Long.BYTES)).getLong();
  }

  /** Goes to the next term, and says whether there is one. */
  boolean next() {
    if (left == 0) {
      if (nextBlock == blocks) {
        return false;
      }
      input.seek(file.getLong(index + nextBlock++ * INDEX_ENTRY_BYTES + Long.BYTES));
      left = input.getVarint();
      start = Term.NONE.start();
      positions = Term.NONE.positions();
    }
    left--;
    shared = input.getVarint();
    length = Objects.checkIndex(shared + input.getVarint(), Tokens.MOST_TERM_BYTES + 1);
    bytes = length > bytes.length ? Arrays.copyOf(bytes, length) : bytes;
    input.getBytes(bytes, shared, length);
    rows = input.getVarint();
    start += input.getVarlong();
    postingBytes = input.getVarint();
    positions += input.getVarlong();
    return true;
  }

  /** A copy of the present term's. */
  byte[] bytes() {
    return Arrays.copyOf(bytes, length);
  }

  /** The present term, decoded. */
  String text() {
    return new String(bytes, 0, length, UTF_8);
  }

  Term term() {
    return new Term(rows, start, postingBytes, positions);
  }

  /** Whether the present term begins with some bytes. */
  boolean startsWith(byte[] head) {
    return length >= head.length && Arrays.equals(bytes, 0, head.length, head, 0, head.length);
  }

  Optional<Term> find(byte[] wanted) {
    return seekCeiling(wanted) && compareTo(wanted) == 0 ? Optional.of(term()) : Optional.empty();
  }

  /** Goes to the first term that is not less than some bytes, and says whether there is one. */
  boolean seekCeiling(byte[] wanted) {
    seek(lastBlockBy(wanted, 0, blocks - 1));
    return scanTo(wanted);
  }

  /** As {@link #seekCeiling}, for bytes that are greater than the present term and often near. */
  boolean advance(byte[] wanted) {
    long prefix = prefix(wanted);
    if (nextBlock < blocks && Long.compareUnsigned(firstBytes(nextBlock), prefix) <= 0) {
      long low = nextBlock - 1;
      long step = 2;
      while (low + step < blocks && Long.compareUnsigned(firstBytes(low + step), prefix) <= 0) {
        step *= 2;
      }
      seek(lastBlockBy(wanted, low, Math.min(low + step, blocks) - 1));
    }
    return scanTo(wanted);
  }

  /** The last block of a range whose first term is not greater than some bytes, or its first. */
  private long lastBlockBy(byte[] wanted, long first, long last) {
    long prefix = prefix(wanted);
    long low = first;
    for (long high = last; low < high; ) {
      long middle = (low + high + 1) >>> 1;
      int order = Long.compareUnsigned(firstBytes(middle), prefix);
      if (order == 0) {
        seek(middle);
        order = next() ? compareTo(wanted) : 1;
      }
      if (order <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private long firstBytes(long block) {
    return file.getLong(index + block * INDEX_ENTRY_BYTES);
  }

  private boolean scanTo(byte[] wanted) {
    // A term that shares the byte at which the last one fell short falls short too.
    for (int equal = Integer.MAX_VALUE; next(); ) {
      if (shared <= equal) {
        equal = Arrays.mismatch(bytes, 0, length, wanted, 0, wanted.length);
        if (equal < 0
            || equal == wanted.length
            || (equal < length && Byte.compareUnsigned(bytes[equal], wanted[equal]) > 0)) {
          return true;
        }
      }
    }
    return false;
  }

  private void seek(long block) {
    nextBlock = block;
    left = 0;
  }

  /** Compares the present term with some bytes. */
  int compareTo(byte[] other) {
    return Arrays.compareUnsigned(bytes, 0, length, other, 0, other.length);
  }

  /** Writes a dictionary between the postings. */
  static final class Writer {
    private final ByteOutput output;
    private final List<byte[]> names = new ArrayList<>();
    private final List<Term> terms = new ArrayList<>();
    private final LongStream.Builder index = LongStream.builder();
    private long blocks;

    Writer(ByteOutput output) {
      this.output = output;
    }

    /** Takes over the bytes of the next term, whose postings were written. */
    void add(byte[] name, Term term) {
      names.add(name);
      terms.add(term);
      if (terms.size() == BLOCK_TERMS) {
        writeBlock();
      }
    }

    private void writeBlock() {
      index.add(prefix(names.get(0))).add(output.position());
      blocks++;
      output.putVarint(terms.size());
      for (int i = 0; i < terms.size(); i++) {
        byte[] name = names.get(i);
        int shared = i == 0 ? 0 : Arrays.mismatch(names.get(i - 1), name);
        output.putVarint(shared);
        output.putVarint(name.length - shared);
        output.putBytes(name, shared, name.length);
        Term term = terms.get(i);
        Term before = i == 0 ? Term.NONE : terms.get(i - 1);
        output.putVarint(term.rows());
        output.putVarint(term.start() - before.start());
        output.putVarint(term.bytes());
        output.putVarint(term.positions() - before.positions());
      }
      names.clear();
      terms.clear();
    }

    void finish() {
      if (!terms.isEmpty()) {
        writeBlock();
      }
      output.align();
      index.build().forEach(output::putLong);
      output.putLong(blocks);
    }
  }
}
