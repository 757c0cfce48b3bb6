package io.vicinal.core.distance;

class ScalarKernelsTest implements KernelContract {
  @Override
  public DistanceKernels kernels() {
    return Kernels.scalar();
  }
}
