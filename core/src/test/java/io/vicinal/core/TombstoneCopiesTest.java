package io.vicinal.core;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.io.FaultyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that tombstones go with a shard's files to a backup and to another replica. */
class TombstoneCopiesTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
              IdType.STRING,
              List.of(VectorField.of("v", 2, Metric.DOT)),
              List.of(new Attribute("n", ScalarType.INT32)))
          .withVersionField("n")
          .withTombstoneRetention(Duration.ofDays(1));
  private static final List<Mutation> BACKFILL = List.of(upsert("gone"), upsert("new"));

  private final Path folder;
  private final EmbeddedDatabase database;
  private final EmbeddedCollection points;

  TombstoneCopiesTest(@TempDir Path folder) {
    this.folder = folder;
    this.database =
        EmbeddedDatabase.open(folder.resolve("data"), DatabaseOptions.DEFAULT.withBuildThreads(1));
    this.points = database.createCollection(CollectionSpec.of("points", SCHEMA));
    points.write(List.of(Mutation.Delete.at(RecordId.of("gone"), 3)));
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void aBackupHasThem() {
    points.createSnapshot("monday", Optional.empty());
    try (BackupStore backups =
        BackupStore.open(folder.resolve("copies"), Compression.NONE, Encryption.NONE)) {
      Backup unused = database.backUp("points@monday", backups);
      database.dropCollection("points");

      VectorCollection back =
          database.restoreBackup(backups, "points@monday", "points", Existing.KEPT);

      assertThat(back.write(BACKFILL).upserted()).isEqualTo(1);
    }
  }

  @Test
  void aRestoreFindsAFlippedBitInThem() throws IOException {
    points.createSnapshot("monday", Optional.empty());
    try (Stream<Path> files = Files.walk(folder)) {
      Path file =
          files
              .filter(each -> each.getFileName().toString().startsWith("deletes-0-"))
              .findAny()
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
    }

    assertRefused(
        ErrorCode.DAMAGED_FILE,
        () -> database.restoreCollection("points@monday", "copy", Existing.KEPT),
        "deletes-0-");
    assertThat(database.collectionNames()).containsExactly("points");
  }

  @Test
  void aReplicaThatGetsTheStateHasThemAndItsTime() {
    FaultyDirectory replica = FaultyDirectory.create();
    points.engine().copyState(replica);

    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine =
            CollectionEngine.open(
                replica, SchemaHistory.of(SCHEMA), EngineOptions.singleThreaded(), allocator);
        VectorSchemaRoot batch = WriteBatches.of(SCHEMA).encode(BACKFILL, allocator)) {
      assertThat(engine.lastWrite()).isEqualTo(points.engine().lastWrite());
      assertThat(engine.apply(2, List.of(batch)).get(0).result().upserted()).isEqualTo(1);
    }
  }

  private static Mutation upsert(String id) {
    return new Mutation.Upsert(
        VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1, 2)).withAttributes(Map.of("n", 3)));
  }
}
