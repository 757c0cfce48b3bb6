package io.vicinal.benchmarks;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;

/** Whose kernels are measured. */
public enum KernelChoice {
  /** Those in plain Java. */
  SCALAR,
  /** Those on the Vector API. */
  SIMD;

  DistanceKernels kernels() {
    DistanceKernels chosen = this == SCALAR ? Kernels.scalar() : Kernels.best();
    if (this == SIMD && chosen.equals(Kernels.scalar())) {
      throw new IllegalStateException(
          "the kernels on the Vector API do not run here; the log above says why");
    }
    return chosen;
  }
}
