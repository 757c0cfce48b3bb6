package io.vicinal.spark.hadoop;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.core.remote.RemoteFiles;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.security.PrivilegedExceptionAction;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FutureDataInputStreamBuilder;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.util.functional.FutureIO;

/**
 * Reads ranges of the files in a folder of a Hadoop file system. The threads of a {@link
 * RangeCache} serve all tasks, so they read with the client and as the user of the task that made
 * this object. Thread safe.
 */
public final class HadoopRanges implements RemoteFiles {
  private final FileSystem files;
  private final Path root;
  private final UserGroupInformation user;
  private final Semaphore requests;

  /** With the status of a file, S3A opens it without a request. */
  private final Map<String, FileStatus> listed = new ConcurrentHashMap<>();

  private HadoopRanges(FileSystem files, Path root, UserGroupInformation user, Semaphore requests) {
    this.files = files;
    this.root = root;
    this.user = user;
    this.requests = requests;
  }

  /** Those below a folder, for the present user. */
  static HadoopRanges open(FileSystem shared, Path root) throws IOException {
    RangeClient client = RangeClient.of(shared);
    return new HadoopRanges(
        client.own().orElse(shared),
        root,
        UserGroupInformation.getCurrentUser(),
        client.requests());
  }

  /** The error for a file that a manifest names, and that is not there. */
  public static DamagedFileException cleanedUp(String location) {
    return new DamagedFileException(
        location,
        0,
        "all files that the manifest names",
        "no file (if this version was cleaned up since the directory was loaded, load it again)");
  }

  @Override
  public DamagedFileException missing(String path) {
    return cleanedUp(location(path));
  }

  @Override
  public String location(String path) {
    return resolve(path).toString();
  }

  private Path resolve(String path) {
    return path.isEmpty() ? root : new Path(root, path);
  }

  @Override
  public Map<String, Long> list(String folder) {
    Map<String, Long> lengths = new HashMap<>();
    try {
      for (FileStatus status : request(() -> files.listStatus(resolve(folder)))) {
        if (status.isFile()) {
          String name = status.getPath().getName();
          listed.put(folder.isEmpty() ? name : folder + "/" + name, status);
          lengths.put(name, status.getLen());
        }
      }
      return lengths;
    } catch (FileNotFoundException e) {
      return new HashMap<>();
    } catch (IOException e) {
      throw failure("list", folder, e);
    }
  }

  @Override
  public void read(String path, long position, byte[] into) {
    try {
      request(() -> {
        try (FSDataInputStream input = openFile(path)) {
          input.readFully(position, into);
          return into;
        }
      });
    } catch (FileNotFoundException e) {
      throw missing(path);
    } catch (EOFException e) {
      throw new DamagedFileException(
          location(path), position, into.length + " more bytes", "the end of the file", e);
    } catch (IOException e) {
      throw failure("read", path, e);
    }
  }

  /**
   * On S3A and ABFS the read is then one GET of its range alone. Hadoop 3.3.4 has only each store's
   * own options. ABFS ignores the policy also in 3.4: its first read would fill buffers of 4 MiB
   * and read ahead, and in 3.3.4 closing the stream then can corrupt another (HADOOP-18521).
   */
  private FSDataInputStream openFile(String path) throws IOException {
    FutureDataInputStreamBuilder file =
        files
            .openFile(resolve(path))
            .opt("fs.option.openfile.read.policy", "random")
            .opt("fs.s3a.experimental.input.fadvise", "random")
            .opt("fs.s3a.readahead.range", "0")
            .opt("fs.azure.buffered.pread.disable", "true");
    FileStatus status = listed.get(path);
    if (status != null) {
      file = file.withFileStatus(status);
    }
    return FutureIO.awaitFuture(file.build());
  }

  private <T> T request(PrivilegedExceptionAction<T> action) throws IOException {
    try {
      requests.acquire();
      try {
        return user.doAs(action);
      } finally {
        requests.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, "interrupted while reading " + root, e);
    }
  }

  private VicinalException failure(String verb, String path, IOException cause) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE, "cannot " + verb + " " + location(path) + ": " + cause, cause);
  }
}
