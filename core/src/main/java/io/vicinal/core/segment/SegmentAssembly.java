package io.vicinal.core.segment;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.rows.Rows;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Puts the files of a segment that was sealed elsewhere together, under a new number. For one
 * thread.
 */
public final class SegmentAssembly implements AutoCloseable {
  private final StorageDirectory directory;
  private final long id;
  private @Nullable ChecksummedOutput output;
  private @Nullable String name;

  private SegmentAssembly(StorageDirectory directory, long id) {
    this.directory = directory;
    this.id = id;
  }

  /** Makes the directory of the segment of that number. */
  public static SegmentAssembly begin(StorageDirectory parent, long id) {
    return new SegmentAssembly(parent.subdirectory(SegmentDescriptor.directory(id)), id);
  }

  /**
   * Adds bytes to the end of a file.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if that is no name of a file, or
   *     the files do not come one after the other
   */
  public void append(String file, ByteBuffer bytes) {
    ChecksummedOutput target = output;
    if (target == null || !file.equals(name)) {
      endFile();
      if (directory.exists(StorageDirectory.requireName(file))) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "more of file '" + file + "' after '" + name + "'; expected one file after the other");
      }
      target = ChecksummedOutput.create(directory, file);
      output = target;
      name = file;
    }
    target.write(bytes);
  }

  /**
   * Makes the segment durable, and upgrades it to version 2 where needed. Only an upgrade verifies
   * its files.
   *
   * @param schema the version that it was built in
   * @return length and checksum of its descriptor
   * @throws DamagedFileException if there is no descriptor
   */
  public FileChecksum finish(
      SegmentVersions segmentVersions, SchemaVersion schema, BufferAllocator allocator) {
    endFile();
    SegmentDescriptor descriptor = SegmentDescriptor.read(directory).withId(id);
    if (segmentVersions.needsVersion2(descriptor, schema)) {
      SegmentFiles files = new SegmentFiles(directory, descriptor, schema);
      Rows rows = files.rows(allocator);
      try {
        descriptor = Version2Files.write(files, rows, Map.of(), BuildOptions.onCaller(() -> {}));
      } finally {
        rows.release();
      }
    }
    return complete(descriptor);
  }

  /**
   * Verifies every file against the descriptor that the sender had, and makes the segment durable.
   *
   * @return length and checksum of its descriptor, which now has the new number
   * @throws DamagedFileException naming a file that differs or is missing
   */
  public FileChecksum finishVerified(FileChecksum sent) {
    endFile();
    sent.verify(directory, SegmentDescriptor.FILE);
    SegmentCopies.verify(directory);
    SegmentDescriptor descriptor = SegmentDescriptor.read(directory).withId(id);
    directory.list().stream()
        .filter(file -> !descriptor.files().containsKey(file))
        .forEach(directory::delete);
    return complete(descriptor);
  }

  private FileChecksum complete(SegmentDescriptor descriptor) {
    descriptor.write(directory);
    directory.sync();
    return FileChecksum.of(directory, SegmentDescriptor.FILE);
  }

  private void endFile() {
    if (output != null) {
      output.sync();
    }
    close();
  }

  @Override
  public void close() {
    if (output != null) {
      output.close();
      output = null;
    }
  }
}
