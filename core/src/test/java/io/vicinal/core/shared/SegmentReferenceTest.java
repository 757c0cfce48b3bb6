package io.vicinal.core.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class SegmentReferenceTest {
  private static final UUID SEGMENT = new UUID(7, 7);
  private static final JobFolder FOLDER = new JobFolder(new UUID(0, 1), new UUID(0, 2));
  private static final String FILE = "rows.arrow";
  private static final int LENGTH = 2 * Excerpt.BLOCK_BYTES + 100;

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final byte[] content = new byte[LENGTH];
  private final SegmentReference reference;

  SegmentReferenceTest() {
    new Random(136).nextBytes(content);
    disk.create(FILE).close();
    disk.overwrite(FILE, content);
    Excerpt.Part lastBlock = new Excerpt.Part(LENGTH, RoaringBitmap.bitmapOf(2));
    Excerpt excerpt = Excerpt.write(disk, disk, SEGMENT, new TreeMap<>(Map.of(FILE, lastBlock)));
    reference = new SegmentReference(SEGMENT, FOLDER, FileChecksum.ofHex(300, "0badcafe"), excerpt);
    reference.write(disk);
  }

  @Test
  void writesAndReadsTheGoldenFiles() {
    assertThat(disk.bytes(reference.name())).isEqualTo(GoldenFile.read("shared/v1/reference.ref"));
    assertThat(disk.bytes(Excerpt.FILE)).isEqualTo(GoldenFile.read("shared/v1/excerpt.bin"));
    assertThat(SegmentReference.find(disk)).contains(reference);
  }

  @Test
  void everyChangedBitAndEveryCutIsDamage() {
    byte[] sound = disk.bytes(reference.name());
    for (int bit = 0; bit < Byte.SIZE * sound.length; bit++) {
      byte[] changed = sound.clone();
      changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      assertDamaged(changed);
      assertDamaged(Arrays.copyOf(sound, bit / Byte.SIZE));
    }
  }

  private void assertDamaged(byte[] bytes) {
    disk.overwrite(reference.name(), bytes);
    assertThatThrownBy(() -> SegmentReference.find(disk)).isInstanceOf(DamagedFileException.class);
  }

  @Test
  void aReferenceToAnotherFolderReplacesTheFirst() {
    SegmentReference other =
        new SegmentReference(
            SEGMENT,
            new JobFolder(FOLDER.group(), new UUID(0, 3)),
            reference.descriptor(),
            reference.excerpt());

    other.write(disk);

    assertThat(disk.list()).containsExactlyInAnyOrder(FILE, Excerpt.FILE, other.name());
  }

  @Test
  void theBlocksOfTheExcerptAreReadWithoutAStore() {
    disk.delete(FILE);
    StorageDirectory whole = BackedDirectory.of(disk);
    byte[] end = new byte[90];

    try (ReadableFile file = whole.open(FILE)) {
      file.read(LENGTH - end.length, ByteBuffer.wrap(end));
      assertThatThrownBy(() -> file.read(LENGTH - 101, ByteBuffer.allocate(2)))
          .hasMessageContainingAll(FOLDER.key(FILE), "shared.location");
    }

    assertThat(end).isEqualTo(Arrays.copyOfRange(content, LENGTH - end.length, LENGTH));
    assertThat(whole.list()).containsExactly(FILE);
  }
}
