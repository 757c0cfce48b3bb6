package io.vicinal.core.remote;

import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.ReadOnlyDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Shows a folder of {@link RemoteFiles} as it was when it was first listed. It names no
 * subdirectories, but opens any: one that is not there is empty.
 */
final class RemoteDirectory extends ReadOnlyDirectory {
  private final RemoteFiles store;
  private final String folder;
  private final Fetcher fetcher;
  private @Nullable SortedMap<String, RemoteFile> listing;

  RemoteDirectory(RemoteFiles store, String folder, Fetcher fetcher) {
    this.store = store;
    this.folder = folder;
    this.fetcher = fetcher;
  }

  private synchronized SortedMap<String, RemoteFile> files() {
    if (listing == null) {
      SortedMap<String, RemoteFile> found = new TreeMap<>();
      store
          .list(folder)
          .forEach((name, length) ->
              found.put(name, new RemoteFile(store, path(name), length, fetcher)));
      listing = found;
    }
    return listing;
  }

  private String path(String name) {
    return folder.isEmpty() ? name : folder + "/" + name;
  }

  @Override
  public String location() {
    return store.location(folder);
  }

  @Override
  public List<String> list() {
    return List.copyOf(files().keySet());
  }

  @Override
  public List<String> subdirectories() {
    return List.of();
  }

  @Override
  public boolean exists(String file) {
    return files().containsKey(file);
  }

  @Override
  public long length(String file) {
    return open(file).length();
  }

  @Override
  public long subdirectoryBytes(String name) {
    return store.list(path(name)).values().stream().mapToLong(Long::longValue).sum();
  }

  @Override
  public long freeBytes() {
    return 0;
  }

  @Override
  public boolean mapsFiles() {
    return false;
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  @Override
  public ReadableFile open(String file) {
    RemoteFile found = files().get(file);
    if (found == null) {
      throw store.missing(path(file));
    }
    return found;
  }

  @Override
  public StorageDirectory subdirectory(String name) {
    return new RemoteDirectory(store, path(StorageDirectory.requireName(name)), fetcher);
  }

  /** Excludes nobody: writers never change a file. */
  @Override
  public DirectoryLock lock() {
    return () -> {};
  }
}
