package io.vicinal.simd;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What keeps the compiler from boxing vectors; see the notes of {@link VectorKernels}. */
class KernelShapeTest {
  @ParameterizedTest
  @ValueSource(
      classes = {
        VectorKernels.class,
        VectorTileKernels.class,
        VectorCodeKernels.class,
        VectorCodeTileKernels.class
      })
  void noMethodTakesOrReturnsAVector(Class<?> kernels) {
    assertThat(kernels.getDeclaredMethods()).isNotEmpty().noneMatch(KernelShapeTest::passesVector);
  }

  private static boolean passesVector(Method method) {
    return Stream.concat(Stream.of(method.getReturnType()), Stream.of(method.getParameterTypes()))
        .anyMatch(type -> type.getPackageName().equals("jdk.incubator.vector"));
  }
}
