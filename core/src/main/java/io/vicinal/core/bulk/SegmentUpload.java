package io.vicinal.core.bulk;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentAssembly;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentVersions;
import io.vicinal.core.shared.SegmentReference;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A segment that arrives from outside, in a directory of its own until it is closed. For one
 * thread.
 */
public final class SegmentUpload implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(SegmentUpload.class);
  private static final String PREFIX = "uploaded-";
  private static final long ID = 1;
  private static final long MAX_BYTES = 4L << 30;
  private static final long MAX_DESCRIPTOR_BYTES = 16 << 20;
  private static final int MAX_FILES = 1024;

  private final StorageDirectory parent;
  private final String name;
  private final SegmentAssembly assembly;
  private final Set<String> received = new HashSet<>();
  private long bytes;
  private long descriptorBytes;

  /**
   * A segment that a collection can take.
   *
   * @param rowsByShard the numbers of the rows that each shard owns, if it owns any
   * @param heapBytes that it cannot do without when it is open
   * @param directory which has its files and no others
   * @param evicted the ids that other shards may hold: all if the partition key is mutable, else
   *     none
   */
  public record Verified(
      Map<Integer, RoaringBitmap> rowsByShard,
      long heapBytes,
      StorageDirectory directory,
      List<RecordId> evicted) {
    /** The rows that other shards than the given one own. */
    public BitSet foreignRows(int shard) {
      BitSet foreign = new BitSet();
      rowsByShard.forEach((owner, rows) -> {
        if (owner != shard) {
          rows.stream().forEach(foreign::set);
        }
      });
      return foreign;
    }
  }

  private SegmentUpload(StorageDirectory parent, String name, SegmentAssembly assembly) {
    this.parent = parent;
    this.name = name;
    this.assembly = assembly;
  }

  /** An upload without files, below a directory. */
  public static SegmentUpload begin(StorageDirectory parent) {
    String name = PREFIX + UUID.randomUUID();
    return new SegmentUpload(parent, name, SegmentAssembly.begin(parent.subdirectory(name), ID));
  }

  /** The names of the uploads below a directory. */
  public static List<String> names(StorageDirectory parent) {
    return parent.subdirectories().stream().filter(each -> each.startsWith(PREFIX)).toList();
  }

  /** Deletes what a crash left of uploads; before any begins. */
  public static void deleteAll(StorageDirectory parent) {
    try {
      names(parent).forEach(parent::deleteSubdirectory);
    } catch (VicinalException e) {
      logger.warn("uploaded files may stay in {} until the next start", parent.location(), e);
    }
  }

  /**
   * As {@link SegmentAssembly#append}.
   *
   * @throws VicinalException {@link ErrorCode#TOO_LARGE} beyond 4 GiB
   */
  public void append(String file, ByteBuffer content) {
    DiskLevels.requireRoom(parent, content.remaining(), "upload a segment");
    bytes += content.remaining();
    descriptorBytes += file.equals(SegmentDescriptor.FILE) ? content.remaining() : 0;
    received.add(file);
    SegmentVerification.require(
        !SegmentReference.isOwnFile(file),
        "a segment with the file '" + file + "', which only a node writes; leave that file out");
    requireAtMost(MAX_BYTES, bytes, "bytes");
    requireAtMost(MAX_DESCRIPTOR_BYTES, descriptorBytes, "bytes in " + SegmentDescriptor.FILE);
    requireAtMost(MAX_FILES, received.size(), "files");
    assembly.append(file, content);
  }

  private static void requireAtMost(long limit, long found, String what) {
    if (found > limit) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "a segment with " + found + " " + what + " or more; expected at most " + limit);
    }
  }

  /**
   * Reads all of it, after the last file.
   *
   * @param firstShards how many shards the collection had before any split. All records must be of
   *     one of those
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} saying what is wrong
   */
  public Verified verify(CollectionSpec spec, int firstShards, BufferAllocator allocator) {
    return refusing(
        spec,
        home ->
            SegmentVerification.verify(
                home,
                ID,
                assembly.finish(
                    SegmentVersions.OLDEST, SchemaVersion.first(spec.schema()), allocator),
                spec,
                firstShards,
                allocator));
  }

  /**
   * In place of any {@link #append}, takes the files that stay on a disk from a segment in the
   * store.
   *
   * @param spec in the schema that the segment must have
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} saying what is wrong
   */
  public Verified verify(
      StoredSegment stored, CollectionSpec spec, SchemaHistory schemas, BufferAllocator allocator) {
    if (!stored.files().exists(SegmentDescriptor.FILE)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot find an uploaded segment in %s. The writer must upload to the nodes'"
                  + " shared.location; in Spark, check the option 'shared-location'")
              .formatted(stored.files().location()));
    }
    long length = stored.files().list().stream().mapToLong(stored.files()::length).sum();
    requireAtMost(MAX_BYTES, length, "bytes");
    requireAtMost(
        MAX_DESCRIPTOR_BYTES,
        stored.files().length(SegmentDescriptor.FILE),
        "bytes in " + SegmentDescriptor.FILE);
    StoredSegmentVerification verification =
        new StoredSegmentVerification(stored, spec, schemas, allocator);
    return refusing(
        spec, home -> verification.verify(DiskLevels.guard(home, "stage a segment"), ID));
  }

  private Verified refusing(CollectionSpec spec, Function<StorageDirectory, Verified> check) {
    StorageDirectory home = parent.subdirectory(name);
    try {
      return check.apply(home);
    } catch (VicinalException e) {
      throw e.category() == ErrorCategory.UNAVAILABLE ? e : refusal(spec, home, e);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      // Arrow's ways to say that bytes are none of its.
      throw refusal(spec, home, e);
    }
  }

  private static VicinalException refusal(
      CollectionSpec spec, StorageDirectory home, RuntimeException cause) {
    String place = home.location() + "/" + SegmentDescriptor.directory(ID) + "/";
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "collection '"
            + spec.name()
            + "' cannot take the segment: "
            + String.valueOf(cause.getMessage()).replace(place, ""),
        cause);
  }

  @Override
  public void close() {
    try {
      assembly.close();
    } finally {
      parent.deleteSubdirectory(name);
    }
  }
}
