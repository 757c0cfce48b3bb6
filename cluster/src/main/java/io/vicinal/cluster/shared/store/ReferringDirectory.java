package io.vicinal.cluster.shared.store;

import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.BackingStore;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Gives every directory of a node its backing store, and holds a folder while a file gets or loses
 * the name of a {@link SegmentReference} to it. Every way of copying a segment passes through here.
 */
final class ReferringDirectory extends ForwardingDirectory {
  private final BackingStore backing;
  private final FolderHolds holds;

  /** Is held by a listing of references, which would miss a directory that is renamed. */
  private final Object renaming;

  /** The data directory of a node. */
  ReferringDirectory(StorageDirectory home, BackingStore backing, FolderHolds holds) {
    this(home, backing, holds, new Object());
  }

  private ReferringDirectory(
      StorageDirectory directory, BackingStore backing, FolderHolds holds, Object renaming) {
    super(directory);
    this.backing = backing;
    this.holds = holds;
    this.renaming = renaming;
  }

  /** The folders of the references at any depth, including all that exist throughout the call. */
  Set<JobFolder> references() {
    Set<JobFolder> folders = new HashSet<>();
    synchronized (renaming) {
      directory.forEachFileBelow(file -> SegmentReference.folderOf(file).ifPresent(folders::add));
    }
    return folders;
  }

  @Override
  public BackingStore backing() {
    return backing;
  }

  @Override
  public StorageDirectory subdirectory(String name) {
    return new ReferringDirectory(directory.subdirectory(name), backing, holds, renaming);
  }

  @Override
  public void renameSubdirectory(String from, String to) {
    synchronized (renaming) {
      directory.renameSubdirectory(from, to);
    }
  }

  @Override
  public AppendableFile create(String file) {
    Optional<JobFolder> folder = SegmentReference.folderOf(file);
    folder.ifPresent(holds::begin);
    try {
      return directory.create(file);
    } finally {
      folder.ifPresent(holds::end);
    }
  }

  @Override
  public void rename(String from, String to) {
    naming(to, () -> directory.rename(from, to));
  }

  /** A power failure must not bring back a reference that a census has missed. */
  @Override
  public void delete(String file) {
    Optional<JobFolder> folder = SegmentReference.folderOf(file);
    if (folder.isEmpty()) {
      directory.delete(file);
      return;
    }
    holds.during(
        folder.get(),
        () -> {
          directory.delete(file);
          directory.sync();
        });
  }

  @Override
  public void link(String file, StorageDirectory other) {
    // Only the directories below can tell that they are on one disk.
    StorageDirectory target = other instanceof ReferringDirectory own ? own.directory : other;
    naming(file, () -> directory.link(file, target));
  }

  private void naming(String file, Runnable work) {
    SegmentReference.folderOf(file).ifPresentOrElse(folder -> holds.during(folder, work), work);
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
