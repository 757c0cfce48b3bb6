package io.vicinal.flink;

import io.vicinal.api.VicinalException;
import io.vicinal.client.deadletter.DeadLetterFile;
import java.io.IOException;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.util.function.SerializableFunction;
import org.jspecify.annotations.Nullable;

/** Gives refused elements to a {@link DeadLetterFile}, and finishes it at each checkpoint. */
final class DeadLetterFiles<T> implements InvalidRecordHandler<T> {
  private static final long serialVersionUID = 1L;

  private final String folder;
  private final SerializableFunction<T, ?> content;
  private final Skip<T> log = new Skip<>();
  private transient @Nullable DeadLetterFile<FSDataOutputStream> file;

  DeadLetterFiles(String folder, SerializableFunction<T, ?> content) {
    this.folder = folder;
    this.content = content;
  }

  /** A wrong path fails the job now, and not at its first bad record. */
  @Override
  public void open() throws IOException {
    Path path = new Path(folder);
    if (!path.getFileSystem().mkdirs(path)) {
      throw new IOException("cannot make " + folder + "; expected a folder for dead letters");
    }
  }

  @Override
  public void handle(T element, VicinalException error) {
    if (file == null) {
      file = new DeadLetterFile<>(new FlinkFolder(folder));
    }
    file.addElement(content.apply(element), error);
    log.handle(element, error);
  }

  @Override
  public void flush() {
    if (file != null) {
      file.finish();
    }
    log.flush();
  }

  @Override
  public void close() {
    log.close();
    flush();
  }

  private record FlinkFolder(String path) implements DeadLetterFile.Folder<FSDataOutputStream> {
    @Override
    public FSDataOutputStream create(String name) throws IOException {
      Path file = new Path(path, name + ".jsonl");
      return file.getFileSystem().create(file, FileSystem.WriteMode.NO_OVERWRITE);
    }

    @Override
    public void sync(FSDataOutputStream file) throws IOException {
      file.sync();
    }
  }
}
