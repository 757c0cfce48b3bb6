package io.vicinal.core.engine.collection;

import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.transaction.TransactionState;
import io.vicinal.core.vector.SharedWork;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import org.roaringbitmap.RoaringBitmap;

/**
 * Opens the segments of the versions of one index directory. Their files may have the same number,
 * so each gets one of its own here: caches and explanations go by it. Thread safe.
 */
final class DirectorySegments {
  private final BiFunction<SegmentFiles, FileChecksum, SealedSegment> opener;
  private final SharedWork work;
  private final AtomicLong numbers = new AtomicLong();

  /** Opens each segment by a function, and as many at once as the work has threads. */
  DirectorySegments(BiFunction<SegmentFiles, FileChecksum, SealedSegment> opener, SharedWork work) {
    this.opener = opener;
    this.work = work;
  }

  /**
   * The view of a manifest, with its segments in the same order.
   *
   * @param open segments of the same columns, which the caller keeps open. The view shares them
   * @param freed runs after the view's last user has gone; never if this throws
   */
  EngineView open(
      StorageDirectory root,
      VersionId versionId,
      DirectoryManifest manifest,
      Map<ShippedSegment, SegmentView> open,
      Runnable freed) {
    Map<ShippedSegment, SealedSegment> kept = new ConcurrentHashMap<>();
    open.forEach((shipped, view) -> kept.put(shipped.whole(), (SealedSegment) view.segment()));
    SchemaHistory schemas = manifest.schemas();
    SegmentView[] views = new SegmentView[manifest.segments().size()];
    long first = numbers.getAndAdd(views.length) + 1;
    Queue<Segment> opened = new ConcurrentLinkedQueue<>();
    IntConsumer openOne =
        i -> {
          ShippedSegment shipped = manifest.segments().get(i);
          // After a split, a version has one segment several times, each under its own number.
          SealedSegment segment = kept.remove(shipped.whole());
          if (segment == null) {
            segment =
                opener.apply(
                    shipped.files(root, schemas).numbered(first + i), shipped.descriptor());
            opened.add(segment);
          }
          SegmentView same = open.get(shipped);
          RoaringBitmap deleted = same == null ? shipped.deleted(root) : same.deleted();
          views[i] = new SegmentView(segment, segment.rows(), deleted);
        };
    try {
      work.each(0, views.length, openOne);
      return EngineView.of(
          LogPosition.of(versionId.number()),
          TransactionState.NONE,
          schemas.current(),
          List.of(views),
          freed);
    } finally {
      // The view uses their rows, if there is one.
      opened.forEach(Segment::release);
    }
  }
}
