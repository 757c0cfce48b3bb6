package io.vicinal.core.segment;

import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.rows.RowsFile;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies and compares copies of sealed segments, without opening them. A descriptor has the
 * segment's UUID and the checksums of all its files, so equal descriptors mean equal segments.
 * Thread safe.
 */
public final class SegmentCopies {
  private static final Logger logger = LoggerFactory.getLogger(SegmentCopies.class);

  private SegmentCopies() {}

  /**
   * Reads every file of a segment and compares it with the descriptor, which the caller verified.
   *
   * @throws DamagedFileException naming the first file that differs or is missing
   */
  public static void verify(StorageDirectory segment) {
    SegmentDescriptor descriptor = SegmentDescriptor.read(segment);
    descriptor.files().keySet().forEach(file -> descriptor.verify(segment, file));
  }

  /**
   * Whether a directory holds a segment that releases before version 2 of its format cannot read.
   */
  public static boolean isUpgraded(StorageDirectory segment) {
    if (!segment.exists(SegmentDescriptor.FILE)) {
      return false;
    }
    SegmentDescriptor descriptor = SegmentDescriptor.read(segment);
    return descriptor.layout().isPresent()
        || descriptor.files().keySet().stream().anyMatch(IndexFormats::isInvertedFile);
  }

  /** Whether a directory holds a segment with an inverted file of a revision. */
  public static boolean hasInvertedFile(StorageDirectory segment, IndexRevision revision) {
    return segment.exists(SegmentDescriptor.FILE)
        && SegmentDescriptor.read(segment).files().keySet().stream()
            .filter(IndexFormats::isInvertedFile)
            .anyMatch(name -> beginsInvertedFile(name, header(segment, name), revision));
  }

  /** Whether a chunk of a segment's file is the start of an inverted file of a revision. */
  public static boolean beginsInvertedFile(String name, ByteBuffer chunk, IndexRevision revision) {
    return IndexFormats.isInvertedFile(name)
        && FileHeader.begins(chunk, FileKind.IVF, revision.ivfVersion());
  }

  private static ByteBuffer header(StorageDirectory segment, String name) {
    try (ReadableFile file = segment.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate(FileHeader.LENGTH);
      file.read(0, bytes);
      return bytes.flip();
    }
  }

  /** Whether a directory holds the segment with that descriptor, complete and undamaged. */
  public static boolean holds(StorageDirectory segment, ByteBuffer descriptor) {
    try {
      if (!segment.exists(SegmentDescriptor.FILE)
          || !descriptor.equals(SegmentDescriptor.content(segment))) {
        return false;
      }
      verify(segment);
      return true;
    } catch (DamagedFileException e) {
      logger.info("{} is incomplete or damaged: {}", segment.location(), e.getMessage());
      return false;
    }
  }

  /** The columns of the current schema that a segment stores and another version lacks. */
  public static List<String> surplusColumns(
      StorageDirectory segment, SchemaHistory schemas, SchemaVersion other) {
    SchemaVersion current = schemas.current();
    SchemaMapping stored =
        new SchemaMapping(schemas.version(SegmentDescriptor.read(segment).schemaId()), current);
    SchemaMapping kept = new SchemaMapping(other, current);
    List<String> inFile = RowsFile.columns(segment);
    return current.schema().layout().order().stream()
        .filter(name -> kept.sourceName(List.of(name)).isEmpty())
        .filter(name -> stored.sourceName(List.of(name)).filter(inFile::contains).isPresent())
        .toList();
  }
}
