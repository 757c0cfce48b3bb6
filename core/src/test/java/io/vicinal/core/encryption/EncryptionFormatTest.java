package io.vicinal.core.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.FormatPage.Field;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.ReadableFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/format/encryption.md} and the golden file with the code. */
class EncryptionFormatTest {
  private static final FormatPage PAGE = FormatPage.read("encryption.md");
  private static final String GOLDEN = "encryption/v1/hello";

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final KeyRing keys =
      new KeyRing(
          disk,
          new Counting(),
          List.of(
              new DataKey(
                  UUID.fromString("00112233-4455-6677-8899-aabbccddeeff"),
                  new byte[DataKey.LENGTH])),
          List.of(),
          List.of());

  @Test
  void pageHasTheOffsetsOfTheHeader() {
    assertThat(PAGE.fields("Header"))
        .containsExactly(
            new Field("magic", EncryptedFormat.MAGIC_OFFSET, Long.BYTES),
            new Field("version", EncryptedFormat.VERSION_OFFSET, Integer.BYTES),
            new Field("reserved", EncryptedFormat.RESERVED_OFFSET, Integer.BYTES),
            new Field("data key", EncryptedFormat.KEY_OFFSET, 2 * Long.BYTES),
            new Field("salt", EncryptedFormat.SALT_OFFSET, EncryptedFormat.SALT_LENGTH));
  }

  @Test
  void pageHasTheOffsetsOfAFrame() {
    assertThat(PAGE.fields("Frame"))
        .containsExactly(
            new Field("length", EncryptedFormat.LENGTH_OFFSET, Integer.BYTES),
            new Field("place", EncryptedFormat.PLACE_OFFSET, Long.BYTES),
            new Field("nonce", EncryptedFormat.NONCE_OFFSET, EncryptedFormat.NONCE_LENGTH));
    assertThat(EncryptedFormat.MAX_CONTENT_LENGTH).as("2^16 on the page").isEqualTo(1 << 16);
  }

  @Test
  void pageShowsTheBytesOfAFile() {
    assertThat(PAGE.hexDump()).isEqualTo(FormatPage.hexDumpOf(hello()));
  }

  @Test
  void writesVersion1AsItWasReleased() {
    assertThat(hello()).isEqualTo(GoldenFile.read(GOLDEN));
  }

  @Test
  void readsVersion1AsItWasReleased() {
    disk.overwrite("f", GoldenFile.read(GOLDEN));
    try (ReadableFile file = keys.files().open("f")) {
      ByteBuffer content = ByteBuffer.allocate((int) file.length());
      file.read(0, content);
      assertThat(new String(content.array(), StandardCharsets.US_ASCII)).isEqualTo("hello");
    }
  }

  private byte[] hello() {
    try (AppendableFile file = keys.files().create("hello")) {
      file.write(ByteBuffer.wrap("hello".getBytes(StandardCharsets.US_ASCII)));
    }
    return disk.bytes("hello");
  }

  /** Gives the bytes 0, 1, 2 and so on. */
  private static final class Counting extends SecureRandom {
    private static final long serialVersionUID = 1L;

    private byte next;

    @Override
    public void nextBytes(byte[] bytes) {
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = next++;
      }
    }
  }
}
