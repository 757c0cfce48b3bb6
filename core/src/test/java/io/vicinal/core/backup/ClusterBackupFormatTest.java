package io.vicinal.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.KeyLimits;
import io.vicinal.core.access.Role;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.time.Duration;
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

  /** An older reader would restore an expiring key as a permanent one. */
  @Test
  void needsVersion2ForAKeyThatExpires() {
    ApiKey key =
        new ApiKey("k", Role.READ, List.of(ApiKey.ALL), ApiKey.hashOf("k"), Instant.EPOCH)
            .with(KeyLimits.NONE.expiringIn(Duration.ofDays(1), Instant.EPOCH));
    ClusterBackup backup =
        new ClusterBackup("b", Instant.EPOCH, Map.of(), List.of(key), Map.of(), List.of());

    assertThat(backup.toJson().path("formatVersion").asInt()).isEqualTo(2);
    assertThat(ClusterBackup.ofJson("b", StoredJson.of(backup.toJson(), "b"))).isEqualTo(backup);
  }
}
