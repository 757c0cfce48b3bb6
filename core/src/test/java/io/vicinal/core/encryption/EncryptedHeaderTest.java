package io.vicinal.core.encryption;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.UnsupportedFormatException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

class EncryptedHeaderTest {
  private final KeyRing keys = TestKeys.under(1).open(FaultyDirectory.create());

  private ByteBuffer header() {
    ByteBuffer bytes = ByteBuffer.allocate(EncryptedFormat.HEADER_LENGTH);
    EncryptedHeader.create(keys).encode(bytes);
    return bytes.flip().order(ByteOrder.LITTLE_ENDIAN);
  }

  @Test
  void aFlippedBitBeforeTheSaltIsDamageAndNoFileOfAnotherRelease() {
    for (int bit = 0; bit < EncryptedFormat.SALT_OFFSET * Byte.SIZE; bit++) {
      ByteBuffer bytes = header();
      bytes.put(bit / Byte.SIZE, (byte) (bytes.get(bit / Byte.SIZE) ^ (1 << (bit % Byte.SIZE))));

      assertThatThrownBy(() -> EncryptedHeader.decode("file", bytes, keys))
          .as("bit %d", bit)
          .isInstanceOf(DamagedFileException.class);
    }
  }

  @Test
  void aLaterVersionThatConfirmsItselfAsksForAnUpgrade() {
    ByteBuffer bytes = header();
    bytes.putInt(EncryptedFormat.VERSION_OFFSET, 2).putInt(EncryptedFormat.RESERVED_OFFSET, ~2);

    assertThatThrownBy(() -> EncryptedHeader.decode("file", bytes, keys))
        .isInstanceOf(UnsupportedFormatException.class)
        .hasMessageContaining("upgrade");
  }
}
