package io.vicinal.core.io;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.SystemFiles;
import io.vicinal.core.io.Uninterrupted.IoCall;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The file system of the operating system. */
public final class FileSystemDirectory implements StorageDirectory {
  /** Windows opens no directory as a file; NTFS journals names by itself. */
  private static final boolean DIRECTORIES_CAN_BE_SYNCED =
      !System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("windows");

  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  private static final FileAttribute<?> OWNER_ONLY_FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path path;
  private final boolean createsPrivately;

  private FileSystemDirectory(Path path, boolean createsPrivately) {
    this.path = path;
    this.createsPrivately = createsPrivately;
  }

  /** Opens a directory, creating it and its parents, with durable names, when there is none. */
  public static FileSystemDirectory open(Path path) {
    return openWith(path);
  }

  private static FileSystemDirectory openWith(Path path, FileAttribute<?>... attributes) {
    Path absolute = path.toAbsolutePath().normalize();
    return call(
        "create directory",
        absolute,
        () -> {
          createDurably(absolute, attributes);
          return new FileSystemDirectory(absolute, false);
        });
  }

  /**
   * As {@link #open}, and a new directory is for its owner alone where the file system has POSIX
   * permissions. Its parents, and a directory that exists, keep theirs.
   */
  public static FileSystemDirectory openPrivate(Path path) {
    return isPosix(path) ? openWith(path, OWNER_ONLY) : open(path);
  }

  /** The same directory, whose new files and directories at any depth are for the owner alone. */
  public FileSystemDirectory creatingPrivately() {
    return new FileSystemDirectory(path, isPosix(path));
  }

  /** Its POSIX permissions; none where the file system has no such thing. */
  public Set<PosixFilePermission> permissions() {
    return isPosix(path)
        ? call("find the permissions of", path, () -> Files.getPosixFilePermissions(path))
        : Set.of();
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /**
   * Opens a directory that is there, for reading: whoever changes it gets an {@link
   * IllegalStateException}, and a subdirectory that is not there is a missing file. Its lock
   * excludes {@link #lock()} of {@link #open} and writes nothing.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} when there is no such directory
   */
  public static StorageDirectory openReadOnly(Path path) {
    Path absolute = path.toAbsolutePath().normalize();
    if (!Files.isDirectory(absolute)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          Files.exists(absolute)
              ? absolute + " is a file; expected a directory"
              : "no directory " + absolute + "; expected one that exists");
    }
    return new ReadOnlyView(
        new FileSystemDirectory(absolute, false),
        () -> call("lock", absolute, () -> FileSystemLock.share(absolute)));
  }

  @Override
  public String location() {
    return path.toString();
  }

  @Override
  public List<String> list() {
    return names(BasicFileAttributes::isRegularFile);
  }

  @Override
  public List<String> subdirectories() {
    return names(BasicFileAttributes::isDirectory);
  }

  @Override
  public boolean exists(String file) {
    Path target = resolve(file);
    return call("look for", target, () -> is(target, attributes -> true));
  }

  @Override
  public long length(String file) {
    return call("find the length of", resolve(file), () -> Files.size(resolve(file)));
  }

  @Override
  public long subdirectoryBytes(String name) {
    // Unlike Files, File takes what has gone for empty.
    File[] files = resolve(name).toFile().listFiles();
    return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
  }

  @Override
  public boolean hasFilledSubdirectory(String name) {
    Path target = resolve(name);
    return call(
        "list",
        target,
        () -> {
          try (DirectoryStream<Path> entries =
              Files.newDirectoryStream(target, entry -> !SystemFiles.matches(entry))) {
            return entries.iterator().hasNext();
          } catch (NoSuchFileException | NotDirectoryException e) {
            return false;
          } catch (DirectoryIteratorException e) {
            throw e.getCause();
          }
        });
  }

  @Override
  public void forEachFileBelow(Consumer<String> visitor) {
    call("list", path, () -> walk(path, visitor));
  }

  /** Follows links, as {@link #subdirectories} does. */
  private static Path walk(Path directory, Consumer<String> visitor) throws IOException {
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(directory, entry -> !SystemFiles.matches(entry))) {
      for (Path entry : entries) {
        if (is(entry, BasicFileAttributes::isDirectory)) {
          walk(entry, visitor);
        } else {
          visitor.accept(entry.getFileName().toString());
        }
      }
    } catch (NoSuchFileException e) {
      // It was deleted since its parent was listed.
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return directory;
  }

  @Override
  public long freeBytes() {
    // A FileStore reads the table of mounts, which is too slow for each write. It tells errors.
    long free = path.toFile().getUsableSpace();
    return free > 0 || totalBytes() > 0
        ? free
        : call("find the free space of", path, () -> Files.getFileStore(path).getUsableSpace());
  }

  @Override
  public long totalBytes() {
    return path.toFile().getTotalSpace();
  }

  @Override
  public AppendableFile create(String file) {
    Path target = resolve(file);
    return call(
        "create",
        target,
        () ->
            FileSystemAppendableFile.open(
                createsPrivately
                    ? Files.createFile(target, OWNER_ONLY_FILE)
                    : Files.createFile(target)));
  }

  @Override
  public AppendableFile append(String file) {
    Path target = resolve(file);
    return call("open", target, () -> FileSystemAppendableFile.open(requireFile(target)));
  }

  @Override
  public ReadableFile open(String file) {
    Path target = resolve(file);
    return call("open", target, () -> FileSystemReadableFile.open(requireFile(target)));
  }

  @Override
  public void rename(String from, String to) {
    Path source = resolve(from);
    call("rename", source, () -> Files.move(source, resolve(to), StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public void delete(String file) {
    call("delete", resolve(file), () -> Files.deleteIfExists(resolve(file)));
  }

  @Override
  public FileSystemDirectory subdirectory(String name) {
    return createsPrivately ? openPrivate(resolve(name)).creatingPrivately() : open(resolve(name));
  }

  @Override
  public void renameSubdirectory(String from, String to) {
    Path source = resolve(from);
    call(
        "rename",
        source,
        () -> {
          Files.move(source, resolve(to), StandardCopyOption.ATOMIC_MOVE);
          syncNames(path);
          return source;
        });
  }

  @Override
  public void link(String file, StorageDirectory other) {
    if (!(other instanceof FileSystemDirectory target) || !linked(file, target)) {
      StorageDirectory.super.link(file, other);
    }
  }

  /** False where the file systems are two, or have no links. */
  private boolean linked(String file, FileSystemDirectory target) {
    try {
      Files.createLink(target.resolve(file), requireFile(resolve(file)));
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  @Override
  public void deleteSubdirectory(String name) {
    if (!exists(name)) {
      return;
    }
    Path target = resolve(name);
    call(
        "delete",
        target,
        () -> {
          try (Stream<Path> tree = Files.walk(target)) {
            // Deepest first: a directory must be empty to be deleted.
            for (Path each : tree.sorted((a, b) -> b.compareTo(a)).toList()) {
              Files.delete(each);
            }
          } catch (UncheckedIOException e) {
            throw e.getCause();
          }
          return target;
        });
  }

  @Override
  public void sync() {
    call(
        "sync directory",
        path,
        () -> {
          syncNames(path);
          return path;
        });
  }

  @Override
  public DirectoryLock lock() {
    return call("lock", path, () -> FileSystemLock.acquire(path));
  }

  @Override
  public String toString() {
    return "FileSystemDirectory[" + path + "]";
  }

  private Path resolve(String name) {
    return path.resolve(StorageDirectory.requireName(name));
  }

  /** Fails when the disk does: what cannot be asked after is not absent. */
  private List<String> names(Predicate<BasicFileAttributes> wanted) {
    return call(
        "list",
        path,
        () -> {
          List<String> names = new ArrayList<>();
          try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
            for (Path entry : entries) {
              if (!SystemFiles.matches(entry) && is(entry, wanted)) {
                names.add(entry.getFileName().toString());
              }
            }
          } catch (DirectoryIteratorException e) {
            throw e.getCause();
          }
          names.sort(null);
          return List.copyOf(names);
        });
  }

  /** Whether there is such an entry; a disk that cannot tell is a failure, and not a no. */
  private static boolean is(Path entry, Predicate<BasicFileAttributes> wanted) throws IOException {
    try {
      return wanted.test(Files.readAttributes(entry, BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      // Deleted since it was listed, or a link to nowhere.
      return false;
    }
  }

  private static Path requireFile(Path file) throws IOException {
    if (!is(file, BasicFileAttributes::isRegularFile)) {
      throw new NoSuchFileException(file.toString());
    }
    return file;
  }

  private static void createDurably(Path directory, FileAttribute<?>... attributes)
      throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    if (Files.isRegularFile(directory)) {
      throw new FileSystemException(directory.toString(), null, "a file; expected a directory");
    }
    Path parent = directory.getParent();
    if (parent != null) {
      createDurably(parent);
    }
    // Another process may have created it since: then its parent is synced twice.
    try {
      Files.createDirectories(directory, attributes);
    } catch (NoSuchFileException e) {
      // So answer /proc and the like. There is a parent; a missing file would be called damaged.
      throw new FileSystemException(
          directory.toString(), null, "the file system has no place for it");
    }
    if (parent != null) {
      syncNames(parent);
    }
  }

  private static void syncNames(Path directory) throws IOException {
    if (!DIRECTORIES_CAN_BE_SYNCED) {
      return;
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static <T> T call(String action, Path target, IoCall<T> call) {
    return Uninterrupted.call(action, target, call);
  }
}
