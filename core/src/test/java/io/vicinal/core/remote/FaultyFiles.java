package io.vicinal.core.remote;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiConsumer;

/** The files of a folder, whose reads a test can fail or spoil. */
public final class FaultyFiles implements RemoteFiles {
  private final RemoteFiles files;
  private volatile BiConsumer<String, byte[]> fault = (path, bytes) -> {};

  public FaultyFiles(Path folder) {
    this.files = RemoteFiles.of(folder);
  }

  /** Shows each later answer to a function, which may change it or throw. */
  public void afterEachRead(BiConsumer<String, byte[]> action) {
    fault = action;
  }

  @Override
  public String location(String path) {
    return files.location(path);
  }

  @Override
  public Map<String, Long> list(String folder) {
    return files.list(folder);
  }

  @Override
  public void read(String path, long position, byte[] into) {
    files.read(path, position, into);
    fault.accept(path, into);
  }
}
