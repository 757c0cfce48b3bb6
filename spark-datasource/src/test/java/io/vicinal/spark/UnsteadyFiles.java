package io.vicinal.spark;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;

/**
 * Local files under the scheme {@code unsteady}. Beside each segment is the folder of an attempt
 * that was killed, and the rename of a manifest may happen and be said to have failed.
 */
final class UnsteadyFiles extends RawLocalFileSystem {
  /** The setting for that. */
  static final String LOSES_ANSWERS = "fs.unsteady.loses-answers";

  /** With these options, Hadoop knows the scheme. */
  static final Map<String, String> OPTIONS =
      Map.of(
          "fs.unsteady.impl",
          UnsteadyFiles.class.getName(),
          "fs.unsteady.impl.disable.cache",
          "true");

  /** Whether such a rename is a copy, which outlives the deletion of its source. */
  static final String COPIES = "fs.unsteady.copies";

  /** Runs once, just before a manifest gets its name. */
  static final AtomicReference<Runnable> BEFORE_PUBLICATION = new AtomicReference<>();

  /** Runs once, just before a draft is written. */
  static final AtomicReference<Runnable> BEFORE_DRAFT = new AtomicReference<>();

  /** Of all files under this scheme, by any thread. */
  static final LongAdder BYTES_READ = new LongAdder();

  @Override
  public FSDataInputStream open(Path file, int bufferSize) throws IOException {
    return new FSDataInputStream(new Counted(super.open(file, bufferSize)));
  }

  @Override
  public URI getUri() {
    return URI.create("unsteady:///");
  }

  @Override
  public FSDataOutputStream create(Path file, boolean overwrite) throws IOException {
    if (file.getName().equals("segment.json")) {
      mkdirs(file.getParent().suffix("-killed"));
    } else if (file.getName().startsWith("draft-")) {
      Optional.ofNullable(BEFORE_DRAFT.getAndSet(null)).ifPresent(Runnable::run);
    }
    return super.create(file, overwrite);
  }

  @Override
  public boolean rename(Path from, Path to) throws IOException {
    if (!to.getName().startsWith("manifest-")) {
      return super.rename(from, to);
    }
    byte[] content = Files.readAllBytes(pathToFile(from).toPath());
    Optional.ofNullable(BEFORE_PUBLICATION.getAndSet(null)).ifPresent(Runnable::run);
    if (getConf().getBoolean(COPIES, false)) {
      Files.write(pathToFile(to).toPath(), content);
      return delete(from, false);
    }
    return super.rename(from, to) && !getConf().getBoolean(LOSES_ANSWERS, false);
  }

  private static final class Counted extends FSInputStream {
    private final FSDataInputStream input;

    Counted(FSDataInputStream input) {
      this.input = input;
    }

    @Override
    public int read() throws IOException {
      BYTES_READ.increment();
      return input.read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = input.read(into, offset, length);
      BYTES_READ.add(Math.max(0, count));
      return count;
    }

    @Override
    public void seek(long position) throws IOException {
      input.seek(position);
    }

    @Override
    public long getPos() throws IOException {
      return input.getPos();
    }

    @Override
    public boolean seekToNewSource(long position) {
      return false;
    }

    @Override
    public void close() throws IOException {
      input.close();
    }
  }
}
