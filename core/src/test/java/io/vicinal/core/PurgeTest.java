package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.rules.PurgeRules;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.PowerFailure;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.DeletesFile;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.testkit.Erasure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Purges an embedded collection, and searches all bytes of its directory. */
class PurgeTest {
  private final SettableClock clock = new SettableClock();
  private final Path data;
  private EmbeddedDatabase database;

  PurgeTest(@TempDir Path folder) {
    this.data = folder.resolve("data");
    this.database = open(FileSystemDirectory.open(data));
  }

  private EmbeddedDatabase open(StorageDirectory directory) {
    return EmbeddedDatabase.open(
        directory, DatabaseOptions.DEFAULT.withClock(clock), DatabaseThreads.none());
  }

  @AfterEach
  void close() {
    database.close();
  }

  @ParameterizedTest
  @CsvSource({"HNSW, false", "HNSW, true", "IVF, true"})
  void leavesNoTraceAndEveryLiveRecord(IndexType index, boolean isSealed) {
    CollectionSchema schema = Erasure.SCHEMA;
    fill(
        new CollectionSchema(
            schema.idType(),
            List.of(schema.vectorField("v").with(index)),
            schema.sparseFields(),
            schema.attributes(),
            schema.versionField(),
            schema.layout()));
    if (isSealed) {
      books().flush();
    }
    erase();
    Set<VectorRecord> live = Erasure.scan(books());
    assertThat(Erasure.tracesIn(data)).containsOnlyKeys(Erasure.ALL);

    assertThat(books().purge()).isEmpty();

    assertThat(Erasure.tracesIn(data)).isEmpty();
    assertThat(Erasure.scan(books())).isEqualTo(live).hasSize(302);
    reopen();
    assertThat(Erasure.scan(books())).isEqualTo(live);
    assertThat(books().count(Optional.of(FilterParser.parse("text MATCH 'ordinary'"))))
        .isEqualTo(300);
  }

  @Test
  void removesADroppedVectorColumnAndADroppedFieldOfAStruct() {
    DenseVector vector = Erasure.DELETED.vectors().values().iterator().next();
    AttributeType pair = TypeText.parse("struct<kept:string,gone:string>");
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64,
            List.of(VectorField.of("v", 1, Metric.DOT), VectorField.of("gone", 4, Metric.DOT)),
            List.of(new Attribute("pair", pair)));
    Map<String, Object> fields = Map.of("kept", "harmless", "gone", "valueofthedropped");
    database
        .createCollection(CollectionSpec.of("books", schema))
        .upsert(
            List.of(
                new VectorRecord(
                    RecordId.of(1),
                    Map.of("v", DenseVector.of(1), "gone", vector),
                    Map.of("pair", fields))));
    books().flush();

    database.updateSchema("books", List.of(new SchemaChange.Drop("gone")));
    assertThat(Erasure.tracesIn(data)).containsOnlyKeys("vector", "dropped column");
    books().purge();
    database.updateSchema("books", List.of(new SchemaChange.Drop(List.of("pair", "gone"))));
    assertThat(Erasure.tracesIn(data)).containsOnlyKeys("dropped column");
    books().purge();

    assertThat(Erasure.tracesIn(data)).isEmpty();
    assertThat(Erasure.scan(books()))
        .containsExactly(
            VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1))
                .withAttributes(Map.of("pair", Map.of("kept", "harmless"))));
  }

  @Test
  void stillRefusesALateWriteUntilItsTombstoneExpires() {
    fill(Erasure.SCHEMA);
    erase();
    books().purge();
    reopen();
    books().purge();

    assertThat(books().upsert(List.of(Erasure.DELETED)).upserted()).isZero();
    clock.advance(Duration.ofDays(8));
    assertThat(books().upsert(List.of(Erasure.DELETED)).upserted()).isOne();
  }

  @Test
  void namesTheSnapshotsThatHoldValuesAndLeavesThemWhole() {
    fill(Erasure.SCHEMA);
    books().createSnapshot("before", Optional.empty());
    erase();
    books().purge();
    books().createSnapshot("after", Optional.empty());

    assertThat(books().purge()).containsExactly("before");

    assertThat(Erasure.scan(database.collection("books@before"))).contains(Erasure.DELETED);
    books().deleteSnapshot("before");
    assertThat(Erasure.tracesIn(data)).isEmpty();
  }

  @Test
  void removesExpiredTombstonesOfAShardWithoutLaterWrites() throws IOException {
    fill(Erasure.SCHEMA);
    erase();
    books().purge();
    assertThat(files(DeletesFile::isName)).hasSize(1);
    clock.advance(Duration.ofDays(8));

    books().purge();

    assertThat(files(DeletesFile::isName)).isEmpty();
  }

  @Test
  void removesTheFilesOfASnapshotThatWasUnreadableAtTheOpening() throws IOException {
    fill(Erasure.SCHEMA);
    books().createSnapshot("before", Optional.empty());
    erase();
    books().purge();
    Set<VectorRecord> live = Erasure.scan(books());
    Files.writeString(files(SavedSnapshot::isName).get(0), "damaged");
    reopen();
    assertThatThrownBy(books()::purge).hasMessageContaining("delete those snapshots");

    books().deleteSnapshot("before");

    assertThat(books().purge()).isEmpty();
    assertThat(Erasure.tracesIn(data)).isEmpty();
    reopen();
    assertThat(Erasure.scan(books())).isEqualTo(live);
  }

  @Test
  void finishesAfterARestartWhatWasBegun() {
    fill(Erasure.SCHEMA);
    erase();
    books().engine().maintenance().purge().begin();
    books().flush();
    reopen();
    assertThat(Erasure.tracesIn(data)).containsKey("text");

    books().maintenance().run();

    assertThat(Erasure.tracesIn(data)).isEmpty();
  }

  @Test
  void purgesByItselfAfterHalfOfItsTimeAndOnlyAfterChanges() {
    fill(Erasure.SCHEMA);
    purgeWithin("P2D");
    books().maintenance().run();
    erase();
    clock.advance(Duration.ofHours(23));
    books().maintenance().run();
    reopen();
    books().maintenance().run();
    assertThat(Erasure.tracesIn(data)).containsKey("text");

    clock.advance(Duration.ofHours(1));
    books().maintenance().run();

    assertThat(Erasure.tracesIn(data)).isEmpty();
    clock.advance(Duration.ofDays(5));
    assertThat(books().engine().maintenance().purge().isDue()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"30 days", "PT59S", "-P1D", "P3651D"})
  void refusesATimeThatWouldHaveNoEffect(String time) {
    fill(Erasure.SCHEMA);

    assertThatThrownBy(() -> purgeWithin(time)).hasMessageContainingAll(time, "such as P30D");
  }

  @Test
  @Tag("slow") // Opens a database for each operation of the disk.
  void keepsRecordsAndTombstonesWhereverThePowerFails() {
    FaultyDirectory loaded = FaultyDirectory.create();
    reopen(loaded);
    fill(Erasure.SCHEMA);
    books().flush();
    erase();
    Set<VectorRecord> live = Erasure.scan(books());
    boolean crashed = true;
    for (int operations = 1; crashed; operations++) {
      FaultyDirectory disk = loaded.afterPowerFailure(Unsynced.DROPPED, 0);
      crashed = crashesInPurge(disk, operations);
      reopen(disk.afterPowerFailure(Unsynced.TORN, operations));

      books().purge();

      assertThat(books().upsert(List.of(Erasure.DELETED)).upserted()).isZero();
      assertThat(Erasure.scan(books())).as("after %d operations", operations).isEqualTo(live);
      assertThat(books().statistics().deletedRows()).isZero();
    }
  }

  /** The database is not closed: the power fails at once, at the latest. */
  private boolean crashesInPurge(FaultyDirectory disk, int operations) {
    EmbeddedCollection books = open(disk).collection("books");
    disk.crashAfter(disk.operations() + operations);
    try {
      disk.whilePowered(books::purge);
      return disk.hasFailed();
    } catch (PowerFailure e) {
      return true;
    }
  }

  private void purgeWithin(String time) {
    database.updateSchema(
        "books", List.of(new SchemaChange.SetProperty(PurgeRules.PROPERTY, Optional.of(time))));
  }

  private void fill(CollectionSchema schema) {
    database.createCollection(new CollectionSpec("books", schema, 1)).upsert(Erasure.records(300));
  }

  private void erase() {
    books()
        .write(
            List.of(
                Mutation.Delete.at(Erasure.DELETED.id(), 2),
                new Mutation.Upsert(Erasure.REPLACEMENT)));
    database.updateSchema("books", List.of(new SchemaChange.Drop("note")));
  }

  private void reopen() {
    reopen(FileSystemDirectory.open(data));
  }

  private void reopen(StorageDirectory directory) {
    database.close();
    database = open(directory);
  }

  private EmbeddedCollection books() {
    return database.collection("books");
  }

  private List<Path> files(Predicate<String> name) throws IOException {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(file -> name.test(file.getFileName().toString())).toList();
    }
  }
}
