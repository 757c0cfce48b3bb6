package io.vicinal.spark.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FileSystemDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** A folder for a segment in {@code java.io.tmpdir}, which is deleted when it is closed. */
public record TemporaryFolder(Path path) implements AutoCloseable {
  /**
   * An empty one.
   *
   * @throws VicinalException {@link ErrorCode#STORAGE_FAILURE} if it cannot be made
   */
  public static TemporaryFolder create() {
    try {
      return new TemporaryFolder(Files.createTempDirectory("vicinal-segment-").toAbsolutePath());
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "no folder for a segment in java.io.tmpdir; expected one that the executor can write to",
          e);
    }
  }

  @Override
  public void close() {
    FileSystemDirectory.open(Objects.requireNonNull(path.getParent()))
        .deleteSubdirectory(path.getFileName().toString());
  }
}
