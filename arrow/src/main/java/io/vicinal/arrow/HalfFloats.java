package io.vicinal.arrow;

import java.nio.FloatBuffer;
import java.nio.ShortBuffer;
import org.apache.arrow.memory.util.Float16;

/**
 * Converts runs of components between float32 and the bits of float16. The positions of the buffers
 * are neither used nor changed.
 */
public final class HalfFloats {
  /** Searches widen a vector for each distance, and a lookup takes half the time of Arrow's way. */
  private static final float[] VALUES = new float[1 << Short.SIZE];

  static {
    for (int bits = 0; bits < VALUES.length; bits++) {
      VALUES[bits] = Float16.toFloat((short) bits);
    }
  }

  private HalfFloats() {}

  /** Rounds all of a buffer to the nearest float16, ties to even. */
  public static void narrow(FloatBuffer floats, ShortBuffer into) {
    for (int i = 0; i < floats.limit(); i++) {
      into.put(i, Float16.toFloat16(floats.get(i)));
    }
  }

  /** Widens all of a buffer, which is exact. */
  public static void widen(ShortBuffer halves, FloatBuffer into) {
    for (int i = 0; i < halves.limit(); i++) {
      into.put(i, VALUES[Short.toUnsignedInt(halves.get(i))]);
    }
  }

  /** Widens {@code count} values from {@code from} on. */
  public static void widen(ShortBuffer halves, int from, float[] into, int offset, int count) {
    for (int i = 0; i < count; i++) {
      into[offset + i] = VALUES[Short.toUnsignedInt(halves.get(from + i))];
    }
  }
}
