package io.vicinal.simd;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.exact.ExactScanContract;

class VectorExactScanTest implements ExactScanContract {
  @Override
  public DistanceKernels kernels() {
    return new VectorKernels();
  }
}
