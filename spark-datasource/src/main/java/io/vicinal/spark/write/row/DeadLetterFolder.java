package io.vicinal.spark.write.row;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.deadletter.DeadLetterFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Serializable;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.util.SerializableConfiguration;

/**
 * The folder of the rows that writes have refused. A write is a job or an epoch, and its files go
 * this way, of which Spark's readers see only the end:
 *
 * <pre>
 * _WRITE.attempts/RANDOM         each attempt of a task that refuses a row writes one
 * _WRITE.chosen/part-00007.json  those of the successful attempts, before the records are committed
 * write=WRITE/part-00007.json    all of these by one rename, after that
 * </pre>
 *
 * <p>An epoch that is replayed replaces its folder, so each row is there once wherever the driver
 * died. Failures are of {@link ErrorCode#STORAGE_FAILURE}.
 *
 * @param folder with scheme and authority
 */
record DeadLetterFolder(URI folder, SerializableConfiguration hadoop) implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Creates the folder if there is none, so that a wrong path fails before any task is run. */
  static DeadLetterFolder create(String path, Configuration hadoop) {
    try {
      Path given = new Path(path);
      FileSystem files = given.getFileSystem(hadoop);
      Path folder = files.makeQualified(given);
      require(files.mkdirs(folder), "cannot create " + folder);
      return new DeadLetterFolder(folder.toUri(), new SerializableConfiguration(hadoop));
    } catch (IOException | IllegalArgumentException e) {
      throw DeadLetterFile.failure(path, e);
    }
  }

  /** Where the attempts of a write's tasks make their files. */
  DeadLetterFile.Folder<OutputStream> ofAttempts(String write) {
    return new DeadLetterFile.Folder<>() {
      @Override
      public String path() {
        return folder.toString();
      }

      @Override
      public OutputStream create(String name) throws IOException {
        return files().create(new Path(attempts(write), name), false);
      }
    };
  }

  /** Takes the file of an attempt back. */
  void discard(String write, String file) {
    try {
      delete(new Path(attempts(write), file));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Takes the files of all attempts back. */
  void discard(String write) {
    try {
      delete(attempts(write));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /**
   * Shows the files of the successful attempts if the records are committed, and only then. Where
   * nobody knows whether they are, the files stay chosen, and the error says where.
   *
   * @param successful by partition
   */
  void commit(String write, Map<Integer, String> successful, Runnable commitOfRecords) {
    Path chosen = new Path(new Path(folder), "_" + write + ".chosen");
    try {
      choose(write, successful, chosen);
      commitOfRecords.run();
    } catch (RuntimeException e) {
      if (!successful.isEmpty() && isOfUnknownOutcome(e)) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_OUTCOME,
            e.getMessage() + "; the rows that were refused are kept in " + chosen,
            e);
      }
      try {
        delete(chosen);
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
    if (!successful.isEmpty()) {
      publish(chosen, new Path(new Path(folder), "write=" + write));
    }
  }

  private static boolean isOfUnknownOutcome(RuntimeException failure) {
    return failure instanceof VicinalException own && own.code() == ErrorCode.UNKNOWN_OUTCOME;
  }

  private void choose(String write, Map<Integer, String> successful, Path chosen) {
    try {
      delete(chosen);
      if (!successful.isEmpty()) {
        require(files().mkdirs(chosen), "cannot create " + chosen);
      }
      for (Map.Entry<Integer, String> file : successful.entrySet()) {
        String name = String.format(Locale.ROOT, "part-%05d.json", file.getKey());
        rename(new Path(attempts(write), file.getValue()), new Path(chosen, name));
      }
      delete(attempts(write));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void publish(Path chosen, Path published) {
    try {
      delete(published);
      rename(chosen, published);
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          ("the records are committed, but their dead letters are still in " + chosen)
              + ("; expected them in " + published + ": " + e),
          e);
    }
  }

  private Path attempts(String write) {
    return new Path(new Path(folder), "_" + write + ".attempts");
  }

  private void rename(Path from, Path to) throws IOException {
    require(files().rename(from, to), "cannot rename " + from + " to " + to);
  }

  private void delete(Path path) throws IOException {
    require(files().delete(path, true) || !files().exists(path), "cannot delete " + path);
  }

  /** Hadoop keeps it for the JVM: it is not closed. */
  private FileSystem files() throws IOException {
    return FileSystem.get(folder, hadoop.value());
  }

  private static void require(boolean succeeded, String otherwise) throws IOException {
    if (!succeeded) {
      throw new IOException(otherwise);
    }
  }

  private VicinalException failure(IOException cause) {
    return DeadLetterFile.failure(folder.toString(), cause);
  }
}
