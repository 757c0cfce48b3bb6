package io.vicinal.core.text;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/** Buffers little-endian numbers and varints for a sink. For one thread. */
final class ByteOutput {
  private static final int BUFFER_BYTES = 1 << 13;
  private static final int LONGEST_VARINT = 10;

  private final ByteBuffer buffer =
      ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final Consumer<ByteBuffer> sink;
  private long flushed;

  /** Writes to a sink that has so many bytes already. */
  ByteOutput(long position, Consumer<ByteBuffer> sink) {
    this.flushed = position;
    this.sink = sink;
  }

  long position() {
    return flushed + buffer.position();
  }

  void putByte(int value) {
    room(Byte.BYTES).put((byte) value);
  }

  void putInt(int value) {
    room(Integer.BYTES).putInt(value);
  }

  void putLong(long value) {
    room(Long.BYTES).putLong(value);
  }

  /** Seven bits a byte, the lowest first. The highest bit of a byte says that more follow. */
  void putVarint(long value) {
    room(LONGEST_VARINT);
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      buffer.put((byte) (rest | 0x80));
    }
    buffer.put((byte) rest);
  }

  /** At most {@value #BUFFER_BYTES}. */
  void putBytes(byte[] bytes, int from, int to) {
    room(to - from).put(bytes, from, to - from);
  }

  /** Writes zeros up to the next multiple of eight. */
  void align() {
    while (position() % Long.BYTES != 0) {
      putByte(0);
    }
  }

  private ByteBuffer room(int bytes) {
    if (buffer.remaining() < bytes) {
      flush();
    }
    return buffer;
  }

  void flush() {
    flushed += buffer.position();
    sink.accept(buffer.flip());
    buffer.clear();
  }
}
