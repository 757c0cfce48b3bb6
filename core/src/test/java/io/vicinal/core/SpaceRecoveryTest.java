package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.io.FileSystemDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nobody flushes or compacts here: only time passes. */
class SpaceRecoveryTest {
  private static final int DIMENSION = 256;
  private static final int ROWS = 1000;
  private static final CollectionSpec SPEC =
      CollectionSpec.of(
          "points",
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", DIMENSION, Metric.EUCLIDEAN)), List.of()));

  private final SettableClock clock = new SettableClock();
  private final Path folder;
  private EmbeddedDatabase database;
  private EmbeddedCollection points;

  SpaceRecoveryTest(@TempDir Path folder) {
    this.folder = folder;
    this.database = open();
    this.points = database.createCollection(SPEC);
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void deletedRowsLeaveMemoryAndDisk() throws IOException {
    points.upsert(records(0, ROWS, 0));
    points.flush();
    points.delete(ids(ROWS / 10, ROWS));

    pass(20);

    assertHoldsOnly(records(0, ROWS / 10, 0));
  }

  @Test
  void replacedRowsLeaveTheGrowingSegmentAndTheLog() throws IOException {
    for (int round = 0; round < 12; round++) {
      points.upsert(records(0, 100, round));
    }

    pass(20);

    assertHoldsOnly(records(0, 100, 11));
  }

  @Test
  void replacedRowsDoNotPileUpUnderWritesThatNeverPause() {
    for (int second = 0; second < 30; second++) {
      points.upsert(records(0, 50, second));
      pass(1);
      assertThat(points.statistics().deletedRows()).isLessThan(10 * 50);
    }
  }

  @Test
  void aSegmentThatWasRewrittenBeforeARestartIsCountedUntilItGoes() throws IOException {
    points.upsert(records(0, ROWS, 0));
    points.flush();
    long whole = points.statistics().bytes();
    points.delete(ids(ROWS / 10, ROWS));
    points.flush();
    database.close();
    database = open();
    points = database.collection(SPEC.name());
    assertThat(points.statistics().bytes()).isGreaterThan(whole);

    pass(20);

    assertHoldsOnly(records(0, ROWS / 10, 0));
  }

  @Test
  void aSnapshotKeepsItsSegmentsAndTheyAreCounted() {
    points.upsert(records(0, ROWS, 0));
    points.createSnapshot("before", Optional.empty());
    long whole = database.collection("points@before").statistics().bytes();
    points.delete(ids(0, ROWS));

    pass(20);

    assertThat(points.statistics().deletedRows()).isZero();
    assertThat(points.statistics().bytes()).isGreaterThanOrEqualTo(whole);
    assertThat(database.collection("points@before").get(ids(0, ROWS), Projection.ALL))
        .isEqualTo(records(0, ROWS, 0));
  }

  @Test
  void rowsThatOnlyTheLogHasAreCountedButNotForASnapshot() throws IOException {
    points.createSnapshot("empty", Optional.empty());
    points.upsert(records(0, 100, 0));

    assertThat(points.statistics().bytes())
        .isBetween(100L * DIMENSION * Float.BYTES, bytesOnDisk());
    assertThat(database.collection("points@empty").statistics().bytes()).isZero();
  }

  @Test
  void aFewDeadRowsAreLeftAlone() {
    points.upsert(records(0, 10, 0));
    points.delete(ids(0, 9));

    pass(20);

    assertThat(points.engine().durableSequence()).isZero();
  }

  private void assertHoldsOnly(List<VectorRecord> live) throws IOException {
    long vectors = (long) live.size() * DIMENSION * Float.BYTES;
    assertThat(points.statistics().deletedRows()).isZero();
    assertThat(points.statistics().bytes()).isBetween(vectors, bytesOnDisk());
    assertThat(bytesOnDisk()).isLessThan(2 * vectors);
    database.close();
    database = open();
    points = database.collection(SPEC.name());
    assertThat(points.get(ids(0, ROWS), Projection.ALL)).isEqualTo(live);
  }

  private long bytesOnDisk() throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.map(Path::toFile).filter(File::isFile).mapToLong(File::length).sum();
    }
  }

  private void pass(int seconds) {
    for (int second = 0; second < seconds; second++) {
      clock.advance(Duration.ofSeconds(1));
      points.maintenance().run();
    }
  }

  private EmbeddedDatabase open() {
    return EmbeddedDatabase.open(
        FileSystemDirectory.open(folder),
        DatabaseOptions.DEFAULT.withClock(clock),
        DatabaseThreads.none());
  }

  private static List<RecordId> ids(int from, int to) {
    return IntStream.range(from, to).mapToObj(RecordId::of).toList();
  }

  private static List<VectorRecord> records(int from, int to, int round) {
    Random random = new Random(round);
    return ids(from, to).stream().map(id -> VectorRecord.of(id, "v", vector(random))).toList();
  }

  private static DenseVector vector(Random random) {
    float[] components = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      components[i] = random.nextFloat();
    }
    return DenseVector.of(components);
  }
}
