package io.vicinal.core.shared;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shows the directory of a segment that has a {@link SegmentReference} as if it had all its files,
 * and neither the reference nor the excerpt. It is remote if a file was evicted when it was made.
 */
public final class BackedDirectory extends ForwardingDirectory {
  private final SegmentReference reference;
  private final Set<String> evicted;

  private BackedDirectory(StorageDirectory directory, SegmentReference reference) {
    super(directory);
    this.reference = reference;
    this.evicted = reference.evictedFrom(directory);
  }

  /** The view of a segment's directory, or the directory itself if it has no reference. */
  public static StorageDirectory of(StorageDirectory directory) {
    return SegmentReference.find(directory)
        .<StorageDirectory>map(reference -> new BackedDirectory(directory, reference))
        .orElse(directory);
  }

  /** The objects that a result of {@link #of} reads from the store, by their keys. */
  public static Set<String> objectsOf(StorageDirectory view) {
    return view instanceof BackedDirectory backed
        ? backed.evicted.stream().map(backed.reference.folder()::key).collect(Collectors.toSet())
        : Set.of();
  }

  /** The directory as it is on the disk. */
  public StorageDirectory local() {
    return directory;
  }

  /** Whether it reads a file from the store. */
  public boolean isEvicted(String file) {
    return evicted.contains(file);
  }

  /** Whether damage that a reader of one of its files has found is damage of the object. */
  public boolean isInStore(String file, DamagedFileException damage) {
    return evicted.contains(file)
        && damage.file().endsWith(reference.folder().key(file))
        && !reference.excerpt().of(file).blocks().contains(EvictedFile.block(damage.offset()));
  }

  @Override
  public StorageDirectory subdirectory(String name) {
    throw new IllegalStateException(location() + " has no subdirectories");
  }

  @Override
  public List<String> list() {
    return Stream.concat(directory.list().stream(), evicted.stream())
        .filter(file -> !SegmentReference.isOwnFile(file))
        .distinct()
        .sorted()
        .toList();
  }

  @Override
  public boolean exists(String file) {
    return evicted.contains(file) || directory.exists(file);
  }

  @Override
  public long length(String file) {
    return evicted.contains(file) ? reference.length(file) : directory.length(file);
  }

  @Override
  public boolean mapsFiles() {
    return evicted.isEmpty() && directory.mapsFiles();
  }

  @Override
  public boolean isRemote() {
    return !evicted.isEmpty();
  }

  @Override
  public ReadableFile open(String file) {
    if (!evicted.contains(file)) {
      return directory.open(file);
    }
    Excerpt excerpt = reference.excerpt();
    ReadableFile local = directory.open(Excerpt.FILE);
    ReadableFile stored = backing().open(reference.folder().path(), file, reference.length(file));
    return new EvictedFile(stored, local, excerpt.start(file), excerpt.of(file).blocks());
  }
}
