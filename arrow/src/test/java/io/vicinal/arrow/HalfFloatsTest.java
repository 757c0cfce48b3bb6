package io.vicinal.arrow;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.FloatBuffer;
import java.nio.ShortBuffer;
import org.junit.jupiter.api.Test;

/** Holds the conversions, which are Arrow's, to the definition in IEEE 754. */
class HalfFloatsTest {
  private static final int SIGN = 0x8000;
  private static final int LARGEST = 0x7bff;

  private static float defined(int bits) {
    int exponent = (bits >> 10) & 31;
    int fraction = bits & 1023;
    float magnitude =
        switch (exponent) {
          case 0 -> Math.scalb((float) fraction, -24);
          case 31 -> fraction == 0 ? Float.POSITIVE_INFINITY : Float.NaN;
          default -> Math.scalb(1024f + fraction, exponent - 25);
        };
    return (bits & SIGN) == 0 ? magnitude : -magnitude;
  }

  @Test
  void widensEveryValue() {
    short[] all = new short[1 << Short.SIZE];
    float[] expected = new float[all.length];
    for (int bits = 0; bits < all.length; bits++) {
      all[bits] = (short) bits;
      expected[bits] = defined(bits);
    }
    float[] inArray = new float[all.length];
    FloatBuffer inBuffer = FloatBuffer.allocate(all.length);

    HalfFloats.widen(ShortBuffer.wrap(all), 0, inArray, 0, all.length);
    HalfFloats.widen(ShortBuffer.wrap(all), inBuffer);

    assertThat(inArray).isEqualTo(expected);
    assertThat(inBuffer.array()).isEqualTo(expected);
  }

  @Test
  void roundsToTheNearestValueAndTiesToEven() {
    FloatBuffer floats = FloatBuffer.allocate(12 * LARGEST);
    ShortBuffer expected = ShortBuffer.allocate(floats.limit());
    for (int sign : new int[] {0, SIGN}) {
      for (int inner = sign; inner < sign + LARGEST; inner++) {
        float low = defined(inner);
        float high = defined(inner + 1);
        float tie = (low + high) / 2;
        floats.put(low).put(Math.nextAfter(low, high)).put(Math.nextAfter(tie, low));
        expected.put((short) inner).put((short) inner).put((short) inner);
        floats.put(tie);
        expected.put((short) (inner + (inner & 1)));
        floats.put(Math.nextAfter(tie, high)).put(high);
        expected.put((short) (inner + 1)).put((short) (inner + 1));
      }
    }
    ShortBuffer found = ShortBuffer.allocate(floats.limit());

    HalfFloats.narrow(floats, found);

    assertThat(found.array()).isEqualTo(expected.array());
  }
}
