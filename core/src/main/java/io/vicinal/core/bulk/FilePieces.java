package io.vicinal.core.bulk;

import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/** Reads the files of a directory in pieces. */
public final class FilePieces {
  /** With what is said of it, a piece fits into an entry of the usual size. */
  private static final int PIECE_BYTES = 3 << 20;

  private FilePieces() {}

  /** Hands out the name of a file and its next bytes, one file after the other. */
  public static void forEach(StorageDirectory directory, BiConsumer<String, ByteBuffer> pieces) {
    for (String name : directory.list()) {
      try (ReadableFile file = directory.open(name)) {
        for (long offset = 0; offset < file.length(); offset += PIECE_BYTES) {
          ByteBuffer piece =
              ByteBuffer.allocate((int) Math.min(PIECE_BYTES, file.length() - offset));
          file.read(offset, piece);
          pieces.accept(name, piece.flip());
        }
      }
    }
  }
}
