package io.vicinal.core.ivf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.memory.FakeMeter;
import io.vicinal.core.vector.VectorSource;
import java.util.BitSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AnnouncedRowsTest {
  private static final int ROWS = 10_000;

  private final BitSet announced = new BitSet();
  private final VectorSource source =
      new VectorSource() {
        @Override
        public void read(int row, float[] into, int offset) {
          throw new AssertionError("A filter must not read vectors.");
        }

        @Override
        public void prefetch(int count, IntUnaryOperator rows) {
          IntStream.range(0, count).map(rows).forEach(announced::set);
        }
      };

  @Test
  void announcesExactlyTheRowsThatItAccepts() {
    AnnouncedRows rows = new AnnouncedRows(source, ROWS, row -> row % 3 == 0);

    for (int row = 0; row < ROWS; row++) {
      assertThat(rows.test(row)).isEqualTo(row % 3 == 0).isEqualTo(announced.get(row));
    }
    assertThat(announced.length()).isEqualTo(ROWS);
  }

  @Test
  void endsAScanWhoseClientHasGone() {
    AnnouncedRows rows = new AnnouncedRows(source, ROWS, null);
    FakeMeter client = new FakeMeter();
    assertThat(client.call(() -> rows.test(0))).isTrue();

    client.leave();

    assertThatThrownBy(() -> client.run(() -> IntStream.range(1, ROWS).forEach(rows::test)))
        .hasMessage("gone");
  }
}
