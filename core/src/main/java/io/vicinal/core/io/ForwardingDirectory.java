package io.vicinal.core.io;

import java.util.List;

/**
 * A directory that has another one do everything. Subclasses override what they do otherwise, and
 * {@link #subdirectory} always: it would be one that does nothing otherwise.
 */
public abstract class ForwardingDirectory implements StorageDirectory {
  /** The other one. */
  protected final StorageDirectory directory;

  /** Forwards to a directory. */
  protected ForwardingDirectory(StorageDirectory directory) {
    this.directory = directory;
  }

  @Override
  public abstract StorageDirectory subdirectory(String name);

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
  public boolean hasFilledSubdirectory(String name) {
    return directory.hasFilledSubdirectory(name);
  }

  @Override
  public long totalBytes() {
    return directory.totalBytes();
  }

  @Override
  public long freeBytes() {
    return directory.freeBytes();
  }

  @Override
  public boolean mapsFiles() {
    return directory.mapsFiles();
  }

  @Override
  public boolean isRemote() {
    return directory.isRemote();
  }

  @Override
  public BackingStore backing() {
    return directory.backing();
  }

  @Override
  public AppendableFile create(String file) {
    return directory.create(file);
  }

  @Override
  public AppendableFile append(String file) {
    return directory.append(file);
  }

  @Override
  public ReadableFile open(String file) {
    return directory.open(file);
  }

  @Override
  public void rename(String from, String to) {
    directory.rename(from, to);
  }

  @Override
  public void delete(String file) {
    directory.delete(file);
  }

  @Override
  public void renameSubdirectory(String from, String to) {
    directory.renameSubdirectory(from, to);
  }

  @Override
  public void deleteSubdirectory(String name) {
    directory.deleteSubdirectory(name);
  }

  @Override
  public void sync() {
    directory.sync();
  }

  @Override
  public DirectoryLock lock() {
    return directory.lock();
  }
}
