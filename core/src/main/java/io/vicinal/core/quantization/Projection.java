package io.vicinal.core.quantization;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.io.ChecksummedOutput;

/**
 * What is done to a vector before its components are coded: the mean is taken off, and the rest is
 * mapped so that inner products stay about what they were. Immutable and thread-safe.
 */
interface Projection {
  /** Of which kind codes of it are, for the file. */
  CodeKind kind();

  /** Is subtracted from every vector. */
  float[] mean();

  /** Floats that {@link #project} writes. */
  int width();

  /**
   * Projects a vector.
   *
   * @param centred receives the vector less the mean
   * @param into receives {@link #width} floats
   */
  void project(float[] vector, int offset, float[] centred, float[] into, DistanceKernels kernels);

  /** Writes the mean, and what else {@link CodeKind#read} needs. */
  void writeTo(ChecksummedOutput output);

  /** Takes the mean off a vector. */
  static void centre(float[] vector, int offset, float[] mean, float[] centred) {
    // A loop is compiled to vectors only where its arrays have the same index.
    System.arraycopy(vector, offset, centred, 0, mean.length);
    for (int i = 0; i < mean.length; i++) {
      centred[i] -= mean[i];
    }
  }
}
