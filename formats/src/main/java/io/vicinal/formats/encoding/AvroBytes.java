package io.vicinal.formats.encoding;

import io.vicinal.api.VicinalException;
import io.vicinal.formats.value.Refusal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads the primitives of Avro's binary encoding from bytes that may be damaged. Avro's own decoder
 * allocates what a length claims, and five bytes can claim two gigabytes; here every length is
 * compared with the bytes that are left first.
 */
public final class AvroBytes {
  private final ByteBuffer bytes;

  /** Creates a reader of a buffer's remaining bytes. */
  public AvroBytes(ByteBuffer source) {
    this.bytes = source.duplicate().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the position of the next byte. */
  public int position() {
    return bytes.position();
  }

  void rewind(int position) {
    bytes.position(position);
  }

  boolean truth() {
    return choice(need(1).get(), 2) == 1;
  }

  /** Seven bits a byte, the lowest first; the sign is the lowest bit of all. */
  long int64() {
    long zigzag = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = need(1).get();
      zigzag |= (next & 0x7fL) << shift;
      if (next >= 0 && (shift < Long.SIZE - 1 || next <= 1)) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
    throw damaged("a number of more than 64 bits", "a long");
  }

  int int32() {
    long number = int64();
    if (number != (int) number) {
      throw damaged(Long.toString(number), "an int");
    }
    return (int) number;
  }

  float float32() {
    return need(Float.BYTES).getFloat();
  }

  /** So many floats in a row, into an array from an offset on. */
  void float32s(float[] target, int offset, int count) {
    int length = length((long) count * Float.BYTES);
    bytes.asFloatBuffer().get(target, offset, count);
    bytes.position(bytes.position() + length);
  }

  double float64() {
    return need(Double.BYTES).getDouble();
  }

  /** Which of so many branches of a union or symbols of an enum follows. */
  public int index(int choices) {
    return choice(int64(), choices);
  }

  /** A view of the message. */
  ByteBuffer bytes() {
    return fixed(length(int64()));
  }

  /** A view of the message. */
  ByteBuffer fixed(int length) {
    ByteBuffer view = need(length).slice(bytes.position(), length);
    bytes.position(bytes.position() + length);
    return view;
  }

  /** The number of items in the next block of an array or a map; 0 ends it. */
  int block() {
    long count = int64();
    if (count >= 0) {
      return length(count);
    }
    // A negative count is followed by the length of the block, for those who skip it.
    length(int64());
    return length(-count);
  }

  void end() {
    if (bytes.hasRemaining()) {
      throw damaged(bytes.remaining() + " bytes more", "the end after the last field");
    }
  }

  VicinalException damaged(String found, String expected) {
    return Refusal.of(
        "malformed Avro at byte " + bytes.position() + ": " + found + "; expected " + expected);
  }

  private int choice(long index, int choices) {
    if (index < 0 || index >= choices) {
      throw damaged("choice " + index, "0.." + (choices - 1));
    }
    return (int) index;
  }

  private int length(long claimed) {
    if (claimed < 0 || claimed > bytes.remaining()) {
      throw damaged("a length of " + claimed, "at most the " + bytes.remaining() + " bytes left");
    }
    return (int) claimed;
  }

  private ByteBuffer need(int length) {
    if (length > bytes.remaining()) {
      throw damaged(bytes.remaining() + " bytes left", Integer.toString(length));
    }
    return bytes;
  }
}
