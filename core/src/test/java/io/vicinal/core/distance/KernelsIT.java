package io.vicinal.core.distance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Runs apart from the unit tests, which may have the vector kernels on their class path. */
class KernelsIT {
  @Test
  void areScalarWhereNoProviderIsOnTheClassPath() {
    assertThat(Kernels.best()).isSameAs(Kernels.scalar());
  }
}
