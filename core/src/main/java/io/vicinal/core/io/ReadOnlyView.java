package io.vicinal.core.io;

import java.util.List;
import java.util.function.Supplier;

/** A directory of which nothing is changed, not even by opening what is missing. */
final class ReadOnlyView extends ReadOnlyDirectory {
  private final StorageDirectory directory;
  private final Supplier<DirectoryLock> lock;

  ReadOnlyView(StorageDirectory directory, Supplier<DirectoryLock> lock) {
    this.directory = directory;
    this.lock = lock;
  }

  @Override
  public String location() {
    return directory.location();
  }

  @Override
  public List<String> list() {
    return directory.list();
  }

  @Override
  public List<String> subdirectories() {
    return directory.subdirectories();
  }

  @Override
  public boolean exists(String file) {
    return directory.exists(file);
  }

  @Override
  public long length(String file) {
    return directory.length(file);
  }

  @Override
  public long subdirectoryBytes(String name) {
    return directory.subdirectoryBytes(name);
  }

  @Override
  public long freeBytes() {
    return directory.freeBytes();
  }

  @Override
  public ReadableFile open(String file) {
    return directory.open(file);
  }

  @Override
  public StorageDirectory subdirectory(String name) {
    if (!directory.subdirectories().contains(name)) {
      throw new DamagedFileException(
          location() + "/" + name, 0, "a directory", "none of that name");
    }
    return new ReadOnlyView(directory.subdirectory(name), lock);
  }

  @Override
  public DirectoryLock lock() {
    return lock.get();
  }

  @Override
  public boolean mapsFiles() {
    return directory.mapsFiles();
  }
}
