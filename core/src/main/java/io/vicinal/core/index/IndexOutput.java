package io.vicinal.core.index;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.memory.MemoryBudget;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Takes the files of one index from its format, and notes them for the segment. For one thread. */
public final class IndexOutput implements AutoCloseable {
  private final StorageDirectory directory;
  private final UUID owner;
  private final String stem;
  private final IndexRevision revision;
  private final Map<String, FileChecksum> files = new LinkedHashMap<>();
  private final Map<String, BlockChecksums> blocks = new HashMap<>();
  private final Map<String, BlockFile> opened = new HashMap<>();
  private @Nullable JsonNode metadata;

  /** Writes one file with a header and a footer, and syncs its bytes. */
  @FunctionalInterface
  public interface FileContent {
    /** Writes the file of that name, whose header names the owner. */
    void writeTo(StorageDirectory directory, String name, UUID owner);
  }

  /** Takes files whose names begin with a stem, for the segment that is their owner. */
  public IndexOutput(StorageDirectory directory, UUID owner, String stem) {
    this(directory, owner, stem, IndexRevision.INITIAL);
  }

  /** Takes the files of a segment for readers that understand a revision. */
  public IndexOutput(StorageDirectory directory, UUID owner, String stem, IndexRevision revision) {
    this.revision = revision;
    this.directory = directory;
    this.owner = owner;
    this.stem = stem;
  }

  /** The newest layout that the files may have. */
  public IndexRevision revision() {
    return revision;
  }

  /** Adds the file with an extension that the format has declared, and verifies the file. */
  public void write(String extension, FileContent content) {
    String name = IndexInput.name(stem, extension);
    content.writeTo(directory, name, owner);
    FileChecksum checksum = FileChecksum.inFooter(directory, name);
    blocks.put(name, BlockChecksums.ofFramed(directory, name, checksum));
    files.put(name, checksum);
  }

  /** Begins a scratch file, which the caller closes. The suffix tells it from others. */
  public ScratchFile scratch(String suffix) {
    return new ScratchFile(directory, IndexInput.name(stem, suffix + ".scratch"), owner);
  }

  /**
   * What was written so far, for an index that is too large to keep; valid until {@link #close}.
   */
  public IndexInput written() {
    Optional<StoredJson> json = metadata().map(node -> StoredJson.of(node, directory.location()));
    return new IndexInput(
        owner, stem, files().keySet(), name -> opened.computeIfAbsent(name, this::open), json);
  }

  private BlockFile open(String name) {
    BlockChecksums checksums = Objects.requireNonNull(blocks.get(name), name);
    return BlockFile.open(
        directory, name, checksums, MemoryBudget.shared().blockCache(), damage -> damage);
  }

  @Override
  public void close() {
    opened.values().forEach(BlockFile::close);
    opened.clear();
  }

  /** Keeps a small document in the segment's descriptor. */
  public void metadata(JsonNode document) {
    metadata = document;
  }

  /** The document that is to be kept, if there is one. */
  public Optional<JsonNode> metadata() {
    return Optional.ofNullable(metadata);
  }

  /** Length and checksum of each file that was written, by name. */
  public Map<String, FileChecksum> files() {
    return Map.copyOf(files);
  }

  /** The block checksums of each file that was written, by name. */
  public Map<String, BlockChecksums> blockChecksums() {
    return Map.copyOf(blocks);
  }
}
