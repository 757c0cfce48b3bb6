package io.vicinal.core.distance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

class ScalarKernelsTest implements KernelContract {
  @Override
  public DistanceKernels kernels() {
    return Kernels.scalar();
  }

  @Test
  void haveARivalOnlyIfTheBuildAsksForTheVectorKernels() {
    assertThat(ServiceLoader.load(KernelProvider.class).findFirst().isPresent())
        .as("whether the module simd is compiled and on the class path")
        .isEqualTo("vector".equals(System.getProperty("vicinal.kernels")));
  }
}
