package io.vicinal.core.engine.collection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IndexType;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.core.bulk.SegmentLayout;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.DirectoryPaths;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.recall.RecallMonitor;
import io.vicinal.core.engine.search.FilterCache;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.vector.SharedWork;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Holds one version of an index directory open, with all its segments in one view. Its users are
 * counted, and the last one closes what no other version shares. Thread safe.
 */
public final class DirectoryVersion implements AutoCloseable {
  private final VersionId versionId;
  private final DirectoryManifest manifest;
  private final EngineView view;
  private final CollectionReader reader;

  /** Takes over the caller's use of the view of a manifest. */
  DirectoryVersion(
      VersionId versionId,
      DirectoryManifest manifest,
      EngineView view,
      RecallMonitor recall,
      FilterCache.RowSets filters,
      MemoryBudget budget) {
    this.versionId = versionId;
    this.manifest = manifest;
    this.view = view;
    this.reader = SegmentReader.readerOf(view, recall, filters, budget);
  }

  /**
   * Opens the latest version on the calling thread, with as little on the heap as can be.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} if there is no manifest, {@link
   *     ErrorCode#DAMAGED_FILE} naming a file that is damaged or missing
   */
  public static DirectoryVersion openMapped(StorageDirectory root) {
    return openMapped(root, latest(root).orElseThrow(() -> VersionId.noneIn(root.location())));
  }

  /** The same for any version that is still kept. */
  public static DirectoryVersion openMapped(StorageDirectory root, VersionId versionId) {
    DirectoryManifest manifest = manifest(root, versionId);
    BufferAllocator allocator = DatabaseMemory.newAllocator();
    DirectorySegments segments =
        new DirectorySegments(
            (files, checksum) -> SealedSegment.openMapped(files, checksum, allocator),
            SharedWork.onCaller("opening " + root.location()));
    EngineView view;
    try {
      view = segments.open(root, versionId, manifest, Map.of(), allocator::close);
    } catch (RuntimeException | Error e) {
      allocator.close();
      throw e;
    }
    FilterCache filters = new FilterCache(view.liveRows() * SegmentReader.FILTER_BYTES_PER_ROW);
    return new DirectoryVersion(
        versionId, manifest, view, RecallMonitor.idle(), filters.open(), MemoryBudget.shared());
  }

  /**
   * Whether the latest version of a directory has an inverted file with cells, or its next segment
   * is sure to have one. The revision alone does not tell, since directories of graphs have it too.
   */
  public static boolean needsCells(StorageDirectory root) {
    return latest(root)
        .filter(versionId -> needsCells(root, manifest(root, versionId)))
        .isPresent();
  }

  /**
   * Whether a large write to a directory gets cells without any option. The first write chooses the
   * directory's layout, and a directory with a text index is always read by range.
   */
  public static boolean mayNeedCells(StorageDirectory root) {
    return latest(root)
        .map(versionId -> manifest(root, versionId))
        .filter(manifest -> addsCells(manifest, IndexType.AUTO))
        .filter(manifest ->
            manifest.segments().isEmpty() || SegmentLayout.needsRanges(manifest.spec().schema()))
        .isPresent();
  }

  /** Whether the latest version of a directory has a text index that normalizes. */
  public static boolean normalizesText(StorageDirectory root) {
    return latest(root)
        .filter(versionId -> TextProperties.normalizes(manifest(root, versionId).spec().schema()))
        .isPresent();
  }

  private static boolean needsCells(StorageDirectory root, DirectoryManifest manifest) {
    return addsCells(manifest, IndexType.IVF)
        || manifest.segments().stream()
            .map(segment -> DirectoryPaths.folder(root, segment.folder()))
            .anyMatch(folder -> SegmentCopies.hasInvertedFile(folder, IndexRevision.CELLS));
  }

  private static boolean addsCells(DirectoryManifest manifest, IndexType index) {
    return manifest.revision() == IndexRevision.CELLS
        && manifest.spec().schema().vectorFields().stream()
            .anyMatch(field -> field.index() == index);
  }

  static Optional<VersionId> latest(StorageDirectory root) {
    return VersionId.greatest(
        root.list().stream().flatMap(file -> VersionId.ofManifest(file).stream()).toList());
  }

  static DirectoryManifest manifest(StorageDirectory root, VersionId versionId) {
    return DirectoryPaths.read(root, versionId.manifest(), DirectoryManifest::decode);
  }

  /** Which version it is. */
  public VersionId versionId() {
    return versionId;
  }

  /** The key and fields of the records. */
  public CollectionSchema schema() {
    return manifest.spec().schema();
  }

  /** Whether it has the key and the columns of a schema, whatever the comments and properties. */
  public boolean hasColumnsOf(CollectionSchema other) {
    return schema().key().equals(other.key()) && schema().columns().equals(other.columns());
  }

  /** Whether its open segments can serve another version. */
  boolean isAlike(DirectoryManifest other) {
    return hasColumnsOf(other.spec().schema())
        && view.schema().ids().equals(other.schemas().current().ids());
  }

  /** How many records there are. */
  public long count() {
    return manifest.rows();
  }

  /** Reads it; for its users only. A scan is a user of its own until it is closed. */
  public CollectionReader reader() {
    return reader;
  }

  /** Its segments, by how the manifest names them. */
  Map<ShippedSegment, SegmentView> segments() {
    Map<ShippedSegment, SegmentView> all = new HashMap<>();
    for (int i = 0; i < manifest.segments().size(); i++) {
      all.put(manifest.segments().get(i), view.segments().get(i));
    }
    return all;
  }

  /** Reads indexes to the heap for which there was no room before. */
  void load(MemoryBudget budget) {
    view.segments().forEach(each -> ((SealedSegment) each.segment()).load(budget));
  }

  /** Adds a user unless the last one has gone; says whether it did. */
  boolean tryRetain() {
    return view.tryRetain();
  }

  /** Removes a user. */
  @Override
  public void close() {
    view.close();
  }
}
