package io.vicinal.core.text;

import io.vicinal.core.io.HeapInput;
import io.vicinal.core.io.RandomInput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;

/** Reads the bytes and varints of a {@link ByteOutput} in sequence. For one thread. */
final class ByteInput {
  private static final int BUFFER_BYTES = 256;
  private static final long CONTINUATION_BITS = 0x8080808080808080L;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final Region region;
  private final byte[] buffer = new byte[BUFFER_BYTES];

  /** Where the byte after the buffered ones is. */
  private long filled;

  private int next;
  private int limit;

  /** The bytes {@code start} to {@code end − 1} of an input, by their positions in it. */
  record Region(RandomInput input, long start, long end) {
    static Region of(byte[] bytes) {
      return new Region(new HeapInput(bytes), 0, bytes.length);
    }

    /** The same bytes, read in another way. */
    Region in(RandomInput other) {
      return new Region(other, start, end);
    }

    long length() {
      return end - start;
    }
  }

  ByteInput(Region region) {
    this.region = region;
    this.filled = region.start();
  }

  void seek(long position) {
    if (position >= filled - limit && position < filled) {
      next = (int) (position - filled + limit);
    } else {
      filled = position;
      next = 0;
      limit = 0;
    }
  }

  boolean hasMore() {
    return next < limit || filled < region.end();
  }

  private void refill() {
    Objects.checkIndex(filled, region.end());
    limit = (int) Math.min(BUFFER_BYTES, region.end() - filled);
    region.input().getBytes(filled, buffer, limit);
    filled += limit;
    next = 0;
  }

  private byte getByte() {
    if (next == limit) {
      refill();
    }
    return buffer[next++];
  }

  void getBytes(byte[] into, int from, int to) {
    for (int i = from; i < to; i++) {
      into[i] = getByte();
    }
  }

  long getVarlong() {
    if (next < limit && buffer[next] >= 0) {
      return buffer[next++];
    }
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte part = getByte();
      value |= (part & 0x7fL) << shift;
      if (part >= 0) {
        return value;
      }
    }
  }

  int getVarint() {
    return (int) getVarlong();
  }

  void skipVarints(long count) {
    for (long left = count; left > 0; ) {
      if (left >= Long.BYTES && next + Long.BYTES <= limit) {
        left -= Long.bitCount(~(long) LONGS.get(buffer, next) & CONTINUATION_BITS);
        next += Long.BYTES;
        continue;
      }
      // 1 for the last byte of a varint, without a branch.
      left -= 1 + (getByte() >> 7);
    }
  }
}
