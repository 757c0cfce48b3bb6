package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Existing;
import io.vicinal.api.Snapshot;
import io.vicinal.core.encryption.Secrets;
import io.vicinal.core.engine.SettableClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each write adds one record, so that their count says which state is read. */
class TimeTravelTest {
  private final SettableClock clock = new SettableClock();
  private final EmbeddedDatabase database;
  private final EmbeddedCollection patients;

  TimeTravelTest(@TempDir Path folder) {
    database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT.withClock(clock));
    patients = database.createCollection(Secrets.spec());
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void restoresTheNewestSnapshotUpToAVersionOrAMoment() {
    write(0, 2);
    Snapshot first = patients.createSnapshot("first", Optional.empty());
    clock.advance(Duration.ofHours(1));
    write(2, 4);
    Snapshot second = patients.createSnapshot("second", Optional.empty());
    write(4, 5);

    assertThat(restored("patients@3")).isEqualTo(2);
    assertThat(restored("patients@4")).isEqualTo(4);
    assertThat(restored("patients@" + first.createdAt().plusSeconds(1))).isEqualTo(2);
    assertThat(restored("patients@" + second.createdAt())).isEqualTo(4);
  }

  @Test
  void aSnapshotThatIsMadeBesideWritesIsOfOnePositionOfTheLog() {
    for (int round = 0; round < 10; round++) {
      int before = 20 * round;
      write(before, before + 1);
      CompletableFuture<Void> writing =
          CompletableFuture.runAsync(() -> write(before + 1, before + 20));
      Snapshot snapshot = patients.createSnapshot("s" + round, Optional.empty());
      writing.join();

      assertThat(restored("patients@" + snapshot.name()))
          .isGreaterThan(before)
          .isEqualTo(snapshot.records())
          .isEqualTo(snapshot.sequenceNumber());
    }
  }

  private void write(int from, int to) {
    for (int i = from; i < to; i++) {
      patients.upsert(Secrets.records(i, i + 1));
    }
  }

  private long restored(String snapshot) {
    return database.restoreCollection(snapshot, "copy", Existing.REPLACED).statistics().records();
  }
}
