package io.vicinal.formats.convert;

import io.vicinal.api.ErrorCode;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.Endianness;
import io.vicinal.formats.value.OptionValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads bytes as float32 components, and detects a wrong byte order. In the wrong order, a part of
 * the fraction becomes the exponent, so three in four components are implausibly large or small. A
 * vector with several such components is refused. A vector with fewer may be intended, and causes a
 * warning.
 */
final class VectorBytes {
  private static final Logger logger = LoggerFactory.getLogger(VectorBytes.class);

  /** The magnitudes between which the components of embeddings lie, generously. */
  private static final float SMALLEST = 1e-12f;

  private static final float LARGEST = 1e6f;

  private static final int COMPONENTS_EXAMINED = 64;
  private static final int ENOUGH_TO_REFUSE = 4;

  private final Endianness order;
  private boolean shouldWarn;

  VectorBytes(FormatOptions options) {
    this.order = options.byteOrder.orElse(Endianness.LITTLE_ENDIAN);
    this.shouldWarn = options.byteOrder.isEmpty();
  }

  float[] floats(ByteBuffer bytes) {
    boolean big = order == Endianness.BIG_ENDIAN;
    float[] floats = new float[bytes.remaining() / Float.BYTES];
    bytes.order(big ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(floats);
    int absurd = absurdInThisOrderOnly(floats);
    if (absurd >= ENOUGH_TO_REFUSE) {
      throw Refusal.withCode(ErrorCode.INVALID_VECTOR, doubt(floats));
    }
    if (absurd > 0 && shouldWarn) {
      logger.warn(
          "{}. To replace stored vectors, read the topic again under a new group",
          doubt(floats).text());
      shouldWarn = false;
    }
    return floats;
  }

  private Remedy doubt(float[] floats) {
    Endianness other =
        order == Endianness.BIG_ENDIAN ? Endianness.LITTLE_ENDIAN : Endianness.BIG_ENDIAN;
    return Remedy.of(
        "the bytes of a vector look swapped, and begin with %s as %s; expected %s",
        floats[0], OptionValues.nameOf(order), Remedy.set(FormatOptions.BYTE_ORDER, other));
  }

  /** How many components are absurd, unless one would be so in the other order. */
  private static int absurdInThisOrderOnly(float[] floats) {
    int absurd = 0;
    for (int i = 0; i < Math.min(floats.length, COMPONENTS_EXAMINED); i++) {
      int swapped = Integer.reverseBytes(Float.floatToRawIntBits(floats[i]));
      if (!isPlausible(Float.intBitsToFloat(swapped))) {
        return 0;
      }
      absurd += isPlausible(floats[i]) ? 0 : 1;
    }
    return absurd;
  }

  private static boolean isPlausible(float component) {
    float size = Math.abs(component);
    return size == 0 || (size > SMALLEST && size < LARGEST);
  }
}
