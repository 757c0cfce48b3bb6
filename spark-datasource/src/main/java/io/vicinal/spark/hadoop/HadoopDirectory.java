package io.vicinal.spark.hadoop;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.shared.JobFolder;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.ChecksumFileSystem;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIOException;
import org.apache.hadoop.fs.StreamCapabilities;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.SerializableConfiguration;

/**
 * The files below a path of a Hadoop file system, for the driver and for its tasks. Names may have
 * slashes. A failure of the file system is a {@link ErrorCode#STORAGE_FAILURE} that names the file.
 *
 * @param root with scheme and authority
 * @param configuration which is too large to be sent with each task
 */
public record HadoopDirectory(Path root, Broadcast<SerializableConfiguration> configuration)
    implements SharedFiles, Serializable {
  private static final long serialVersionUID = 1L;

  private static final int READ_ATTEMPTS = 4;

  private interface Operation<T> {
    T on(FileSystem files, Path path) throws IOException;
  }

  private interface Content {
    void writeTo(OutputStream output) throws IOException;
  }

  /**
   * The directory at a path, which need not exist. On the driver.
   *
   * @param options of a read or a write, which Hadoop is given, too, as for Spark's own formats
   */
  public static HadoopDirectory at(String path, Map<String, String> options) {
    SparkSession session = SparkSession.active();
    Configuration configuration = session.sessionState().newHadoopConf();
    options.forEach(configuration::set);
    Path root = call("find", new Path(path), configuration, FileSystem::makeQualified);
    return new HadoopDirectory(
        root,
        JavaSparkContext.fromSparkContext(session.sparkContext())
            .broadcast(new SerializableConfiguration(configuration)));
  }

  /** A folder of this directory, which need not exist. */
  public HadoopDirectory below(String folder) {
    return new HadoopDirectory(new Path(root, folder), configuration);
  }

  /** Where a file is, for messages. */
  public String location(String name) {
    return resolve(name).toString();
  }

  /** The versions of a shared collection have their segments two levels above the directory. */
  private Path resolve(String name) {
    boolean isShared = JobFolder.ofPath(name).or(() -> JobFolder.ofKey(name)).isPresent();
    return new Path(root, isShared ? "../../" + name : name);
  }

  /** Refuses a directory that holds the versions of a shared collection. */
  public void requireWritable() {
    if (list(".").stream().anyMatch(VersionFolder::isFolder)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot write to %s: it has the versions of a shared collection; write to that collection"
                  .formatted(root)
              + " through its nodes");
    }
  }

  @Override
  public List<String> list(String folder) {
    return call(
        "list",
        folder,
        (files, path) -> {
          try {
            return Arrays.stream(files.listStatus(path))
                .map(status -> status.getPath().getName())
                .toList();
          } catch (FileNotFoundException e) {
            return List.of();
          }
        });
  }

  /** Whether there is such a file or folder. */
  public boolean exists(String name) {
    return call("find", name, FileSystem::exists);
  }

  /** Reads a file from its beginning to its end. */
  public FileChecksum checksum(String name) {
    return call(
        "read",
        name,
        (files, path) -> {
          CRC32C crc = new CRC32C();
          try (InputStream input = files.open(path)) {
            long length =
                input.transferTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
            return new FileChecksum(length, (int) crc.getValue());
          }
        });
  }

  /** When a file was last written. */
  public Instant modifiedAt(String name) {
    return call(
        "find",
        name,
        (files, path) -> Instant.ofEpochMilli(files.getFileStatus(path).getModificationTime()));
  }

  @Override
  public ByteBuffer read(String name) {
    return call(
        "read",
        name,
        (files, path) -> {
          for (int attempt = 1; ; attempt++) {
            try (InputStream input = files.open(path)) {
              return ByteBuffer.wrap(input.readAllBytes());
            } catch (PathIOException e) {
              // S3A fails a read if another job's copy of the same manifest has a new ETag.
              if (attempt == READ_ATTEMPTS) {
                throw e;
              }
            }
          }
        });
  }

  /** Reads some blocks of a file, by their numbers. All blocks have one size. */
  public List<ByteBuffer> readBlocks(String name, int size, BitSet numbers) {
    return call(
        "read",
        name,
        (files, path) -> {
          List<ByteBuffer> blocks = new ArrayList<>();
          try (FSDataInputStream input = files.open(path)) {
            for (int number : numbers.stream().toArray()) {
              byte[] block = new byte[size];
              input.seek((long) number * size);
              input.readFully(block);
              blocks.add(ByteBuffer.wrap(block));
            }
          }
          return blocks;
        });
  }

  /** The files below a folder, to be read by range as the present user. */
  public RemoteFiles ranges(String folder) {
    return call("open", folder, HadoopRanges::open);
  }

  /** Copies a file to the local disk. */
  public void download(String name, java.nio.file.Path target) {
    call(
        "fetch",
        name,
        (files, path) -> {
          try (InputStream input = files.open(path)) {
            return Files.copy(input, target);
          }
        });
  }

  /** Creates a file as a durable copy of a local one. */
  public void upload(java.nio.file.Path source, String name) {
    create(name, output -> Files.copy(source, output));
  }

  @Override
  public void write(String name, ByteBuffer content) {
    create(name, output -> Channels.newChannel(output).write(content));
  }

  @Override
  public void rename(String from, String to) {
    call("rename", from, (files, path) -> require(files.rename(path, new Path(root, to))));
  }

  @Override
  public void delete(String name) {
    call("delete", name, (files, path) -> require(files.delete(path, true) || !files.exists(path)));
  }

  private static boolean require(boolean succeeded) throws IOException {
    if (!succeeded) {
      throw new IOException("the file system refused");
    }
    return true;
  }

  private void create(String name, Content content) {
    call(
        "write",
        name,
        (files, path) -> {
          try (FSDataOutputStream output = files.create(path, false)) {
            content.writeTo(output);
            // Object stores cannot, and need not: what they have accepted is durable.
            if (output.hasCapability(StreamCapabilities.HSYNC)) {
              output.hsync();
            }
          }
          return path;
        });
  }

  private <T> T call(String verb, String name, Operation<T> operation) {
    return call(verb, resolve(name), configuration.value().value(), operation);
  }

  private static <T> T call(
      String verb, Path path, Configuration configuration, Operation<T> operation) {
    try {
      FileSystem files = path.getFileSystem(configuration);
      // Our files have checksums of their own; Hadoop would put another file beside each.
      return operation.on(
          files instanceof ChecksumFileSystem summed ? summed.getRawFileSystem() : files, path);
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot " + verb + " " + path + ": " + e, e);
    }
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
