package io.vicinal.core.segment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.rows.RowsFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a sealed segment consists of: the content of {@code segment.json}, written last. Immutable.
 *
 * @param id the number of the segment
 * @param uuid the owner that the headers of its files name
 * @param counts of its rows and keys
 * @param sequences the sequence numbers of its rows
 * @param files length and checksum of each file, by name
 * @param metadata what the format of a field's index keeps here, by the name of the field
 * @param layout what version 2 adds
 */
public record SegmentDescriptor(
    long id,
    UUID uuid,
    Counts counts,
    SequenceRange sequences,
    Map<String, FileChecksum> files,
    Map<String, JsonNode> metadata,
    Optional<Layout> layout) {
  /** The name of the file in a segment's directory. */
  public static final String FILE = "segment.json";

  private static final FormatVersions VERSIONS = new FormatVersions(1, 2);
  private static final String CHECKSUMS = ".crc";
  private static final String METADATA = "trials";
  private static final Pattern DIRECTORY = Pattern.compile("segment-(\\d{1,18})");
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Copies the maps. */
  public SegmentDescriptor {
    files = Map.copyOf(files);
    metadata = Map.copyOf(metadata);
  }

  /** Holds {@link SegmentDescriptor#rows} and {@link SegmentDescriptor#keys}. */
  public record Counts(int rows, int keys) {}

  /** The rows of {@code rows.arrow}. */
  public int rows() {
    return counts.rows();
  }

  /** The entries of {@code keys.idx}: rows that existed when the segment was written. */
  public int keys() {
    return counts.keys();
  }

  /**
   * Says how to open a segment without reading its files.
   *
   * @param formats the name of the format of each field's index, by the name of the field
   * @param batchRows the rows of each record batch of {@code rows.arrow}
   * @param schemaId the version of the collection's schema in which the files name their columns
   */
  public record Layout(Map<String, String> formats, List<Integer> batchRows, int schemaId) {
    /** Copies both. */
    public Layout {
      formats = Map.copyOf(formats);
      batchRows = List.copyOf(batchRows);
    }
  }

  /** See {@link Layout#schemaId}; a segment of version 1 is in the first schema. */
  public int schemaId() {
    return layout.map(Layout::schemaId).orElse(0);
  }

  /** The same segment under another number. */
  SegmentDescriptor withId(long other) {
    return new SegmentDescriptor(other, uuid, counts, sequences, files, metadata, layout);
  }

  /** The same segment in version 2. */
  SegmentDescriptor with(Map<String, FileChecksum> allFiles, Layout added) {
    return new SegmentDescriptor(
        id, uuid, counts, sequences, allFiles, metadata, Optional.of(added));
  }

  /** The name of the file with the block checksums of another, which small files do not have. */
  static String checksumsFile(String file) {
    return file + CHECKSUMS;
  }

  static boolean isChecksumsFile(String file) {
    return file.endsWith(CHECKSUMS);
  }

  /** The name of the directory of a segment. */
  public static String directory(long segmentId) {
    return "segment-" + segmentId;
  }

  /** The number of the segment that has a directory of that name; 0 if none can have it. */
  public static long id(String directory) {
    Matcher matcher = DIRECTORY.matcher(directory);
    return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
  }

  /** The length of all files in bytes. */
  public long bytes() {
    return files.values().stream().mapToLong(FileChecksum::length).sum();
  }

  /** Writes and syncs the file; its name is the caller's to sync. */
  void write(StorageDirectory directory) {
    ObjectNode json = JSON.createObjectNode();
    json.put("formatVersion", layout.isPresent() ? VERSIONS.newest() : VERSIONS.oldest());
    json.put("id", id);
    json.put("uuid", uuid.toString());
    json.put("rows", rows());
    json.put("keys", keys());
    json.put("firstSequence", sequences.first());
    json.put("lastSequence", sequences.last());
    ObjectNode list = json.putObject("files");
    files.keySet().stream()
        .sorted()
        .forEach(name ->
            list.putObject(name)
                .put("length", checksum(name).length())
                .put("crc32c", checksum(name).hex()));
    if (layout.isPresent()) {
      new TreeMap<>(layout.get().formats()).forEach(json.putObject("indexes")::put);
      layout.get().batchRows().forEach(json.putArray("batchRows")::add);
      if (schemaId() > 0) {
        json.put("schemaId", schemaId());
      }
    }
    if (!metadata.isEmpty()) {
      json.putObject(METADATA).setAll(new TreeMap<>(metadata));
    }
    byte[] text = json.toPrettyString().getBytes(StandardCharsets.UTF_8);
    directory.writeAtomically(FILE, ByteBuffer.wrap(text));
  }

  /**
   * Reads the file, whose checksum the caller has verified.
   *
   * @throws DamagedFileException when it is not a descriptor
   */
  static SegmentDescriptor read(StorageDirectory directory) {
    String text = new String(content(directory).array(), StandardCharsets.UTF_8);
    StoredJson json = StoredJson.parse(text, directory.location() + "/" + FILE);
    json.requireVersion(VERSIONS);
    Map<String, FileChecksum> files = new LinkedHashMap<>();
    json.objects("files").forEach((name, file) -> files.put(name, file.checksum()));
    Map<String, JsonNode> metadata = new LinkedHashMap<>();
    if (json.findObject(METADATA).isPresent()) {
      json.objects(METADATA).forEach((field, document) -> metadata.put(field, document.node()));
    }
    return new SegmentDescriptor(
        json.number("id"),
        json.uuid("uuid"),
        new Counts(json.integer("rows"), json.integer("keys")),
        new SequenceRange(json.number("firstSequence"), json.number("lastSequence")),
        files,
        metadata,
        json.integer("formatVersion") == VERSIONS.oldest()
            ? Optional.empty()
            : Optional.of(readLayout(json)));
  }

  private static Layout readLayout(StoredJson json) {
    return new Layout(
        json.object("indexes").texts(),
        json.decimals("batchRows").stream().map(Double::intValue).toList(),
        Math.toIntExact(json.numberOr("schemaId", 0)));
  }

  /** Length and checksum of a file of the segment. */
  public FileChecksum checksum(String file) {
    FileChecksum checksum = files.get(file);
    if (checksum == null) {
      throw new IllegalStateException("segment " + id + " has no file " + file);
    }
    return checksum;
  }

  /** Reads a file of the segment and compares it with its checksum. */
  void verify(StorageDirectory directory, String file) {
    if (file.equals(RowsFile.FILE)) {
      checksum(file).verify(directory, file);
    } else {
      checksum(file).verifyFramed(directory, file);
    }
  }

  /** The same for a copy of a file elsewhere. */
  public void verify(String file, ReadableFile copy) {
    if (file.equals(RowsFile.FILE)) {
      checksum(file).verify(copy);
    } else {
      checksum(file).verifyFramed(copy);
    }
  }

  /** The files whose blocks can be verified one by one. Only these can be evicted. */
  public List<String> filesWithBlockChecksums() {
    return files.keySet().stream()
        .filter(file -> !isChecksumsFile(file) && files.containsKey(checksumsFile(file)))
        .sorted()
        .toList();
  }

  /** As {@link #verify}, and returns the checksums of the file's blocks. */
  BlockChecksums blockChecksums(StorageDirectory directory, String file) {
    return file.equals(RowsFile.FILE)
        ? BlockChecksums.of(directory, file, checksum(file))
        : BlockChecksums.ofFramed(directory, file, checksum(file));
  }

  /** The bytes of the file. */
  static ByteBuffer content(StorageDirectory directory) {
    try (ReadableFile file = directory.open(FILE)) {
      return file.content();
    }
  }
}
