package io.vicinal.core.bulk;

import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/** Reads the files of a directory in pieces. */
public final class FilePieces {
  /** With what is said of it, a piece is less than half a region of G1, and so not humongous. */
  private static final int PIECE_BYTES = (2 << 20) - (64 << 10);

  private FilePieces() {}

  /**
   * Hands out the name of a file and its next bytes, one file after the other. The bytes are valid
   * until the consumer returns.
   */
  public static void forEach(StorageDirectory directory, BiConsumer<String, ByteBuffer> pieces) {
    ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
    for (String name : directory.list()) {
      try (ReadableFile file = directory.open(name)) {
        for (long offset = 0; offset < file.length(); offset += PIECE_BYTES) {
          piece.clear().limit((int) Math.min(PIECE_BYTES, file.length() - offset));
          file.read(offset, piece);
          pieces.accept(name, piece.flip());
        }
      }
    }
  }
}
