package io.vicinal.core.attribute;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Encodes values as keys: bytes whose unsigned order is that in which filters compare them.
 *
 * <p>The first byte is the type. Values of different types are not comparable, which happens within
 * a field of JSON documents.
 */
public final class SortKeys {
  private static final byte NULL = 0;
  private static final byte UNORDERED = 1;
  private static final byte BOOLEAN = 2;
  private static final byte NUMBER = 3;
  private static final byte TEXT = 4;

  /** In the text of a document, these begin a char that is not ASCII, and a surrogate. */
  private static final int WIDE = 0x80;

  private static final int SURROGATE = 0x81;

  private SortKeys() {}

  /** Of an absent value. */
  public static byte[] ofNull() {
    return new byte[] {NULL};
  }

  /** Of a value of which a filter can only ask whether it is null, such as a list. */
  public static byte[] ofUnordered() {
    return new byte[] {UNORDERED};
  }

  /** Of a boolean in a document. */
  public static byte[] ofBoolean(Boolean truth) {
    return new byte[] {BOOLEAN, (byte) (truth ? 1 : 0)};
  }

  /** Of an integer, or of a boolean, date or time of a column. */
  public static byte[] of(long integer) {
    return key(NUMBER, Long.BYTES).putLong(integer ^ Long.MIN_VALUE).array();
  }

  /** Of an integer of 128 bits. */
  public static byte[] of(long high, long low) {
    return key(NUMBER, 2 * Long.BYTES).putLong(high ^ Long.MIN_VALUE).putLong(low).array();
  }

  /** NaN is above all numbers, and zero has one sign. */
  public static byte[] ofFloat(double number) {
    return key(NUMBER, Long.BYTES).putLong(ordered(number)).array();
  }

  /** Of the text of a column. */
  public static byte[] ofUtf8(byte[] text) {
    return key(TEXT, text.length).put(text).array();
  }

  /** Integers and floats of documents have one order: the nearest float64, then what is left. */
  public static byte[] ofJsonNumber(long integer) {
    double nearest = (double) integer;
    // 2⁶³ is cast to the long before it.
    return ofJsonNumber(nearest, integer - (long) nearest - (nearest >= 0x1p63 ? 1 : 0));
  }

  /** In the order of {@link #ofJsonNumber}. */
  public static byte[] ofJsonFloat(double number) {
    return ofJsonNumber(number, 0);
  }

  private static byte[] ofJsonNumber(double nearest, long left) {
    return key(NUMBER, Long.BYTES + Short.BYTES)
        .putLong(ordered(nearest))
        .putShort((short) (left ^ Short.MIN_VALUE))
        .array();
  }

  /** In the order of code points. Not UTF-8: an escape can put a lone surrogate in a document. */
  public static byte[] ofJsonText(String text) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    key.write(TEXT);
    for (int i = 0; i < Math.min(text.length(), KeyRanges.KEY_BYTES); i++) {
      char next = text.charAt(i);
      if (next >= WIDE) {
        key.write(Character.isSurrogate(next) ? SURROGATE : WIDE);
        key.write(next >>> Byte.SIZE);
      }
      key.write(next);
    }
    return key.toByteArray();
  }

  /** The keys of all values that can be compared with that of a key. */
  public static KeyRanges comparableWith(byte[] key) {
    return KeyRanges.startingWith(new byte[] {key[0]});
  }

  private static long ordered(double number) {
    long bits = Double.doubleToLongBits(number + 0.0);
    return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
  }

  private static ByteBuffer key(byte type, int length) {
    return ByteBuffer.allocate(1 + length).put(type);
  }
}
