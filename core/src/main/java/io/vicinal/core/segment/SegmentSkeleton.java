package io.vicinal.core.segment;

import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.shared.Excerpt;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import java.util.SortedMap;
import org.apache.arrow.memory.BufferAllocator;

/** Makes a local segment of one in an object store, as if its large files had been evicted. */
public final class SegmentSkeleton {
  private SegmentSkeleton() {}

  /**
   * Downloads the files that always stay on a disk, and writes a reference for the others, durably.
   *
   * @param stored the segment in the store
   * @param checksum that of its descriptor there
   * @param id the number that the segment gets in the parent directory
   * @return length and checksum of the local descriptor
   * @throws DamagedFileException naming an object that is missing or is not what was written
   */
  public static FileChecksum download(
      SegmentFiles stored,
      FileChecksum checksum,
      JobFolder folder,
      StorageDirectory parent,
      long id,
      BufferAllocator allocator) {
    SegmentDescriptor descriptor = stored.descriptor();
    StorageDirectory local = parent.subdirectory(SegmentDescriptor.directory(id));
    SortedMap<String, Excerpt.Part> evictable =
        EvictableFiles.of(stored, checksum, allocator, MemoryBudget.shared().blockCache());
    for (String file : stored.names()) {
      if (evictable.containsKey(file)) {
        requireLength(stored, file);
      } else {
        copy(stored, file, local);
      }
    }
    Excerpt excerpt = Excerpt.write(stored.directory(), local, descriptor.uuid(), evictable);
    new SegmentReference(descriptor.uuid(), folder, checksum, excerpt).write(local);
    descriptor.withId(id).write(local);
    local.sync();
    return FileChecksum.of(local, SegmentDescriptor.FILE);
  }

  private static void requireLength(SegmentFiles stored, String file) {
    long expected = stored.descriptor().checksum(file).length();
    try (ReadableFile object = stored.directory().open(file)) {
      if (object.length() != expected) {
        throw new DamagedFileException(
            object.location(), 0, expected + " bytes", object.length() + " bytes");
      }
    }
  }

  private static void copy(SegmentFiles stored, String file, StorageDirectory local) {
    try (ReadableFile object = stored.directory().open(file);
        AppendableFile copy = local.create(file)) {
      object.copyTo(copy, object.length());
      copy.sync();
    }
    try {
      stored.descriptor().verify(local, file);
    } catch (DamagedFileException e) {
      // If the object is at fault, the error must name the object.
      stored.verify(file);
      throw e;
    }
  }
}
