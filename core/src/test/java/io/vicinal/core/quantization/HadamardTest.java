package io.vicinal.core.quantization;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HadamardTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4, 8, 16, 32, 64, 256, 512, 1024})
  void roundsExactlyAsThePlainAlgorithmDoes(int size) {
    int first = 3;
    Random random = new Random(size);
    float[] values = new float[first + size + 1];
    for (int i = 0; i < values.length; i++) {
      values[i] = random.nextFloat();
    }
    float[] expected = values.clone();
    for (int bit = 1; bit < size; bit *= 2) {
      float[] before = expected.clone();
      for (int i = 0; i < size; i++) {
        int sign = (i & bit) == 0 ? 1 : -1;
        expected[first + i] = before[first + (i & ~bit)] + sign * before[first + (i | bit)];
      }
    }

    Hadamard.transform(values, first, size);

    assertThat(values).containsExactly(expected);
  }
}
