package io.vicinal.core.remote;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Keeps objects as the files of a shared file system. An object is written under a name of its own
 * and then renamed, so that several machines can write without a lock.
 *
 * <p>The root is never created: without its volume, a node would fill its own disk with files that
 * no other node sees.
 */
final class MountedStore implements SegmentStore {
  private static final String PART = ".part-";
  private static final Pattern UNFINISHED = Pattern.compile(".*\\.part-[0-9a-f-]{36}");

  private final Path root;

  MountedStore(Path root) {
    this.root = root;
  }

  @Override
  public String location() {
    return root.toString();
  }

  @Override
  public void put(String key, ByteBuffer content) {
    OpenUpload upload = upload(key);
    try {
      upload.write(content);
      upload.finish();
    } catch (VicinalException e) {
      AfterFailure.attempt(e, upload::abort);
      throw e;
    }
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    try {
      return Optional.of(ByteBuffer.wrap(Files.readAllBytes(resolve(key))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw failure("read", key, e);
    }
  }

  @Override
  public List<Entry> list(String prefix) {
    return files(prefix).stream().filter(each -> !isUnfinished(each)).toList();
  }

  @Override
  public List<Upload> unfinished(String prefix) {
    return files(prefix).stream()
        .filter(MountedStore::isUnfinished)
        .<Upload>map(each -> new PartFile(each.key()))
        .toList();
  }

  private static boolean isUnfinished(Entry file) {
    return UNFINISHED.matcher(file.name()).matches();
  }

  private List<Entry> files(String prefix) {
    List<Entry> found = new ArrayList<>();
    try {
      Files.walkFileTree(
          resolve(prefix),
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              String key = root.relativize(file).toString().replace('\\', '/');
              String version = attributes.size() + "-" + attributes.lastModifiedTime();
              found.add(new Entry(key, attributes.lastModifiedTime().toInstant(), version));
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
              // Other nodes delete at any time.
              return e instanceof NoSuchFileException
                  ? FileVisitResult.CONTINUE
                  : super.visitFileFailed(file, e);
            }
          });
    } catch (IOException e) {
      throw failure("list", prefix, e);
    }
    found.sort(Comparator.comparing(Entry::key));
    return found;
  }

  /** Also deletes the folders that it leaves empty. */
  @Override
  public void delete(String key) {
    try {
      for (Path each = resolve(key); each != null && !each.equals(root); each = each.getParent()) {
        Files.deleteIfExists(each);
      }
    } catch (DirectoryNotEmptyException e) {
      // That folder has other objects, and so have the folders above it.
      return;
    } catch (IOException e) {
      throw failure("delete", key, e);
    }
  }

  @Override
  public OpenUpload upload(String key) {
    requireRoot();
    StorageDirectory folder = FileSystemDirectory.open(root);
    List<String> parts = List.of(key.split("/", -1));
    for (String name : parts.subList(0, parts.size() - 1)) {
      folder = folder.subdirectory(name);
    }
    return new FileUpload(key, folder, parts.get(parts.size() - 1));
  }

  @Override
  public RemoteFiles reader() {
    return new MountedFiles(root, this::requireRoot);
  }

  private Path resolve(String key) {
    requireRoot();
    return root.resolve(key);
  }

  private void requireRoot() {
    if (!Files.isDirectory(root)) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          root + " is not a folder; mount its volume, or create the folder if this is a new store");
    }
  }

  private VicinalException failure(String verb, String key, IOException cause) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE, "cannot " + verb + " " + location(key) + ": " + cause, cause);
  }

  @Override
  public void close() {}

  /** The file of an upload that a listing has found. */
  private final class PartFile implements Upload {
    private final String file;

    PartFile(String file) {
      this.file = file;
    }

    @Override
    public String key() {
      return file.substring(0, file.lastIndexOf(PART));
    }

    @Override
    public void abort() {
      delete(file);
    }
  }

  private final class FileUpload implements OpenUpload {
    private final String key;
    private final StorageDirectory folder;
    private final String name;
    private final String suffix = PART + UUID.randomUUID();
    private final AppendableFile output;

    FileUpload(String key, StorageDirectory folder, String name) {
      this.key = key;
      this.folder = folder;
      this.name = name;
      this.output = folder.create(name + suffix);
    }

    @Override
    public String key() {
      return key;
    }

    @Override
    public void write(ByteBuffer part) {
      output.write(part.duplicate());
    }

    @Override
    public void finish() {
      output.sync();
      output.close();
      folder.rename(name + suffix, name);
      folder.sync();
    }

    @Override
    public void abort() {
      output.close();
      delete(key + suffix);
    }
  }
}
