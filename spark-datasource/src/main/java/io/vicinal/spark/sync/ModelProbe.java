package io.vicinal.spark.sync;

import io.vicinal.spark.functions.Embed;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.unsafe.types.UTF8String;

/** Tells embedding models apart by the vector of a fixed text, since they have no names. */
final class ModelProbe {
  private static final int COMPONENTS = 16;

  /** Of the squared length. A quantized model's vectors differ a little between processors. */
  private static final double TOLERANCE = 0.05;

  private ModelProbe() {}

  static int dimension() {
    return vector().length;
  }

  /** Whether a text is one that {@link #identity} makes, and so no model's name. */
  static boolean isIdentity(String text) {
    return text.split(",", -1).length == COMPONENTS;
  }

  /** The identity of the model on the class path: an earlier one, if that is of the same model. */
  static String identity(String earlier) {
    float[] now = Arrays.copyOf(vector(), COMPONENTS);
    String[] then = earlier.split(",", -1);
    if (then.length == COMPONENTS) {
      double difference = 0;
      double length = 0;
      for (int i = 0; i < COMPONENTS; i++) {
        difference += Math.pow(now[i] - Float.parseFloat(then[i]), 2);
        length += Math.pow(now[i], 2);
      }
      if (difference <= TOLERANCE * length) {
        return earlier;
      }
    }
    return IntStream.range(0, COMPONENTS)
        .mapToObj(i -> Float.toString(now[i]))
        .collect(Collectors.joining(","));
  }

  private static float[] vector() {
    return Objects.requireNonNull(Embed.invoke(UTF8String.fromString("Which model is this?")))
        .toFloatArray();
  }
}
