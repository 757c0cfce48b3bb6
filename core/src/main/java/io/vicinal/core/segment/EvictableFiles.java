package io.vicinal.core.segment;

import io.vicinal.api.CollectionSchema;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.BlockCache;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.RowsFile;
import io.vicinal.core.shared.Excerpt;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.roaringbitmap.RoaringBitmap;

/**
 * Chooses the files of a segment that may leave the local disk, and the blocks of them that stay.
 * These blocks let a replica open the segment and apply upserts and deletes without the store.
 */
public final class EvictableFiles {
  private static final Set<String> ALWAYS_LOCAL = Set.of(KeyIndex.FILE, SegmentFiles.ATTRIBUTES);

  private EvictableFiles() {}

  /**
   * Examines a segment that has all its files. It opens the segment as if it were remote, reads the
   * keys and the versions of all rows, and notes each block that this touches.
   *
   * @return nothing for a segment with a graph, which a search would download whole
   */
  public static SortedMap<String, Excerpt.Part> of(
      SegmentFiles segment, FileChecksum descriptor, BufferAllocator allocator, BlockCache cache) {
    SortedMap<String, Excerpt.Part> parts = new TreeMap<>();
    for (String name : segment.descriptor().filesWithBlockChecksums()) {
      if (!ALWAYS_LOCAL.contains(name)) {
        long length = segment.descriptor().checksum(name).length();
        parts.put(name, new Excerpt.Part(length, new RoaringBitmap()));
      }
    }
    if (!parts.containsKey(RowsFile.FILE) || hasGraph(segment)) {
      return new TreeMap<>();
    }
    StorageDirectory recorded = new Recorder(segment.directory(), parts);
    SealedSegment opened =
        SealedSegment.open(
            new SegmentFiles(recorded, segment.descriptor(), segment.version()),
            descriptor,
            allocator,
            cache,
            FieldIndex::index);
    try {
      readKeysAndVersions(opened.rows(), segment.schema());
    } finally {
      opened.release();
    }
    return parts;
  }

  /** Whether a vector field has an index that is read whole, so that no file is evictable. */
  public static boolean hasGraph(SegmentFiles segment) {
    return segment.schema().vectorFields().stream()
        .anyMatch(field -> !segment.format(field).staysOnDisk() && !segment.names(field).isEmpty());
  }

  private static void readKeysAndVersions(Rows rows, CollectionSchema schema) {
    List<String> columns = new ArrayList<>(List.of(schema.idColumn()));
    schema.key().names().stream().filter(schema.fieldNames()::contains).forEach(columns::add);
    schema.partitionKey().ifPresent(columns::add);
    schema.versionField().ifPresent(columns::add);
    for (RowGroup rowGroup : rows.rowGroups()) {
      try (RowGroup open = rowGroup.open()) {
        for (String column : columns) {
          FieldVector unused = open.column(column);
        }
      }
    }
  }

  /** Shows local files as remote ones, and adds the blocks that are read to their parts. */
  private static final class Recorder extends ForwardingDirectory {
    private final Map<String, Excerpt.Part> parts;

    Recorder(StorageDirectory directory, Map<String, Excerpt.Part> parts) {
      super(directory);
      this.parts = parts;
    }

    @Override
    public StorageDirectory subdirectory(String name) {
      throw new IllegalStateException(location() + " has no subdirectories");
    }

    @Override
    public boolean mapsFiles() {
      return false;
    }

    @Override
    public boolean isRemote() {
      return true;
    }

    @Override
    public ReadableFile open(String file) {
      Excerpt.Part part = parts.get(file);
      ReadableFile opened = directory.open(file);
      return part == null ? opened : new RecordedFile(opened, part.blocks());
    }
  }

  private record RecordedFile(ReadableFile file, RoaringBitmap blocks) implements ReadableFile {
    @Override
    public String location() {
      return file.location();
    }

    @Override
    public long length() {
      return file.length();
    }

    @Override
    public void read(long position, ByteBuffer target) {
      long last = position + target.remaining() - 1;
      blocks.add(position / BlockChecksums.BLOCK_BYTES, last / BlockChecksums.BLOCK_BYTES + 1);
      file.read(position, target);
    }

    @Override
    public MappedRegion map(long position, long count) {
      return MappedRegion.copyOf(this, position, count);
    }

    @Override
    public void close() {
      file.close();
    }
  }
}
