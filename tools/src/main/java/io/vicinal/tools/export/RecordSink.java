package io.vicinal.tools.export;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.tools.parquet.ExportedTable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Writes the records of a collection to a new file. Until {@link #finish} the file is hidden under
 * another name beside its own, and it is gone if the process ends before. For one thread.
 */
public final class RecordSink implements AutoCloseable {
  private final Path target;
  private final Path temporary;
  private final Existing existing;
  private final RecordWriter writer;
  private boolean ended;

  private RecordSink(Path target, Path temporary, Existing existing, RecordWriter writer) {
    this.target = target;
    this.temporary = temporary;
    this.existing = existing;
    this.writer = writer;
  }

  /**
   * Begins a file.
   *
   * @param existing whether it may take the place of another
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there can be no such file
   */
  public static RecordSink create(
      Path target, ExportedTable table, ExportFormat format, Existing existing) {
    Path folder = target.toAbsolutePath().getParent();
    if (folder == null || Files.isDirectory(target)) {
      throw Invalid.argument(target + " is a directory; expected the name of a file");
    }
    if (!Files.isDirectory(folder)) {
      throw Invalid.argument("there is no directory " + folder + " for " + target.getFileName());
    }
    if (existing == Existing.KEPT && Files.exists(target)) {
      throw exists(target);
    }
    String name = "." + target.getFileName() + "." + ProcessHandle.current().pid() + ".part";
    Path temporary = folder.resolve(name);
    // Also when the process is interrupted.
    temporary.toFile().deleteOnExit();
    try {
      return new RecordSink(
          target, temporary, existing, format.open(temporary, target.toString(), table));
    } catch (IOException e) {
      throw failure("cannot write to " + folder, e);
    }
  }

  /** Appends a record that fits the table. */
  public void write(VectorRecord record) {
    try {
      writer.write(record);
    } catch (IOException e) {
      throw failure("cannot write " + target, e);
    }
  }

  /**
   * Gives the file its name, once it is complete and durable.
   *
   * @return its size in bytes
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there is one of that name by now
   */
  public long finish() {
    try {
      writer.close();
      // The name could reach the disk before the content.
      try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        channel.force(true);
      }
      if (existing == Existing.KEPT) {
        Files.move(temporary, target);
      } else {
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      }
      ended = true;
      return Files.size(target);
    } catch (FileAlreadyExistsException e) {
      throw exists(target);
    } catch (IOException e) {
      throw failure("cannot write " + target, e);
    }
  }

  /** What a reader of the finished file should know. */
  public List<String> notes() {
    return writer.notes();
  }

  /** Removes what is there of a file that was not finished; idempotent. */
  @Override
  public void close() {
    if (ended) {
      return;
    }
    ended = true;
    try {
      writer.close();
    } catch (IOException e) {
      throw failure("cannot close " + temporary, e);
    } finally {
      remove();
    }
  }

  private void remove() {
    try {
      Files.deleteIfExists(temporary);
    } catch (IOException e) {
      throw failure("cannot remove " + temporary, e);
    }
  }

  private static VicinalException exists(Path target) {
    return Invalid.argument(
        target + " exists; expected another name, or --overwrite to replace it");
  }

  private static VicinalException failure(String what, IOException cause) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE,
        what + ": " + cause.getClass().getSimpleName() + " " + cause.getMessage(),
        cause);
  }
}
