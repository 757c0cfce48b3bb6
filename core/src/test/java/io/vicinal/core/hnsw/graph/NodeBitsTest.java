package io.vicinal.core.hnsw.graph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeBitsTest {
  @Test
  void holdsWhatThreadsAddInAnyOrder() {
    int[] nodes = new Random(7).ints(2000, 0, 100_000).toArray();
    BitSet expected = new BitSet();
    IntStream.of(nodes).forEach(expected::set);
    NodeBits bits = new NodeBits();
    assertThat(bits.isEmpty()).isTrue();

    IntStream.of(nodes).parallel().forEach(bits::add);

    assertThat(bits.isEmpty()).isFalse();
    assertThat(IntStream.range(0, 200_000).filter(bits::contains).toArray())
        .isEqualTo(expected.stream().toArray());
  }
}
