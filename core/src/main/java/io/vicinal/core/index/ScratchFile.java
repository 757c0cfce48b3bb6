package io.vicinal.core.index;

import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import java.util.UUID;

/**
 * Holds on disk what the writer of an index has no memory for. It is written once, read any number
 * of times, and deleted when it is closed. For one thread.
 */
public final class ScratchFile implements AutoCloseable {
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  private final StorageDirectory directory;
  private final String name;
  private final ChecksummedOutput output;

  ScratchFile(StorageDirectory directory, String name, UUID owner) {
    this.directory = directory;
    this.name = name;
    FileHeader header = new FileHeader(FileKind.SCRATCH, VERSIONS.newest(), owner);
    this.output = ChecksummedOutput.createFramed(directory, name, header);
  }

  /** Takes the content, until {@link #finish}. */
  public ChecksummedOutput output() {
    return output;
  }

  /** Ends the content. */
  public void finish() {
    output.finish();
    output.close();
  }

  /** Begins a reading, which the caller finishes to verify it, and closes. */
  public ChecksummedInput open() {
    return ChecksummedInput.open(directory, name, FileKind.SCRATCH, VERSIONS);
  }

  @Override
  public void close() {
    output.close();
    directory.delete(name);
  }
}
