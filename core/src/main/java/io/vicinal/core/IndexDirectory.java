package io.vicinal.core;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.QueryVector;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.directory.DeletionVector;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.Edition;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.engine.collection.SegmentReader;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentFiles;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Searches a local index directory that Spark has written, without Spark and without a node.
 *
 * <p>It writes nothing and starts no thread. Vectors, graphs and attributes are mapped; the heap
 * holds 8 bytes a row for each cosine field, the checksums of blocks, and a cache of keys and
 * sparse indexes. It keeps the version that it opened. Thread safe.
 */
public final class IndexDirectory implements AutoCloseable {
  private final long version;
  private final DirectoryManifest manifest;
  private final BufferAllocator allocator = DatabaseMemory.newAllocator();
  private final List<SegmentReader> segments = new ArrayList<>();

  /** Keeps files mapped under a search. */
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  private boolean closed;

  private IndexDirectory(long version, DirectoryManifest manifest) {
    this.version = version;
    this.manifest = manifest;
  }

  /**
   * Opens the latest version, and verifies the checksums of all its files.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there is no directory, {@link
   *     ErrorCode#UNKNOWN_COLLECTION} if it has no manifest, {@link ErrorCode#DAMAGED_FILE} naming
   *     a file that is damaged or missing
   */
  public static IndexDirectory open(Path path) {
    StorageDirectory root = FileSystemDirectory.openReadOnly(path);
    Edition latest = latest(root);
    IndexDirectory index =
        new IndexDirectory(
            latest.number(), read(root, latest.manifest(), DirectoryManifest::decode));
    try {
      index.manifest.segments().forEach(segment -> index.add(root, segment));
      return index;
    } catch (RuntimeException | Error e) {
      index.close();
      throw e;
    }
  }

  private static Edition latest(StorageDirectory root) {
    return root.list().stream()
        .flatMap(file -> Edition.ofManifest(file).stream())
        .max(Edition::compareTo)
        .orElseThrow(() -> Edition.noneIn(root.location()));
  }

  private void add(StorageDirectory root, ShippedSegment segment) {
    RoaringBitmap deleted = deleted(root, segment.deletes());
    String[] path = segment.folder().split("/", 2);
    SegmentFiles files =
        SegmentFiles.in(
            root.subdirectory(path[0]).subdirectory(path[1]),
            SegmentBuilder.ID,
            segment.descriptor(),
            SchemaHistory.of(schema()));
    segments.add(
        SegmentReader.of(
            SealedSegment.openMapped(files, segment.descriptor(), allocator), deleted));
  }

  private static RoaringBitmap deleted(StorageDirectory root, @Nullable DeletionVector deletes) {
    if (deletes == null) {
      return new RoaringBitmap();
    }
    String[] path = deletes.file().split("/", 2);
    return read(root.subdirectory(path[0]), path[1], deletes::decode);
  }

  private static <T> T read(
      StorageDirectory folder, String name, BiFunction<ByteBuffer, String, T> decoder) {
    try (ReadableFile file = folder.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.length()));
      file.read(0, bytes);
      return decoder.apply(bytes.rewind(), file.location());
    }
  }

  /** The number that Spark's {@code versionAsOf} takes. */
  public long version() {
    return version;
  }

  /** The key and fields of the records. */
  public CollectionSchema schema() {
    return manifest.spec().schema();
  }

  /** How many records there are. */
  public long count() {
    return manifest.rows();
  }

  /**
   * Searches on the calling thread, as {@link io.vicinal.api.VectorCollection#search} does.
   *
   * @throws VicinalException if the query is no vector, the request does not fit the schema, or the
   *     directory is closed
   */
  public SearchResult search(SearchRequest request) {
    if (!(request.query() instanceof QueryVector vector)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "an index directory takes no text or examples as a query; expected a vector");
    }
    lock.readLock().lock();
    try {
      if (closed) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "the index directory was closed");
      }
      return SegmentReader.searchEach(segments, schema(), request, List.of(vector)).get(0);
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Waits for running searches, and releases the files; idempotent. */
  @Override
  public void close() {
    lock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        segments.forEach(SegmentReader::close);
        allocator.close();
      }
    } finally {
      lock.writeLock().unlock();
    }
  }
}
