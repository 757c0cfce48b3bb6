package io.vicinal.spark.directory;

import io.vicinal.core.io.FileChecksum;
import java.io.Serializable;

/**
 * A segment of a directory, as its manifest names it.
 *
 * @param folder where its files are, from the directory on
 * @param rows its records
 * @param bytes of its files, the descriptor aside
 * @param descriptorLength of its {@code segment.json}, which has the checksums of the other files
 * @param descriptorCrc32c of the same
 */
public record ShippedSegment(
    String folder, long rows, long bytes, long descriptorLength, int descriptorCrc32c)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  static ShippedSegment of(String folder, long rows, long bytes, FileChecksum descriptor) {
    return new ShippedSegment(folder, rows, bytes, descriptor.length(), descriptor.crc32c());
  }

  FileChecksum descriptor() {
    return new FileChecksum(descriptorLength, descriptorCrc32c);
  }
}
