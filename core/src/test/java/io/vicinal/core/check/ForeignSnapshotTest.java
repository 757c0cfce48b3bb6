package io.vicinal.core.check;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedCollection;
import io.vicinal.core.EmbeddedDatabase;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The snapshot of another collection in the place of one: whole by its own checksum, and it names
 * segments by numbers that both collections have.
 */
class ForeignSnapshotTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), List.of(), List.of());

  private final Path path;
  private final Path snapshot;
  private final List<Finding> findings = new ArrayList<>();

  ForeignSnapshotTest(@TempDir Path folder) throws IOException {
    path = folder.resolve("database");
    try (EmbeddedDatabase database = EmbeddedDatabase.open(path, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection here = database.createCollection(new CollectionSpec("here", SCHEMA, 1));
      here.upsert(records(0, 60));
      here.createSnapshot("monday", Optional.empty());
      here.upsert(records(60, 70));
      here.flush();
      EmbeddedCollection there = database.createCollection(new CollectionSpec("there", SCHEMA, 1));
      there.upsert(records(100, 160));
      there.flush();
      there.upsert(records(160, 170));
      there.createSnapshot("monday", Optional.empty());
    }
    snapshot = path.resolve("collection-1/data/snapshot-monday.json");
    Files.copy(
        path.resolve("collection-2/data/snapshot-monday.json"),
        snapshot,
        StandardCopyOption.REPLACE_EXISTING);
  }

  private static List<VectorRecord> records(long from, long to) {
    return LongStream.range(from, to)
        .mapToObj(id ->
            new VectorRecord(
                RecordId.of(id), Map.of("v", DenseVector.of(new float[] {id, 1})), Map.of()))
        .toList();
  }

  @Test
  void isNotRead() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(path, DatabaseOptions.DEFAULT)) {
      assertRefused(
          ErrorCode.DAMAGED_FILE,
          () -> database.collection("here@monday").statistics(),
          snapshot.toString());
      assertRefused(
          ErrorCode.DAMAGED_FILE,
          () -> database.collection("here").verifySnapshot("monday"),
          snapshot.toString());
      assertThat(database.collection("here").statistics().records()).isEqualTo(70);
      assertThat(database.collection("there@monday").statistics().records()).isEqualTo(70);
    }
  }

  @Test
  void isFoundByTheCheck() {
    assertThat(check().isSound()).isFalse();
    assertThat(findings).extracting(Finding::path).containsOnly(snapshot.toString());
    assertThat(findings.get(0).what()).startsWith("segment 1 is to be one of ");
    assertThat(findings.get(0).remedy()).contains("delete the snapshot");
  }

  private CheckSummary check() {
    StorageDirectory directory = FileSystemDirectory.openReadOnly(path);
    DirectoryLock lock = directory.lock();
    try (BufferAllocator allocator = new RootAllocator()) {
      Examination examination = new Examination(new RecordedCheck(findings::add, part -> {}));
      EmbeddedCheck.run(examination, directory, allocator);
      return examination.summary();
    } finally {
      lock.close();
    }
  }
}
