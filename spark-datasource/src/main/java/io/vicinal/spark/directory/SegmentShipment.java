package io.vicinal.spark.directory;

import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.engine.collection.SegmentReader;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentFiles;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Some segments of a directory, for tasks to search. It is small: it has neither their files nor
 * Hadoop's configuration in it, which is broadcast. Immutable.
 */
public final class SegmentShipment implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final SegmentCache CACHE = new SegmentCache();
  private static final BufferAllocator MAPPINGS = new RootAllocator();

  private static final int PARTS_OF_HEAP = 4;

  private final SegmentSource source;
  private final ShippedSegment[] segments;
  private final @Nullable Integer cacheMegabytes;

  /** Whether the searches will need so many ranges that one pass over the files is faster. */
  private final boolean isSearchedMuch;

  SegmentShipment(
      SegmentSource source,
      List<ShippedSegment> segments,
      @Nullable Integer cacheMegabytes,
      boolean isSearchedMuch) {
    this.isSearchedMuch = isSearchedMuch;
    this.source = source;
    this.segments = segments.toArray(ShippedSegment[]::new);
    this.cacheMegabytes = cacheMegabytes;
  }

  /**
   * Opens those of the segments that this JVM does not have open. They stay until the set is
   * closed, and afterwards as far as the cache has room.
   *
   * @throws io.vicinal.api.VicinalException naming a file that is damaged or cannot be fetched
   */
  public SegmentSet open() {
    SchemaVersion schema = source.spec().schemas().current();
    List<SegmentCache.Lease> leases = new ArrayList<>();
    try {
      // All first, lest one that is here make room for one that is not.
      for (ShippedSegment segment : segments) {
        String key =
            source.files().location(segment.folder())
                + " "
                + List.of(segment, schema.id(), isSearchedMuch);
        leases.add(CACHE.lease(key, cacheBytes()));
      }
      List<SegmentReader> readers = new ArrayList<>();
      for (ShippedSegment segment : segments) {
        readers.add(
            leases
                .get(readers.size())
                .open(heap -> DirectoryDamage.advising(() -> open(segment, schema, heap))));
      }
      return new SegmentSet(schema.schema(), readers, leases);
    } catch (RuntimeException | Error e) {
      leases.forEach(SegmentCache.Lease::close);
      throw e;
    }
  }

  private long cacheBytes() {
    return cacheMegabytes == null
        ? Runtime.getRuntime().maxMemory() / PARTS_OF_HEAP
        : (long) cacheMegabytes << 20;
  }

  private SegmentReader open(ShippedSegment segment, SchemaVersion schema, LongConsumer heap) {
    RoaringBitmap deleted = source.deleted(segment);
    SegmentFiles files = source.remote(segment);
    if (!files.isSearchedByRange()) {
      heap.accept(segment.bytes());
      return SegmentReader.of(fetch(segment), deleted, schema);
    }
    if (isSearchedMuch
        && Stream.of(segments).mapToLong(ShippedSegment::bytes).sum() < ExecutorRanges.capacity()) {
      // Reading a file whole leaves its pages in the cache.
      files.descriptor().filesWithBlockChecksums().forEach(files::verify);
    }
    SealedSegment ranged = SealedSegment.openMapped(files, segment.descriptor(), MAPPINGS);
    // Cached blocks are not counted: they have a limit of their own.
    heap.accept(
        ranged.demand(ranged.rows().count()).heap()
            + deleted.getLongSizeInBytes()
            + segment.liveRows() * SegmentReader.FILTER_BYTES_PER_ROW);
    return SegmentReader.of(ranged, deleted, schema);
  }

  private SealedSegment fetch(ShippedSegment segment) {
    return source.fetch(
        segment,
        file -> true,
        copy -> SealedSegment.open(copy.files(), segment.descriptor(), MAPPINGS));
  }
}
