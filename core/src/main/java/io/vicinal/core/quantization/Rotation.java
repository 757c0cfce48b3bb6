package io.vicinal.core.quantization;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import java.util.Random;

/**
 * Takes the mean off and rotates at random, so that every component varies about as much as the
 * others, and none is like its neighbour. Lengths and inner products stay.
 *
 * <p>A round flips the signs of some components and applies a Hadamard matrix to as many of them as
 * the largest power of two that fits: the first in even rounds, the last in odd ones. That is as
 * good as a dense random matrix for codes, and takes d log d steps (Ailon and Chazelle, The Fast
 * Johnson-Lindenstrauss Transform). The signs are the bits of {@link Random}, whose sequence is
 * specified, from a seed: bit j of round r is its {@code r · dimension + j}-th boolean.
 */
public final class Rotation implements Projection {
  private static final int ROUNDS = 4;

  private final Centring centring;
  private final int dimension;
  private final long seed;

  /** 1 or −1 for each component of each round. */
  private final float[] signs;

  private final int block;

  /** A rotation after taking off the mean. */
  public Rotation(float[] mean, long seed) {
    this(new Centring(mean), seed);
  }

  private Rotation(Centring centring, long seed) {
    this.centring = centring;
    this.dimension = centring.width();
    this.seed = seed;
    this.block = Integer.highestOneBit(dimension);
    this.signs = new float[ROUNDS * dimension];
    Random random = new Random(seed);
    for (int i = 0; i < signs.length; i++) {
      signs[i] = random.nextBoolean() ? 1 : -1;
    }
  }

  /** Reads what {@link #writeTo} wrote. */
  static Rotation read(ChecksummedInput input, int dimension) {
    Centring centring = Centring.read(input, dimension);
    return new Rotation(centring, input.getLong());
  }

  @Override
  public CodeKind kind() {
    return CodeKind.ROTATED;
  }

  @Override
  public float[] mean() {
    return centring.mean();
  }

  @Override
  public int width() {
    return dimension;
  }

  @Override
  public void project(
      float[] vector, int offset, float[] centred, float[] into, DistanceKernels kernels) {
    centring.project(vector, offset, centred, into, kernels);
    rotate(into);
  }

  /** Rotates a vector in place, without taking the mean off. */
  public void rotate(float[] into) {
    float scale = (float) (1 / Math.sqrt(block));
    for (int round = 0; round < ROUNDS; round++) {
      int first = round % 2 == 0 ? 0 : dimension - block;
      flip(into, round * dimension);
      int half = 1;
      for (; 4 * half <= block; half *= 4) {
        twoButterflies(into, first, half);
      }
      if (half < block) {
        butterflies(into, first, half);
      }
      for (int i = first; i < first + block; i++) {
        into[i] *= scale;
      }
    }
  }

  @Override
  public void writeTo(ChecksummedOutput output) {
    centring.writeTo(output);
    output.putLong(seed);
  }

  private void flip(float[] vector, int from) {
    for (int i = 0; i < dimension; i++) {
      vector[i] *= signs[from + i];
    }
  }

  /** The {@link #butterflies} of {@code half} and then of twice that, in one pass. */
  private void twoButterflies(float[] vector, int first, int half) {
    // One flat loop, since an inner loop of a few steps takes longer to begin than to run.
    for (int quad = 0; quad < block / 4; quad++) {
      int i = first + quad + 3 * (quad & -half);
      float lowSum = vector[i] + vector[i + half];
      float lowDifference = vector[i] - vector[i + half];
      float highSum = vector[i + 2 * half] + vector[i + 3 * half];
      float highDifference = vector[i + 2 * half] - vector[i + 3 * half];
      vector[i] = lowSum + highSum;
      vector[i + half] = lowDifference + highDifference;
      vector[i + 2 * half] = lowSum - highSum;
      vector[i + 3 * half] = lowDifference - highDifference;
    }
  }

  /** Sums and differences of numbers that are {@code half} apart. */
  private void butterflies(float[] vector, int first, int half) {
    for (int group = first; group < first + block; group += 2 * half) {
      for (int i = group; i < group + half; i++) {
        float a = vector[i];
        float b = vector[i + half];
        vector[i] = a + b;
        vector[i + half] = a - b;
      }
    }
  }
}
