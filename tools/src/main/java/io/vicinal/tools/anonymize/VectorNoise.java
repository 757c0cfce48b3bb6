package io.vicinal.tools.anonymize;

import io.vicinal.api.DenseVector;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/**
 * Adds Gaussian noise to vectors. It has no seed, since whoever could repeat it could subtract it.
 * For one thread.
 */
final class VectorNoise implements Treatment {
  private final double level;
  private final SecureRandom source = new SecureRandom();
  private final ByteBuffer drawn = ByteBuffer.allocate(8192).limit(0);
  private final RandomGenerator random = this::nextLong;

  /** Noise whose length is about so many times that of its vector. */
  VectorNoise(double level) {
    this.level = level;
  }

  DenseVector addTo(DenseVector vector) {
    float[] components = vector.toArray();
    double squares = 0;
    for (float component : components) {
      squares += (double) component * component;
    }
    double deviation = level * Math.sqrt(squares / components.length);
    for (int i = 0; i < components.length; i++) {
      components[i] = (float) (components[i] + deviation * random.nextGaussian());
    }
    return DenseVector.of(components);
  }

  private long nextLong() {
    if (!drawn.hasRemaining()) {
      source.nextBytes(drawn.clear().array());
    }
    return drawn.getLong();
  }
}
