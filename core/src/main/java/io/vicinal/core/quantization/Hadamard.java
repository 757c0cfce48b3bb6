package io.vicinal.core.quantization;

/**
 * Computes the fast Walsh-Hadamard transform in place. Its sums are those of the plain radix-2
 * algorithm, in the same order, so stored codes do not depend on how the passes are grouped.
 */
public final class Hadamard {
  private Hadamard() {}

  /**
   * Transforms {@code size} numbers, a power of two. Their length grows by the root of the size.
   */
  public static void transform(float[] values, int first, int size) {
    int stride = 1;
    if (size >= 8) {
      // Constant strides let the compiler drop most checks of bounds.
      for (int at = first; at < first + size; at += 8) {
        radix8(values, at, 1);
      }
      stride = 8;
    }
    for (; 8 * stride <= size; stride *= 8) {
      for (int group = first; group < first + size; group += 8 * stride) {
        for (int at = group; at < group + stride; at++) {
          radix8(values, at, stride);
        }
      }
    }
    for (; stride < size; stride *= 2) {
      for (int group = first; group < first + size; group += 2 * stride) {
        for (int at = group; at < group + stride; at++) {
          float low = values[at];
          float high = values[at + stride];
          values[at] = low + high;
          values[at + stride] = low - high;
        }
      }
    }
  }

  private static void radix8(float[] values, int at, int stride) {
    float a = values[at] + values[at + stride];
    float b = values[at] - values[at + stride];
    float c = values[at + 2 * stride] + values[at + 3 * stride];
    float d = values[at + 2 * stride] - values[at + 3 * stride];
    float e = values[at + 4 * stride] + values[at + 5 * stride];
    float f = values[at + 4 * stride] - values[at + 5 * stride];
    float g = values[at + 6 * stride] + values[at + 7 * stride];
    float h = values[at + 6 * stride] - values[at + 7 * stride];
    values[at] = (a + c) + (e + g);
    values[at + stride] = (b + d) + (f + h);
    values[at + 2 * stride] = (a - c) + (e - g);
    values[at + 3 * stride] = (b - d) + (f - h);
    values[at + 4 * stride] = (a + c) - (e + g);
    values[at + 5 * stride] = (b + d) - (f + h);
    values[at + 6 * stride] = (a - c) - (e - g);
    values[at + 7 * stride] = (b - d) - (f - h);
  }
}
