package io.vicinal.core.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.remote.SegmentStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptedRangesTest {
  private static final int FRAME = EncryptedFormat.MAX_CONTENT_LENGTH;
  private static final int LENGTH = 2 * FRAME + 5;

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final byte[] content = new byte[LENGTH];
  private final Path folder;
  private final ObjectKeys keys;

  EncryptedRangesTest(@TempDir Path folder) {
    this.folder = folder;
    SegmentStore store = SegmentStore.of(folder);
    ObjectKeys.create(store, TestKeys.key(1));
    keys = ObjectKeys.read(store, TestKeys.under(1)).orElseThrow();
    new Random(136).nextBytes(content);
    try (AppendableFile output = keys.encrypting(disk.create("object"))) {
      output.write(ByteBuffer.wrap(content));
      output.sync();
    }
  }

  @Test
  void readsEveryRangeBetweenTheEdgesOfFrames() {
    EncryptedRanges ranges = open(disk.bytes("object"));
    int[] edges = {0, 1, FRAME - 1, FRAME, FRAME + 1, 2 * FRAME, LENGTH - 1, LENGTH};

    for (int from = 0; from < edges.length; from++) {
      for (int to = from + 1; to < edges.length; to++) {
        byte[] range = new byte[edges[to] - edges[from]];
        ranges.read(edges[from], range);
        assertThat(range).isEqualTo(Arrays.copyOfRange(content, edges[from], edges[to]));
      }
    }
  }

  @Test
  void aChangedBitIsDamage() {
    byte[] stored = disk.bytes("object");
    stored[stored.length / 4] ^= 1;

    assertThatThrownBy(() -> open(stored).read(0, new byte[1]))
        .isInstanceOf(DamagedFileException.class);
  }

  private EncryptedRanges open(byte[] stored) {
    SegmentStore store = SegmentStore.of(folder);
    store.put("object", ByteBuffer.wrap(stored));
    return keys.decrypting(store.reader(), "object", LENGTH);
  }
}
