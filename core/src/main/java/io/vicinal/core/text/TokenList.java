package io.vicinal.core.text;

import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.HeapInput;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the tokens of one term on the heap, as varints. The first token of a row is the gap to the
 * row before, doubled and plus 1, and then its position. Any other is its distance from the one
 * before, doubled. For one thread.
 */
final class TokenList {
  /** About what a list takes beside its arrays, with its place in a table. */
  static final int OVERHEAD_BYTES = 96;

  private static final int LONGEST_TOKEN = 10;

  final byte[] term;
  final int hash;
  private byte[] bytes;
  private int size;
  private int lastRow = -1;
  private int lastPosition;

  TokenList(byte[] term, int hash) {
    this.term = term;
    this.hash = hash;
    this.bytes = new byte[LONGEST_TOKEN + 6];
  }

  /** Adds a token, and says by how many bytes the list has grown. */
  int add(int row, int position) {
    int grown = size + LONGEST_TOKEN > bytes.length ? LONGEST_TOKEN + size / 2 : 0;
    if (grown > 0) {
      bytes = Arrays.copyOf(bytes, bytes.length + grown);
    }
    if (row == lastRow) {
      put((position - lastPosition) << 1);
    } else {
      put((row - lastRow) << 1 | 1);
      put(position);
    }
    lastRow = row;
    lastPosition = position;
    return grown;
  }

  private void put(int value) {
    int rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      bytes[size++] = (byte) (rest | 0x80);
    }
    bytes[size++] = (byte) rest;
  }

  void addTo(TermSource.TokenSink sink) {
    ByteInput input = new ByteInput(new ByteInput.Region(new HeapInput(bytes), 0, size));
    for (int row = -1, position = 0; input.hasMore(); ) {
      int code = input.getVarint();
      if ((code & 1) == 0) {
        position += code >>> 1;
      } else {
        row += code >>> 1;
        position = input.getVarint();
      }
      sink.accept(row, position);
    }
  }

  /** Writes it to a scratch file. */
  void writeTo(ChecksummedOutput output) {
    output.putInt(term.length);
    output.putBytes(term, 0, term.length);
    output.putInt(size);
    output.putBytes(bytes, 0, size);
  }

  /** Reads what {@link #writeTo} wrote; the list takes no more tokens. */
  static TokenList read(ChecksummedInput input) {
    TokenList list = new TokenList(readBytes(input), 0);
    list.bytes = readBytes(input);
    list.size = list.bytes.length;
    return list;
  }

  private static byte[] readBytes(ChecksummedInput input) {
    int length = input.getInt();
    input.requireRemaining(length);
    byte[] read = new byte[length];
    input.getBytes(read, 0, length);
    return read;
  }

  /** The terms of lists that come in order, until the supplier returns null. */
  static TermSource source(Supplier<@Nullable TokenList> lists) {
    return new TermSource() {
      private @Nullable TokenList present;

      @Override
      public byte @Nullable [] next() {
        present = lists.get();
        return present == null ? null : present.term;
      }

      @Override
      public void addTo(TokenSink sink) {
        Objects.requireNonNull(present).addTo(sink);
      }
    };
  }
}
