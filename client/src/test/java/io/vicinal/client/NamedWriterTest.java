package io.vicinal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.protocol.WriterName;
import io.vicinal.protocol.transaction.WriterEpoch;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Numbers streams by a log that can go back. */
class NamedWriterTest {
  private static final UUID COLLECTION = new UUID(0, 1);
  private static final WriterName NAME = WriterName.alone("sink");

  private final NamedWriter writer = new NamedWriter(NAME);
  private long position = 20_000;

  @Test
  void writersKeepTheirOrderWhenTheLogGoesBack() {
    next(writer);
    NamedWriter successor = new NamedWriter(NAME);
    WriteAttempt beforeLoss = next(successor);
    position -= 100;

    WriteAttempt afterLoss = next(successor);

    assertThat(afterLoss.fences(beforeLoss)).isTrue();
    assertThat(afterLoss.fences(next(writer))).isTrue();
    assertThat(next(new NamedWriter(NAME)).fences(afterLoss)).isTrue();
  }

  @Test
  void refusesToReconnectWhenTheLogHasGoneFarBack() {
    next(writer);
    position = 5;

    assertThatThrownBy(() -> next(writer))
        .hasMessageContainingAll("'sink'", "epoch 20000", "back to 5", "Restart the task");
  }

  @Test
  void goesOnWhereNodesGrantNoEpochs() {
    Optional<WriterEpoch> olderFormat = Optional.of(new WriterEpoch(COLLECTION, null));

    assertThat(writer.nextAttempt("points", Optional::empty)).isEmpty();
    assertThat(writer.nextAttempt("points", () -> olderFormat)).isEmpty();
    WriteAttempt first = next(writer);
    assertThat(writer.nextAttempt("points", () -> olderFormat).orElseThrow().fences(first))
        .isTrue();
  }

  private WriteAttempt next(NamedWriter of) {
    return of.nextAttempt("points", () -> Optional.of(new WriterEpoch(COLLECTION, position++)))
        .orElseThrow();
  }
}
