package io.vicinal.core.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.text.Sha256;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/** Copies single files into a backup and out of it. Thread safe. */
final class FileCopy {
  private static final int BUFFER_LENGTH = 1 << 16;

  private final Progress progress;
  private final Runnable requireOpen;

  /**
   * Copies that can be watched and stopped.
   *
   * @param requireOpen runs before each piece of a file; what it throws ends the copy
   */
  FileCopy(Progress progress, Runnable requireOpen) {
    this.progress = progress;
    this.requireOpen = requireOpen;
  }

  Progress progress() {
    return progress;
  }

  /** Throws if the work was cancelled, or the store closed. */
  void checkStopped() {
    requireOpen.run();
    progress.checkCancelled();
  }

  /** The SHA-256 of a file's content, as 64 hexadecimal digits. */
  String hash(StorageDirectory home, String name) {
    try (InputStream file = new FileStream(home.open(name))) {
      return transfer(file, OutputStream.nullOutputStream(), Long.MAX_VALUE, bytes -> {}).sha256();
    } catch (IOException e) {
      throw failed("cannot read " + home.location() + "/" + name, e);
    }
  }

  /** Writes a file into a backup, durably but for its name. */
  void store(StorageDirectory from, BackupFile file, StorageDirectory to) {
    try (InputStream source = new FileStream(from.open(file.name()));
        AppendableFile copy = to.create(file.storedName())) {
      try (OutputStream target = file.compression().writing(new FileSink(copy))) {
        Content written = transfer(source, target, file.length(), progress::addDone);
        require(file, written, from.location() + "/" + file.name());
      }
      copy.sync();
      progress.addSent(copy.length());
    } catch (IOException e) {
      throw failed("cannot write " + to.location() + "/" + file.storedName(), e);
    }
  }

  /**
   * Reads a file of a backup.
   *
   * @throws DamagedFileException when its content is not what was copied
   */
  void verify(StorageDirectory home, BackupFile file) {
    read(home, file, OutputStream.nullOutputStream());
  }

  /** As {@link #verify}, and writes the content to a stream. */
  void read(StorageDirectory home, BackupFile file, OutputStream target) {
    String location = home.location() + "/" + file.storedName();
    FileStream source = new FileStream(home.open(file.storedName()));
    try (InputStream stored = file.compression().reading(source)) {
      read(stored, file, target, location);
    } catch (IOException e) {
      throw new DamagedFileException(location, 0, "what was compressed", "" + e.getMessage(), e);
    }
  }

  /** Verifies content that is already decompressed, and writes it to a stream. */
  void read(InputStream content, BackupFile file, OutputStream target, String location)
      throws IOException {
    require(file, transfer(content, target, file.length(), progress::addDone), location);
  }

  /** What went through: little more than expected, however much a damaged file expands to. */
  private Content transfer(
      InputStream source, OutputStream target, long expected, LongConsumer counter)
      throws IOException {
    MessageDigest hash = Sha256.start();
    byte[] buffer = new byte[BUFFER_LENGTH];
    long length = 0;
    checkStopped();
    int read = source.read(buffer);
    while (read >= 0 && length <= expected) {
      hash.update(buffer, 0, read);
      target.write(buffer, 0, read);
      length += read;
      counter.accept(read);
      checkStopped();
      read = source.read(buffer);
    }
    return new Content(length, HexFormat.of().formatHex(hash.digest()));
  }

  private record Content(long length, String sha256) {
    @Override
    public String toString() {
      return length + " bytes with SHA-256 " + sha256;
    }
  }

  private static void require(BackupFile file, Content found, String location) {
    Content expected = new Content(file.length(), file.sha256());
    if (!found.equals(expected)) {
      throw new DamagedFileException(location, 0, "" + expected, "" + found);
    }
  }

  private static VicinalException failed(String what, IOException cause) {
    return new VicinalException(ErrorCode.STORAGE_FAILURE, what + ": " + cause.getMessage(), cause);
  }
}
