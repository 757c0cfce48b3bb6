package io.vicinal.core.shared;

import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.roaringbitmap.RoaringBitmap;

/**
 * Says where a segment's files are in the object store, and which of them may leave the local disk.
 * The store keeps a folder for as long as any node has a reference to it. Immutable.
 *
 * <p>The file is in the segment's directory, and its name has the folder. It is described in
 * docs/format/shared.md:
 *
 * <pre>
 * header | descriptor (checksum) | excerpt (checksum) | count n (int) | n evictable files | footer
 * checksum       = length (long) | CRC32C (int)
 * evictable file = length of the name (int) | name | length (long) | count m (int) | m blocks (int)
 * </pre>
 *
 * @param segment the UUID of the segment
 * @param descriptor length and checksum of the {@code segment.json} in the folder
 */
public record SegmentReference(
    UUID segment, JobFolder folder, FileChecksum descriptor, Excerpt excerpt) {
  private static final FormatVersions VERSIONS = FormatVersions.only(1);
  private static final Pattern NAME =
      Pattern.compile("shared-" + JobFolder.ID + "-" + JobFolder.ID + "\\.ref");

  /** The folder that a file refers to; empty if the file is no reference. */
  public static Optional<JobFolder> folderOf(String file) {
    return file.endsWith(".ref") ? JobFolder.parse(NAME, file) : Optional.empty();
  }

  /** Whether a file is a reference. */
  public static boolean isName(String file) {
    return folderOf(file).isPresent();
  }

  /** Whether a file is a reference or an excerpt, which the descriptor of a segment never names. */
  public static boolean isOwnFile(String file) {
    return isName(file) || file.equals(Excerpt.FILE);
  }

  /** The name of its file. */
  public String name() {
    return "shared-" + folder.group() + "-" + folder.job() + ".ref";
  }

  /** The files that may be absent from the local disk. */
  public Set<String> evictable() {
    return excerpt.files().keySet();
  }

  /** The length of an evictable file. */
  public long length(String file) {
    return excerpt.of(file).length();
  }

  /** The evictable files that the segment's directory lacks. */
  public Set<String> evictedFrom(StorageDirectory directory) {
    return evictable().stream().filter(file -> !directory.exists(file)).collect(Collectors.toSet());
  }

  /**
   * Reads the reference of a segment, which another thread may replace or delete meanwhile.
   *
   * @throws DamagedFileException if its file is not what was written
   */
  public static Optional<SegmentReference> find(StorageDirectory directory) {
    while (true) {
      Optional<String> name =
          directory.list().stream().filter(SegmentReference::isName).findFirst();
      try {
        return name.map(file -> read(directory, file));
      } catch (DamagedFileException e) {
        if (directory.exists(name.orElseThrow())) {
          throw e;
        }
      }
    }
  }

  /** Whether a segment's directory lacks a file that its reference allows to be absent. */
  public static boolean isEvicted(StorageDirectory directory, String file) {
    return !directory.exists(file)
        && find(directory).filter(reference -> reference.evictable().contains(file)).isPresent();
  }

  private static SegmentReference read(StorageDirectory directory, String name) {
    try (ChecksummedInput input =
        ChecksummedInput.open(directory, name, FileKind.REFERENCE, VERSIONS)) {
      FileChecksum descriptor = new FileChecksum(input.getLong(), input.getInt());
      FileChecksum excerpt = new FileChecksum(input.getLong(), input.getInt());
      SortedMap<String, Excerpt.Part> files = new TreeMap<>();
      for (int left = input.getInt(); left > 0; left--) {
        files.put(readName(input), readPart(input));
      }
      input.finish();
      return new SegmentReference(
          input.header().owner(),
          folderOf(name).orElseThrow(),
          descriptor,
          new Excerpt(files, excerpt));
    }
  }

  private static String readName(ChecksummedInput input) {
    int length = input.getInt();
    input.requireRemaining(length);
    byte[] name = new byte[length];
    input.getBytes(name, 0, length);
    return new String(name, StandardCharsets.US_ASCII);
  }

  private static Excerpt.Part readPart(ChecksummedInput input) {
    long length = input.getLong();
    int count = input.getInt();
    input.requireRemaining((long) count * Integer.BYTES);
    int[] blocks = new int[count];
    input.getInts(blocks, 0, count);
    return new Excerpt.Part(length, RoaringBitmap.bitmapOf(blocks));
  }

  /** Makes this the only reference of a segment, durably. A crash may leave the former one too. */
  public void write(StorageDirectory directory) {
    String unfinished = name() + StorageDirectory.TEMPORARY_SUFFIX;
    directory.delete(unfinished);
    FileHeader header = new FileHeader(FileKind.REFERENCE, VERSIONS.newest(), segment);
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(directory, unfinished, header)) {
      for (FileChecksum checksum : List.of(descriptor, excerpt.checksum())) {
        output.putLong(checksum.length());
        output.putInt(checksum.crc32c());
      }
      output.putInt(excerpt.files().size());
      excerpt.files().forEach((file, part) -> write(file, part, output));
      output.finish();
    }
    directory.rename(unfinished, name());
    directory.sync();
    directory.list().stream()
        .filter(file -> isName(file) && !file.equals(name()))
        .forEach(directory::delete);
  }

  private static void write(String file, Excerpt.Part part, ChecksummedOutput output) {
    byte[] name = file.getBytes(StandardCharsets.US_ASCII);
    int[] blocks = part.blocks().toArray();
    output.putInt(name.length);
    output.putBytes(name, 0, name.length);
    output.putLong(part.length());
    output.putInt(blocks.length);
    output.putInts(blocks, 0, blocks.length);
  }

  /** Deletes the reference and the excerpt of a segment that has all its files. */
  public static void delete(StorageDirectory directory) {
    directory.list().stream().filter(SegmentReference::isName).forEach(directory::delete);
    // A reference must not outlast its excerpt.
    directory.sync();
    directory.delete(Excerpt.FILE);
  }
}
