package io.vicinal.cluster;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.node.TestShardedOptions;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.raft.ratis.RatisOptions;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.Secrets;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.memory.MemoryBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A life with real logs, in short; {@link ShardedDatabaseIT} has the rest. */
class ShardedDatabaseTest {
  private static final ShardedOptions OPTIONS = ShardedOptions.DEFAULT.withThreads(2, 2);

  @Test
  void refusesACollectionBeyondItsMemoryBeforeAnythingIsMade() {
    SimulatedReplicatedLogs small = SimulatedReplicatedLogs.create();
    ShardedOptions options = ShardedOptions.within(MemoryBudget.ofHeap(16 << 20));
    try (ShardedDatabase database = SimulatedDatabase.open(options, small)) {
      database.createCollection(Points.spec(12));
      CollectionSpec more = new CollectionSpec("more", Points.SCHEMA, 12);

      assertThatThrownBy(() -> database.createCollection(more))
          .hasMessageContainingAll("12 more shards", "holds 12", "memory", "drop", "-Xmx");
      assertThatThrownBy(() -> database.createCollection(Points.spec(12)))
          .hasMessageContaining("exists already");
      assertThat(small.onDisk()).hasSize(1 + 12);

      database.dropCollection("points");
      assertThat(database.createCollection(more).shards()).isEqualTo(12);
    }
  }

  @Test
  void recoversWhatWasAcknowledgedWhenItIsOpenedAgain(@TempDir Path path) {
    try (ShardedDatabase database = ShardedDatabase.open(path, OPTIONS)) {
      ShardedCollection points = database.createCollection(Points.spec(3));
      points.upsert(Points.points(0, 100));
      assertThat(points.statistics().bytes()).as("the logs").isGreaterThan(100 * 3 * Long.BYTES);
      points.flush();
      points.delete(List.of(RecordId.of(99)));
    }
    try (ShardedDatabase database = ShardedDatabase.open(path, OPTIONS)) {
      assertThat(database.status().isReady()).isTrue();
      assertThat(Points.all(database.collection("points")).values())
          .containsExactlyElementsOf(Points.points(0, 99));
    }
  }

  @Test
  void restoresABackupOfSeveralShards(@TempDir Path path, @TempDir Path copies) {
    try (ShardedDatabase database = ShardedDatabase.open(path, OPTIONS);
        BackupStore backups = BackupStore.open(copies, Compression.ZSTD, Encryption.NONE)) {
      ShardedCollection points = database.createCollection(Points.spec(3));
      points.upsert(Points.points(0, 100));
      points.createSnapshot("s", Optional.empty());
      points.delete(List.of(RecordId.of(1)));
      Backup made = database.backUp("points@s", backups);
      database.dropCollection("points");

      database.restoreBackup(backups, "points@s", "points", RestoreOptions.of(Existing.KEPT));
      assertThat(made.snapshot().records()).isEqualTo(100);
      assertRefused(
          ErrorCode.COLLECTION_EXISTS,
          () ->
              database.restoreBackup(
                  backups, "points@s", "points", RestoreOptions.of(Existing.KEPT)),
          "'points' exists");
    }
    try (ShardedDatabase database = ShardedDatabase.open(path, OPTIONS)) {
      assertThat(Points.all(database.collection("points")).values())
          .containsExactlyElementsOf(Points.points(0, 100));
    }
    assertThat(path.toFile().list((home, name) -> name.startsWith("restored-"))).isEmpty();
  }

  /** Rows in segments, in a snapshot, and in the logs that Ratis writes. */
  @Test
  void givesNothingAwayInAnyFileWhenItIsEncrypted(@TempDir Path path) throws IOException {
    ShardedOptions encrypted = OPTIONS.withEncryption(TestKeys.under(1));
    try (ShardedDatabase database = ShardedDatabase.open(path, encrypted)) {
      ShardedCollection collection = database.createCollection(Secrets.spec());
      collection.upsert(Secrets.records(0, 10));
      collection.flush();
      collection.createSnapshot("s", Optional.empty());
      collection.upsert(Secrets.records(10, 20));
    }
    assertThat(Secrets.foundIn(path)).isEmpty();

    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> ShardedDatabase.open(path, OPTIONS),
        path + " is encrypted under key '" + TestKeys.key(1).id() + "'");
    ShardedOptions changed = OPTIONS.withEncryption(TestKeys.under(2).insteadOf(TestKeys.key(1)));
    for (ShardedOptions next : List.of(changed, OPTIONS.withEncryption(TestKeys.under(2)))) {
      try (ShardedDatabase database = ShardedDatabase.open(path, next)) {
        assertThat(Points.all(database.collection("patients"))).hasSize(20);
        assertThat(Points.all(database.collection("patients@s"))).hasSize(10);
      }
    }
  }

  /** The shards begin new logs, and take the files of the former ones along. */
  @Test
  void keepsAddedAttributesWhenItIsEncrypted(@TempDir Path path) throws IOException {
    ShardedOptions encrypted = OPTIONS.withEncryption(TestKeys.under(1));
    try (ShardedDatabase database = ShardedDatabase.open(path, encrypted)) {
      ShardedCollection patients =
          database.createCollection(new CollectionSpec("patients", Secrets.spec().schema(), 2));
      patients.upsert(Secrets.records(0, 10));
      patients.createSnapshot("s", Optional.empty());
      patients.upsert(Secrets.records(10, 20));
      database.addAttributes("patients", Secrets.added()).upsert(Secrets.treated(20, 25));
      patients.flush();
      database.collection("patients").upsert(Secrets.treated(25, 30));
    }

    assertThat(Secrets.foundIn(path)).isEmpty();
    ShardedOptions changed = OPTIONS.withEncryption(TestKeys.under(2).insteadOf(TestKeys.key(1)));
    for (ShardedOptions next : List.of(changed, OPTIONS.withEncryption(TestKeys.under(2)))) {
      try (ShardedDatabase database = ShardedDatabase.open(path, next)) {
        assertThat(Points.all(database.collection("patients")).values())
            .hasSize(30)
            .containsAll(Secrets.records(0, 20))
            .containsAll(Secrets.treated(20, 30));
        assertThat(Points.all(database.collection("patients@s")).values())
            .containsExactlyInAnyOrderElementsOf(Secrets.records(0, 10));
      }
    }
  }

  /** Larger than an entry of a log, and than a frame. */
  @Test
  void cutsLargeWritesIntoEncryptedEntries(@TempDir Path path) {
    ShardedOptions encrypted =
        TestShardedOptions.withLog(OPTIONS, new RatisOptions(64 << 10, 1 << 20))
            .withEncryption(TestKeys.under(1));
    for (int opening = 0; opening < 2; opening++) {
      try (ShardedDatabase database = ShardedDatabase.open(path, encrypted)) {
        if (opening == 0) {
          database.createCollection(Points.spec(1)).upsert(Points.points(0, 10_000));
        }
        assertThat(Points.all(database.collection("points"))).hasSize(10_000);
      }
    }
  }

  /** It became a node's, beside somebody's documents. */
  @Test
  void refusesADirectoryWithFilesOfOthers(@TempDir Path path) throws IOException {
    Path file = Files.createFile(path.resolve("thesis.txt"));

    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> ShardedDatabase.open(path, OPTIONS),
        path + " holds 'thesis.txt'");

    assertThat(path.toFile().list()).containsExactly("thesis.txt");
    Files.delete(file);
    Files.createFile(path.resolve("LOCK"));
    ShardedDatabase.open(path, OPTIONS).close();
  }

  @Test
  void checksWritesByPropertiesThatWereSetAfterTheFirst() {
    CollectionSchema chunks =
        Chunking.of("body", "v")
            .chunks(
                CollectionSchema.ofTable(
                    List.of(
                        new Attribute("doc", ScalarType.INT64),
                        new Attribute("body", ScalarType.STRING),
                        VectorField.of("v", 1, Metric.EUCLIDEAN)),
                    List.of("doc")),
                "chunk");
    long digest = new ChunkDigest(chunks.vectorField("v"), "model").of("old", new float[] {1});
    VectorRecord old =
        VectorRecord.of(RecordId.of("[1,0]"), "v", DenseVector.of(1))
            .withAttributes(Map.of("body", "old", Chunking.DIGEST, digest));
    List<VectorRecord> edited =
        List.of(old.withAttributes(Map.of("body", "new", Chunking.DIGEST, digest)));
    try (ShardedDatabase database =
        SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create())) {
      database.createCollection(CollectionSpec.of("chunks", chunks)).upsert(List.of(old));
      database.updateSchema(
          "chunks",
          List.of(
              new SchemaChange.SetProperty(EmbeddingModel.property("v"), Optional.of("model"))));

      assertThatThrownBy(() -> database.collection("chunks").upsert(edited))
          .hasMessageContaining("text of chunk");
    }
  }
}
