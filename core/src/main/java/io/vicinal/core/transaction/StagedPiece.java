package io.vicinal.core.transaction;

import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores some bytes of a staged batch in a file of their own, which outlasts the log.
 *
 * <pre>
 * header, whose owner is the part | bytes | footer
 * </pre>
 *
 * @param entry the log entry that carried the bytes, after which the file is named
 * @param segmentFile which file of a segment they continue; none if they are a batch of changes
 * @param checksum of the file
 */
public record StagedPiece(long entry, Optional<String> segmentFile, FileChecksum checksum) {
  private static final FormatVersions VERSIONS = FormatVersions.only(1);
  private static final Pattern NAME = Pattern.compile("staged-(\\d{1,18})\\.bin");

  /**
   * Writes and syncs a file, in place of one from before a restart; its name is the caller's to
   * sync.
   */
  public static StagedPiece write(StorageDirectory directory, long entry, Step.Stage step) {
    FileHeader header = new FileHeader(FileKind.STAGED, VERSIONS.newest(), step.header().id());
    directory.delete(file(entry));
    try (ChecksummedOutput output =
        ChecksummedOutput.createFramed(directory, file(entry), header)) {
      output.write(step.content().duplicate());
      output.finish();
      return new StagedPiece(entry, step.segmentFile(), output.fileChecksum());
    }
  }

  /**
   * Reads the bytes.
   *
   * @throws DamagedFileException when they are not what was written
   */
  public ByteBuffer read(StorageDirectory directory) {
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(checksum.length()));
    transferTo(bytes::put, directory);
    return bytes.flip();
  }

  /** As {@link #read}, without keeping them. */
  public void verify(StorageDirectory directory) {
    transferTo(bytes -> {}, directory);
  }

  /**
   * Hands out the bytes as {@link ChecksummedInput#transferTo} does. They are proved only when this
   * returns.
   *
   * @throws DamagedFileException when they are not what was written
   */
  public void transferTo(Consumer<ByteBuffer> consumer, StorageDirectory directory) {
    try (ChecksummedInput input =
        ChecksummedInput.open(directory, file(), FileKind.STAGED, VERSIONS)) {
      checksum.requireEqual(input.fileChecksum(), directory, file());
      input.transferTo(consumer);
      input.finish();
    }
  }

  /** The name of its file. */
  public String file() {
    return file(entry);
  }

  private static String file(long entry) {
    return "staged-" + entry + ".bin";
  }

  /** Whether a file is that of a piece which came with that entry or an earlier one. */
  public static boolean isUpTo(String file, long entry) {
    Matcher matcher = NAME.matcher(file);
    return matcher.matches() && Long.parseLong(matcher.group(1)) <= entry;
  }
}
