package io.vicinal.core.io;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * Announces every read of a directory's files, so that the caller can count, delay or end it. It
 * creates no subdirectory, since the files may be deleted while they are read.
 */
public final class MeteredReads extends ForwardingDirectory {
  private final LongConsumer beforeRead;

  /** A view that tells {@code beforeRead} the bytes of each read. */
  public MeteredReads(StorageDirectory directory, LongConsumer beforeRead) {
    super(directory);
    this.beforeRead = beforeRead;
  }

  @Override
  public StorageDirectory subdirectory(String name) {
    if (!subdirectories().contains(name)) {
      throw new DamagedFileException(
          location() + "/" + name, 0, "a directory", "none of that name");
    }
    return new MeteredReads(directory.subdirectory(name), beforeRead);
  }

  @Override
  public ReadableFile open(String file) {
    return new MeteredFile(directory.open(file), beforeRead);
  }

  private record MeteredFile(ReadableFile file, LongConsumer beforeRead) implements ReadableFile {
    @Override
    public String location() {
      return file.location();
    }

    @Override
    public long length() {
      return file.length();
    }

    @Override
    public void read(long position, ByteBuffer target) {
      beforeRead.accept(target.remaining());
      file.read(position, target);
    }

    @Override
    public MappedRegion map(long position, long length) {
      beforeRead.accept(length);
      return file.map(position, length);
    }

    @Override
    public void close() {
      file.close();
    }
  }
}
