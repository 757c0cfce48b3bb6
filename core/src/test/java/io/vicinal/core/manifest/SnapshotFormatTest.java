package io.vicinal.core.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Snapshot;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.transaction.TransactionState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/format/snapshot.md} and the golden file with the code. */
class SnapshotFormatTest {
  private static final String FILE = "snapshot-monday.json";

  private static final SavedSnapshot SNAPSHOT =
      new SavedSnapshot(
          new Snapshot(
              "monday",
              Instant.parse("2026-12-07T08:00:00Z"),
              Optional.of(Instant.parse("2026-12-14T08:00:00Z")),
              0,
              1234),
          new Manifest(2, new LogPosition(5, 1234), TransactionState.NONE, 0, 4, List.of()));

  private final FaultyDirectory directory = FaultyDirectory.create();

  @Test
  void pageHasTheFieldsOfASnapshot() {
    Snapshot renumbered =
        new Snapshot(
            "monday", Instant.EPOCH, Optional.of(Instant.EPOCH), 0, 7, 3, Optional.of(Map.of()));
    new SavedSnapshot(renumbered, SNAPSHOT.manifest()).write(directory);
    assertThat(FormatPage.read("snapshot.md").rowsUnder("field"))
        .extracting(row -> row.get(0).replace("`", ""))
        .containsExactlyElementsOf(ChecksummedJson.read(directory, FILE)::fieldNames);
  }

  @Test
  void writesAndReadsSnapshotsAsTheyWereReleased() {
    SNAPSHOT.write(directory);
    assertThat(directory.bytes(FILE)).isEqualTo(GoldenFile.read("snapshot/v1/" + FILE));
    assertThat(SavedSnapshot.read(directory, FILE)).isEqualTo(SNAPSHOT);
  }

  /** A reader of version 1 would show the snapshot with the columns of the first schema. */
  @Test
  void writesAndReadsTheSchemasOfASnapshotAndOfItsManifest() {
    SavedSnapshot altered =
        new SavedSnapshot(
            new Snapshot("monday", Instant.EPOCH, Optional.empty(), 0, 1234, 3),
            new Manifest(2, new LogPosition(5, 1234), TransactionState.NONE, 2, 4, List.of()));
    altered.write(directory);

    assertThat(directory.bytes(FILE)).isEqualTo(GoldenFile.read("snapshot/v2/" + FILE));
    assertThat(SavedSnapshot.read(directory, FILE)).isEqualTo(altered);
  }

  /** A reader of version 2 would restore the snapshot with a later expiry or model. */
  @Test
  void writesAndReadsThePropertiesOfASnapshot() {
    Map<String, String> properties = Map.of("expiry.column", "seen", "expiry.after", "P30D");
    SavedSnapshot kept =
        new SavedSnapshot(
            SNAPSHOT.description().withProperties(Optional.of(properties)), SNAPSHOT.manifest());
    kept.write(directory);

    assertThat(directory.bytes(FILE)).isEqualTo(GoldenFile.read("snapshot/v3/" + FILE));
    assertThat(SavedSnapshot.read(directory, FILE)).isEqualTo(kept);
  }
}
