package io.vicinal.core.backup;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import com.github.luben.zstd.util.Native;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** How the files of a backup are written. */
public enum Compression {
  /** As they are. */
  NONE(""),
  /** As frames of Zstandard (RFC 8878), which the {@code zstd} command reads. */
  ZSTD(".zst");

  private final String suffix;

  Compression(String suffix) {
    this.suffix = suffix;
  }

  /** The name in the backup of a file that has this name in the collection. */
  String storedName(String name) {
    return name + suffix;
  }

  /**
   * Loads what compresses and decompresses, once: native code, which is unpacked before.
   *
   * @throws VicinalException {@link ErrorCode#STORAGE_FAILURE} when there is no room for it
   */
  public void load() {
    if (this == ZSTD) {
      try {
        Native.load();
      } catch (ExceptionInInitializerError | UnsatisfiedLinkError e) {
        throw new VicinalException(
            ErrorCode.STORAGE_FAILURE,
            "cannot load zstd: "
                + e.getMessage()
                + "; expected room for it in the directory of temporary files, "
                + System.getProperty("java.io.tmpdir"),
            e);
      }
    }
  }

  /** The stored form of the remaining bytes, in a new buffer. */
  ByteBuffer copyOf(ByteBuffer content) {
    load();
    byte[] bytes = new byte[content.remaining()];
    content.duplicate().get(bytes);
    return ByteBuffer.wrap(this == ZSTD ? Zstd.compress(bytes) : bytes);
  }

  OutputStream writing(OutputStream file) throws IOException {
    load();
    return this == ZSTD ? new ZstdOutputStream(file) : file;
  }

  InputStream reading(InputStream file) throws IOException {
    load();
    return this == ZSTD ? new ZstdInputStream(file) : file;
  }
}
