package io.vicinal.core.encryption;

import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * A directory whose files are encrypted on the disk of another. Names are as they are there.
 *
 * <p>Each file is readable by itself, given the keys, so that links and copies are as well.
 */
final class EncryptedDirectory extends ForwardingDirectory {
  /** For what the keys of files are derived; see {@link DataKey#derive}. */
  static final String PURPOSE = "vicinal file";

  private final KeyRing keys;

  EncryptedDirectory(StorageDirectory directory, KeyRing keys) {
    super(directory);
    this.keys = keys;
  }

  @Override
  public long length(String file) {
    try (ReadableFile input = open(file)) {
      return input.length();
    }
  }

  @Override
  public boolean mapsFiles() {
    return false;
  }

  @Override
  public AppendableFile create(String file) {
    AppendableFile output = directory.create(file);
    try {
      return encrypting(output, keys, () -> directory.open(file));
    } catch (RuntimeException e) {
      output.close();
      // Whoever is told that there is no file may want to create it again.
      AfterFailure.cleanUp(e, () -> directory.delete(file));
      throw e;
    }
  }

  /**
   * Writes the header to an empty file, and returns the writer of its content.
   *
   * @param reader opens the same file as it is stored
   */
  static AppendableFile encrypting(
      AppendableFile output, DataKeys keys, Supplier<ReadableFile> reader) {
    ByteBuffer header = ByteBuffer.allocate(EncryptedFormat.HEADER_LENGTH);
    EncryptedHeader created = EncryptedHeader.create(keys);
    created.encode(header);
    output.write(header.flip());
    return EncryptedAppendableFile.create(
        output, created.cipher(PURPOSE), new Nonces(keys.random()), reader);
  }

  /** Reads the header of a file, and returns the reader of its content. */
  static ReadableFile decrypting(ReadableFile input, DataKeys keys) {
    return new EncryptedReadableFile(input, EncryptedHeader.read(input, keys).cipher(PURPOSE));
  }

  @Override
  public AppendableFile append(String file) {
    EncryptedHeader header;
    try (ReadableFile input = directory.open(file)) {
      header = EncryptedHeader.read(input, keys);
    }
    AppendableFile output = directory.append(file);
    try {
      return EncryptedAppendableFile.open(
          output, header.cipher(PURPOSE), new Nonces(keys.random()), () -> directory.open(file));
    } catch (RuntimeException e) {
      output.close();
      throw e;
    }
  }

  @Override
  public ReadableFile open(String file) {
    ReadableFile input = directory.open(file);
    try {
      return decrypting(input, keys);
    } catch (RuntimeException e) {
      input.close();
      throw e;
    }
  }

  @Override
  public StorageDirectory subdirectory(String name) {
    return new EncryptedDirectory(directory.subdirectory(name), keys);
  }

  @Override
  public void link(String file, StorageDirectory other) {
    if (other instanceof EncryptedDirectory target && target.keys == keys) {
      directory.link(file, target.directory);
    } else {
      super.link(file, other);
    }
  }

  @Override
  public String toString() {
    return "EncryptedDirectory[" + directory + "]";
  }
}
