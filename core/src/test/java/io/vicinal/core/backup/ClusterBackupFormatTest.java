package io.vicinal.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterBackupFormatTest {
  @Test
  void writesAndReadsVersion1AsItWasReleased() {
    FaultyDirectory directory = FaultyDirectory.create();
    String file = ClusterShelf.file("monday");
    ClusterBackup backup =
        new ClusterBackup(
            "monday",
            Instant.ofEpochSecond(1),
            Map.of("films", Instant.ofEpochSecond(2)),
            List.of(),
            Map.of("movies", "films"),
            List.of());

    ChecksummedJson.write(directory, file, backup.toJson());

    assertThat(directory.bytes(file)).isEqualTo(GoldenFile.read("backup/v1/" + file));
    assertThat(
            ClusterBackup.ofJson(
                "monday", StoredJson.of(ChecksummedJson.read(directory, file), file)))
        .isEqualTo(backup);
  }
}
