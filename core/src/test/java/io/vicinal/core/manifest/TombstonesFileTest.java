package io.vicinal.core.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.RecordId;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Tombstones.Tombstone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the runs of tombstones, and their file. */
class TombstonesFileTest {
  private static final String NAME = "deletes-0-2.bin";

  private final FaultyDirectory directory = FaultyDirectory.create();

  @Test
  void findsWhatAMapWouldAndFreesWhatHasExpired() {
    Random random = new Random(7);
    Map<RecordId, Tombstone> expected = new HashMap<>();
    Tombstones runs = Tombstones.NONE;
    for (long now = 0; now < 3000; now++) {
      RecordId written = RecordId.of(random.nextInt(300));
      Tombstone fresh = new Tombstone(random.nextInt(9), now + 1 + random.nextInt(400));
      Tombstone joined = runs.find(written, now).map(fresh::and).orElse(fresh);
      expected.put(written, joined);
      runs = runs.with(Map.of(written, joined), now);

      RecordId asked = RecordId.of(random.nextInt(300));
      long then = now;
      assertThat(runs.find(asked, now))
          .isEqualTo(
              Optional.ofNullable(expected.get(asked)).filter(each -> each.expiresAt() > then));
    }
    assertThat(runs.with(Map.of(), 3400).size()).isZero();
  }

  @Test
  void readsBothKindsOfIdsWithoutThoseThatHadExpired() {
    Map<RecordId, Tombstone> alive =
        Map.of(RecordId.of(-1), new Tombstone(3, 11), RecordId.of("\u00e4"), new Tombstone(-4, 12));
    Tombstones all =
        Tombstones.NONE.with(alive, 0).with(Map.of(RecordId.of(2), new Tombstone(1, 10)), 0);

    ManifestDeletes file = TombstonesFile.write(directory, NAME, all, 10).orElseThrow();

    assertThat(TombstonesFile.read(directory, file).alive(0)).isEqualTo(alive);
    assertThat(TombstonesFile.write(directory, NAME, all, 12)).isEmpty();
  }

  @Test
  void hasTheBytesOfItsPageAndTakesAFlippedBitForDamage(@TempDir Path folder) throws IOException {
    StorageDirectory files = FileSystemDirectory.open(folder);
    Tombstones one = Tombstones.NONE.with(Map.of(RecordId.of("a"), new Tombstone(3, 258)), 0);
    ManifestDeletes file = TombstonesFile.write(files, NAME, one, 0).orElseThrow();
    byte[] bytes = Files.readAllBytes(folder.resolve(NAME));

    assertThat(FormatPage.read("tombstones.md").hexDump()).isEqualTo(FormatPage.hexDumpOf(bytes));
    for (int i = 0; i < bytes.length; i++) {
      byte[] flipped = bytes.clone();
      flipped[i] ^= 1;
      Files.write(folder.resolve(NAME), flipped);
      assertThatThrownBy(() -> TombstonesFile.read(files, file))
          .isInstanceOf(DamagedFileException.class);
    }
  }
}
