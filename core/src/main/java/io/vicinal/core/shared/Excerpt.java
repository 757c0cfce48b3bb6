package io.vicinal.core.shared;

import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.roaringbitmap.RoaringBitmap;

/**
 * Lists the blocks of a segment's evictable files that stay on the local disk, and finds them in
 * the file that holds them. Immutable.
 *
 * <p>The file is described in docs/format/shared.md. It has the blocks in the order of the files'
 * names and of their own numbers, and the last block of a file is padded with zeros:
 *
 * <pre>
 * header | blocks | footer
 * </pre>
 *
 * @param files every evictable file, by its name
 * @param checksum that of the excerpt's file, which does not exist if no file is evictable
 */
public record Excerpt(SortedMap<String, Part> files, FileChecksum checksum) {
  /** The name of the file in a segment's directory. */
  public static final String FILE = "excerpt.bin";

  /** That of a segment which stays whole. */
  public static final Excerpt NONE = new Excerpt(new TreeMap<>(), new FileChecksum(0, 0));

  static final int BLOCK_BYTES = BlockChecksums.BLOCK_BYTES;

  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  /**
   * What stays of one file.
   *
   * @param length of the whole file
   * @param blocks the numbers of the blocks that stay; never changed
   */
  public record Part(long length, RoaringBitmap blocks) {}

  /** Copies blocks of the files in one directory to a new excerpt in a segment's, durably. */
  public static Excerpt write(
      StorageDirectory source,
      StorageDirectory segment,
      UUID owner,
      SortedMap<String, Part> files) {
    if (files.isEmpty()) {
      return NONE;
    }
    // A crash may have left one.
    segment.delete(FILE);
    FileHeader header = new FileHeader(FileKind.EXCERPT, VERSIONS.newest(), owner);
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(segment, FILE, header)) {
      files.forEach((name, part) -> copy(source, name, part, output));
      output.finish();
      segment.sync();
      return new Excerpt(files, output.fileChecksum());
    }
  }

  private static void copy(
      StorageDirectory segment, String name, Part part, ChecksummedOutput output) {
    try (ReadableFile file = segment.open(name)) {
      for (int block : part.blocks()) {
        long start = (long) block * BLOCK_BYTES;
        byte[] bytes = new byte[BLOCK_BYTES];
        file.read(
            start, ByteBuffer.wrap(bytes, 0, (int) Math.min(BLOCK_BYTES, part.length() - start)));
        output.putBytes(bytes, 0, bytes.length);
      }
    }
  }

  /** What stays of an evictable file. */
  Part of(String file) {
    return Objects.requireNonNull(files.get(file), file);
  }

  /** Where the blocks of a file begin in the excerpt's file. */
  long start(String file) {
    long before =
        files.headMap(file).values().stream()
            .mapToLong(part -> part.blocks().getLongCardinality())
            .sum();
    return FileHeader.LENGTH + before * BLOCK_BYTES;
  }

  /**
   * Reads the excerpt's file in a segment's directory.
   *
   * @throws DamagedFileException if it is not what was written
   */
  public void verify(StorageDirectory segment) {
    if (!files.isEmpty()) {
      checksum.verifyFramed(segment, FILE);
    }
  }
}
