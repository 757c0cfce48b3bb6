package io.vicinal.core.remote;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the files of a shared file system without keeping them open, as others delete them. It
 * follows no link out of its root, since whoever writes there may not be allowed to read elsewhere.
 */
final class MountedFiles implements RemoteFiles {
  private static final int PIECE_BYTES = 32 << 10;

  private final Path root;
  private final Runnable requireVolume;

  /** Of the files that were read: resolving a path takes several times as long as a read. */
  private final Map<String, Path> resolved = new ConcurrentHashMap<>();

  /**
   * Touches no file yet.
   *
   * @param requireVolume runs when a file is absent, and throws if that only means an outage
   */
  MountedFiles(Path root, Runnable requireVolume) {
    this.requireVolume = requireVolume;
    this.root = root;
  }

  @Override
  public String location(String path) {
    return root.resolve(path).toString();
  }

  @Override
  public Map<String, Long> list(String folder) {
    Map<String, Long> lengths = new TreeMap<>();
    StorageDirectory directory;
    try {
      directory = FileSystemDirectory.openReadOnly(resolve(folder));
    } catch (NoSuchFileException e) {
      requireVolume.run();
      return lengths;
    } catch (IOException e) {
      throw failure(folder, e);
    }
    for (String name : directory.list()) {
      try {
        if (StorageDirectory.isName(name)) {
          lengths.put(name, directory.length(name));
        }
      } catch (DamagedFileException e) {
        // It was deleted since the listing.
      }
    }
    return lengths;
  }

  @Override
  public void read(String path, long position, byte[] into) {
    try (FileChannel file =
        FileChannel.open(known(path), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
      ByteBuffer target = ByteBuffer.wrap(into);
      while (target.hasRemaining()) {
        // The JDK keeps a direct buffer as large as a thread's largest read.
        ByteBuffer piece =
            target.slice(target.position(), Math.min(target.remaining(), PIECE_BYTES));
        int count = file.read(piece, position + target.position());
        if (count < 0) {
          throw tooShort(path, position, into.length);
        }
        target.position(target.position() + count);
      }
    } catch (NoSuchFileException e) {
      requireVolume.run();
      throw missing(path);
    } catch (IOException e) {
      throw failure(path, e);
    }
  }

  private Path known(String path) throws IOException {
    Path real = resolved.get(path);
    if (real == null) {
      real = resolve(path);
      resolved.put(path, real);
    }
    return real;
  }

  private Path resolve(String path) throws IOException {
    Path real = root.resolve(path).toRealPath();
    if (!real.startsWith(root.toRealPath())) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "%s links to a place outside %s; expected the files themselves"
              .formatted(location(path), root));
    }
    return real;
  }

  private VicinalException failure(String path, IOException cause) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE, "cannot read " + location(path) + ": " + cause, cause);
  }
}
