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
import io.vicinal.core.shared.BackedDirectory;
import io.vicinal.core.shared.DamagedObjectException;
import io.vicinal.core.shared.SegmentReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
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
   * Reads every local file of a segment and compares it with the descriptor, which the caller
   * verified. Files may be evicted meanwhile.
   *
   * @throws DamagedFileException naming the first file that differs or is missing
   */
  public static void verify(StorageDirectory segment) {
    SegmentDescriptor descriptor = SegmentDescriptor.read(segment);
    for (String file : new TreeSet<>(descriptor.files().keySet())) {
      try {
        descriptor.verify(segment, file);
      } catch (DamagedFileException e) {
        if (!SegmentReference.isEvicted(segment, file)) {
          throw e;
        }
      }
    }
    verifyReference(segment, descriptor.uuid());
  }

  /**
   * Reads the reference and the excerpt of a segment, if it has them.
   *
   * @throws DamagedFileException if they are not those of the segment with that UUID
   */
  public static void verifyReference(StorageDirectory segment, UUID uuid) {
    Optional<SegmentReference> reference = SegmentReference.find(segment);
    if (reference.isEmpty()) {
      return;
    }
    if (!reference.get().segment().equals(uuid)) {
      String location = segment.location() + "/" + reference.get().name();
      throw new DamagedFileException(
          location, 0, "the reference of segment " + uuid, "that of " + reference.get().segment());
    }
    try {
      reference.get().excerpt().verify(segment);
    } catch (DamagedFileException e) {
      // Both files go when a collection is no longer shared.
      if (SegmentReference.find(segment).equals(reference)) {
        throw e;
      }
    }
  }

  /** As {@link #verify}, for the files that a segment reads from its backing store. */
  public static void verifyEvicted(StorageDirectory segment) {
    SegmentDescriptor descriptor = SegmentDescriptor.read(segment);
    if (BackedDirectory.of(segment) instanceof BackedDirectory whole) {
      try {
        descriptor.files().keySet().stream()
            .filter(whole::isEvicted)
            .forEach(file -> descriptor.verify(whole, file));
      } catch (DamagedFileException e) {
        throw new DamagedObjectException(e);
      }
    }
  }

  /** As {@link #verifyEvicted}, but it only asks the store whether it has those files. */
  public static void requireEvicted(StorageDirectory segment) {
    Optional<SegmentReference> reference = SegmentReference.find(segment);
    Set<String> lacking =
        new TreeSet<>(reference.map(some -> some.evictedFrom(segment)).orElse(Set.of()));
    if (lacking.isEmpty()) {
      return;
    }
    String folder = reference.orElseThrow().folder().path();
    lacking.removeAll(segment.backing().list(folder));
    if (!lacking.isEmpty()) {
      throw new DamagedObjectException(
          new DamagedFileException(folder, 0, "the objects " + lacking, "none of them"));
    }
  }

  /**
   * Has an empty directory share the local files of a segment, durably. Files may be evicted or
   * fetched meanwhile, and the reference may change.
   */
  public static void link(StorageDirectory segment, StorageDirectory copy) {
    List<String> linked = new ArrayList<>();
    List<String> wanted = finishedFiles(segment);
    boolean hasChanged = true;
    while (hasChanged) {
      for (String file : wanted) {
        if (!linked.contains(file) && linkIfPresent(segment, file, copy)) {
          linked.add(file);
        }
      }
      List<String> now = finishedFiles(segment);
      hasChanged = !now.equals(wanted);
      wanted = now;
    }
    linked.removeAll(wanted);
    linked.forEach(copy::delete);
    copy.sync();
  }

  private static List<String> finishedFiles(StorageDirectory segment) {
    return segment.list().stream()
        .filter(file -> !file.endsWith(StorageDirectory.TEMPORARY_SUFFIX))
        .toList();
  }

  private static boolean linkIfPresent(
      StorageDirectory segment, String file, StorageDirectory copy) {
    try {
      segment.link(file, copy);
      return true;
    } catch (DamagedFileException e) {
      if (segment.exists(file)) {
        throw e;
      }
      return false;
    }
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
            .anyMatch(name ->
                beginsInvertedFile(name, header(BackedDirectory.of(segment), name), revision));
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
    List<String> inFile = RowsFile.columns(BackedDirectory.of(segment));
    return current.schema().layout().order().stream()
        .filter(name -> kept.sourceName(List.of(name)).isEmpty())
        .filter(name -> stored.sourceName(List.of(name)).filter(inFile::contains).isPresent())
        .toList();
  }
}
