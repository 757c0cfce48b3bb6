package io.vicinal.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.engine.SettableClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class StagedCollectionsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final CollectionSpec OLD = Points.spec(1).named("points");
  private static final CollectionSpec NEW =
      Points.spec(3).named("points").withAttributes(Points.TAGS);

  private static ShardedDatabase open() {
    return SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create());
  }

  private static void assertRefused(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(VicinalException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void theLogTellsTheCleanUpAfterAPublicationFromADrop() {
    Logger logger = (Logger) LoggerFactory.getLogger("io.vicinal.cluster");
    Level level = logger.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
    try (ShardedDatabase database = open()) {
      String staged = database.stageCollection(NEW, HOUR).name();
      database.publishCollection(staged, "points", Existing.KEPT);
      database.dropCollection("points");
    } finally {
      logger.detachAppender(log);
      logger.setLevel(level);
    }

    assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage))
        .anyMatch(line -> line.startsWith("cleaned up the temporary collection 'points~"))
        .filteredOn(line -> line.contains("dropped"))
        .containsExactly("collection 'points' was dropped");
  }

  @Test
  void replacesACollectionWithItsSchemaAndRecordsInOneStep() {
    try (ShardedDatabase database = open()) {
      database.createCollection(OLD).upsert(Points.points(0, 5));
      VectorCollection staged = database.stageCollection(NEW, HOUR);
      staged.upsert(Points.points(10, 30));
      assertThat(database.collectionNames()).containsExactly("points");
      assertThat(Points.all(database.collection("points"))).hasSize(5);

      assertRefused(
          ErrorCode.COLLECTION_EXISTS,
          () -> database.publishCollection(staged.name(), "points", Existing.KEPT));
      VectorCollection published =
          database.publishCollection(staged.name(), "points", Existing.REPLACED);

      assertThat(published.spec()).isEqualTo(NEW);
      assertThat(published.snapshots()).isEmpty();
      assertThat(Points.all(published).values())
          .containsExactlyInAnyOrderElementsOf(Points.points(10, 30));
      assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> database.collection(staged.name()));
    }
  }

  @Test
  void aStagedCollectionGetsNoOtherNameAndLendsItsOwnToNone() {
    try (ShardedDatabase database = open()) {
      VectorCollection staged = database.stageCollection(NEW, HOUR);

      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> database.publishCollection(staged.name(), "other", Existing.KEPT));
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> database.createCollection(CollectionSpec.of("points~1~2", NEW.schema())));
      assertRefused(
          ErrorCode.UNKNOWN_COLLECTION,
          () -> database.admin().aliases().set("live", staged.name()));
      database.dropCollection(staged.name());
      assertThat(database.collectionNames()).isEmpty();
    }
  }

  @Test
  void aCheckpointGoesWhenItsCollectionGivesUpTheName() {
    try (ShardedDatabase database = open()) {
      for (Consumer<String> removal :
          List.<Consumer<String>>of(
              database::dropCollection,
              database::dropCollectionPermanently,
              name -> database.renameCollection(name, "renamed"))) {
        database.createCollection(OLD);
        String hidden = database.admin().embeddingCheckpoint("points").open(1, HOUR);
        assertRefused(ErrorCode.INVALID_ARGUMENT, () -> database.renameCollection("points", "a b"));
        assertThat(database.collection(hidden).name()).isEqualTo(hidden);

        removal.accept("points");

        assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> database.collection(hidden));
      }
    }
  }

  @Test
  void replacesOnlyACheckpointThatWouldStayTooLong() {
    try (ShardedDatabase database = open()) {
      EmbeddingCheckpoint checkpoint = database.admin().embeddingCheckpoint("points");
      String ofADay = checkpoint.open(1, Duration.ofDays(1));
      assertThat(checkpoint.open(1, Duration.ofDays(1))).isEqualTo(ofADay);

      String ofAnHour = checkpoint.open(1, HOUR);

      assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> database.collection(ofADay));
      assertRefused(ErrorCode.INVALID_ARGUMENT, () -> checkpoint.open(1, Duration.ZERO));
      assertThat(checkpoint.open(1, Duration.ofDays(1))).isEqualTo(ofAnHour);
    }
  }

  @Test
  void survivesARestartAndIsDroppedWhenItsTimeIsOver(@TempDir Path directory) {
    SettableClock clock = new SettableClock();
    ShardedOptions options = ShardedOptions.DEFAULT.withClock(clock);
    String staged;
    try (ShardedDatabase database = ShardedDatabase.open(directory, options)) {
      VectorCollection collection = database.stageCollection(OLD, HOUR);
      collection.upsert(Points.points(0, 3));
      staged = collection.name();
    }
    try (ShardedDatabase database = ShardedDatabase.open(directory, options)) {
      assertThat(Points.all(database.collection(staged))).hasSize(3);

      clock.advance(HOUR.multipliedBy(2));

      await()
          .untilAsserted(
              () -> assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> database.collection(staged)));
    }
  }
}
