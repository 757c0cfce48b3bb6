package io.vicinal.core.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowSetsTest {
  private final RowSets sets = new RowSets();
  private final List<String> asked = new ArrayList<>();

  private BitSet get(String question) {
    return sets.get(
        question,
        () -> {
          asked.add(question);
          return BitSet.valueOf(new long[] {question.hashCode()});
        });
  }

  @Test
  void countsTheBytesOfTheAnswersThatItKeeps() {
    assertThat(sets.memoryBytes()).isZero();
    for (int i = 0; i < 2 * RowSets.MOST; i++) {
      assertThat(get("question " + i)).isNotNull();
    }
    assertThat(sets.memoryBytes()).isEqualTo(RowSets.MOST * Long.BYTES);
  }

  @Test
  void remembersTheLastAnswers() {
    BitSet first = get("first");
    assertThat(get("first")).isSameAs(first);
    for (int i = 1; i < RowSets.MOST; i++) {
      assertThat(get("other " + i)).isNotNull();
      assertThat(get("first")).isSameAs(first);
    }
    assertThat(asked).hasSize(RowSets.MOST).doesNotHaveDuplicates();
    assertThat(get("one more")).isNotNull();
    assertThat(get("other 1")).isEqualTo(BitSet.valueOf(new long[] {"other 1".hashCode()}));
    assertThat(asked).endsWith("one more", "other 1");
  }
}
