package io.vicinal.cluster.raft.entry;

import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * What an encoded entry is, for those who pass it on without applying it. Immutable.
 *
 * @param version what a node must know to apply it
 * @param type what it does
 */
public record EntryHeader(int version, EntryType type) {
  /**
   * Reads the header of an entry. A first slice has the version of the entry that was cut.
   *
   * @throws VicinalException as {@link LogEntry#decode} does
   */
  public static EntryHeader of(ByteBuffer bytes) {
    LogEntry entry = LogEntry.decode(bytes, "an entry to submit");
    boolean isFirstSlice =
        entry.type() == EntryType.SLICE
            && entry.parts().get(0).order(ByteOrder.LITTLE_ENDIAN).getInt(EntrySlices.SLICE_OFFSET)
                == 0;
    return new EntryHeader(
        isFirstSlice ? entry.parts().get(1).get(EntryDescriptor.VERSION_OFFSET) : entry.version(),
        entry.type());
  }
}
