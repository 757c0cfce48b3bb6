package io.vicinal.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorField;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.CrashSweep;
import io.vicinal.core.io.CrashTrial;
import io.vicinal.core.io.FaultyDirectory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Lets the power fail after each operation on the disk of the backups. */
class BackupCrashTest {
  private static final CollectionSpec SPEC =
      CollectionSpec.of(
          "c",
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), List.of()));

  @Test
  void hasEveryBackupWholeOrNotAtAll() {
    assertThat(CrashSweep.run(Trial::new, 1, 2)).isGreaterThan(280);
  }

  /** Two backups with a file in common, of which one is deleted. */
  private static final class Trial implements CrashTrial {
    private final Set<String> present = new HashSet<>();
    private final Set<String> unknown = new HashSet<>();

    @Override
    public void live(FaultyDirectory disk) {
      BackupStore store = BackupStore.open(disk, Compression.NONE, Encryption.NONE);
      create(store, "first", "x");
      create(store, "second", "y");
      unknown.add("first");
      present.remove("first");
      store.delete(new SnapshotAddress("c", "first"));
      unknown.remove("first");
    }

    private void create(BackupStore store, String name, String content) {
      unknown.add(name);
      Backup unused = store.create(SPEC, snapshot(name), () -> files(content));
      unknown.remove(name);
      present.add(name);
    }

    @Override
    public void check(FaultyDirectory disk, String where) {
      try (BackupStore store = BackupStore.open(disk, Compression.NONE, Encryption.NONE)) {
        Set<String> found = new HashSet<>();
        for (ShelvedBackup each : store.list()) {
          store.verify(each.orThrow());
          found.add(each.address().snapshot());
        }
        assertThat(found).as(where).containsAll(present);
        found.removeAll(present);
        assertThat(unknown).as(where).containsAll(found);
      }
    }
  }

  private static Snapshot snapshot(String name) {
    return new Snapshot(name, Instant.EPOCH, Optional.empty(), 1, 1);
  }

  private static FaultyDirectory files(String content) {
    FaultyDirectory files = FaultyDirectory.create();
    write(files.subdirectory("shard-0"), "same", "same");
    write(files.subdirectory("shard-0"), "other", content);
    return files;
  }

  private static void write(FaultyDirectory directory, String name, String content) {
    try (AppendableFile file = directory.create(name)) {
      file.write(ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
    }
  }
}
