package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.core.encryption.Secrets;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.io.FaultyDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CollectionMaintenanceTest {
  private static final Duration AGE = Duration.ofMinutes(5);

  private final SettableClock clock = new SettableClock();
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final DatabaseOptions options =
      DatabaseOptions.DEFAULT.withClock(clock).withGrowingAge(AGE);

  @Test
  void sealsWhenTheFirstWriteInMemoryIsOldAndNoSooner() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(disk, options, DatabaseThreads.none())) {
      EmbeddedCollection collection = database.createCollection(Secrets.spec());
      assertThat(sealedAfter(Duration.ofDays(1), collection)).isZero();
      collection.upsert(Secrets.records(0, 1));
      assertThat(sealedAfter(AGE.minusMillis(1), collection)).isZero();
      collection.upsert(Secrets.records(1, 2));
      assertThat(sealedAfter(Duration.ofMillis(1), collection)).isEqualTo(2);
    }
  }

  @Test
  void leavesADiskThatRefusedAloneForAsLongAgain() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(disk, options, DatabaseThreads.none())) {
      EmbeddedCollection collection = database.createCollection(Secrets.spec());
      collection.upsert(Secrets.records(0, 1));
      disk.capacity(0);
      assertThat(sealedAfter(AGE, collection)).isZero();
      disk.capacity(Long.MAX_VALUE);
      assertThat(sealedAfter(Duration.ofSeconds(1), collection)).isZero();
      assertThat(sealedAfter(AGE, collection)).isEqualTo(1);
    }
  }

  @Test
  void runsWithoutAnybodyCalling(@TempDir Path folder) {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
      EmbeddedCollection collection = database.createCollection(Secrets.spec());
      collection.createSnapshot("brief", Optional.of(Duration.ofSeconds(1)));
      clock.advance(Duration.ofSeconds(1));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> collection.engine().snapshots().kept().isEmpty());
    }
  }

  private long sealedAfter(Duration time, EmbeddedCollection collection) {
    clock.advance(time);
    collection.maintenance().run();
    return collection.engine().durableSequence();
  }
}
