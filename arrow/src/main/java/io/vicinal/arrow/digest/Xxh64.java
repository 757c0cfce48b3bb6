package io.vicinal.arrow.digest;

import java.nio.ByteBuffer;

/** Computes the hash function XXH64. */
final class Xxh64 {
  private static final long PRIME_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME_3 = 0x165667B19E3779F9L;
  private static final long PRIME_4 = 0x85EBCA77C2B2AE63L;
  private static final long PRIME_5 = 0x27D4EB2F165667C5L;
  private static final int STRIPE_BYTES = 4 * Long.BYTES;

  private Xxh64() {}

  /** Hashes the eight little-endian bytes of a number. */
  static long hash(long value, long seed) {
    return avalanche(addLong(seed + PRIME_5 + Long.BYTES, value));
  }

  /** Hashes the bytes of a little-endian buffer from {@code start} to before {@code end}. */
  static long hash(ByteBuffer bytes, int start, int end, long seed) {
    int length = end - start;
    int at = end - length % STRIPE_BYTES;
    long hash = (at > start ? stripes(bytes, start, at, seed) : seed + PRIME_5) + length;
    for (; end - at >= Long.BYTES; at += Long.BYTES) {
      hash = addLong(hash, bytes.getLong(at));
    }
    if (end - at >= Integer.BYTES) {
      hash ^= Integer.toUnsignedLong(bytes.getInt(at)) * PRIME_1;
      hash = Long.rotateLeft(hash, 23) * PRIME_2 + PRIME_3;
      at += Integer.BYTES;
    }
    for (; at < end; at++) {
      hash = Long.rotateLeft(hash ^ (Byte.toUnsignedLong(bytes.get(at)) * PRIME_5), 11) * PRIME_1;
    }
    return avalanche(hash);
  }

  private static long stripes(ByteBuffer bytes, int start, int end, long seed) {
    long first = seed + PRIME_1 + PRIME_2;
    long second = seed + PRIME_2;
    long third = seed;
    long fourth = seed - PRIME_1;
    for (int at = start; at < end; at += STRIPE_BYTES) {
      first = round(first, bytes.getLong(at));
      second = round(second, bytes.getLong(at + Long.BYTES));
      third = round(third, bytes.getLong(at + 2 * Long.BYTES));
      fourth = round(fourth, bytes.getLong(at + 3 * Long.BYTES));
    }
    long hash =
        Long.rotateLeft(first, 1)
            + Long.rotateLeft(second, 7)
            + Long.rotateLeft(third, 12)
            + Long.rotateLeft(fourth, 18);
    return merge(merge(merge(merge(hash, first), second), third), fourth);
  }

  private static long round(long lane, long value) {
    return Long.rotateLeft(lane + value * PRIME_2, 31) * PRIME_1;
  }

  private static long merge(long hash, long lane) {
    return (hash ^ round(0, lane)) * PRIME_1 + PRIME_4;
  }

  private static long addLong(long hash, long value) {
    return Long.rotateLeft(hash ^ round(0, value), 27) * PRIME_1 + PRIME_4;
  }

  private static long avalanche(long hash) {
    long mixed = (hash ^ (hash >>> 33)) * PRIME_2;
    mixed = (mixed ^ (mixed >>> 29)) * PRIME_3;
    return mixed ^ (mixed >>> 32);
  }
}
