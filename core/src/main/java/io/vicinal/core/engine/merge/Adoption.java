package io.vicinal.core.engine.merge;

import io.vicinal.api.RecordId;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * Moves the records of a replica into a segment that another replica has built.
 *
 * <p>A row of the new segment becomes live only in place of a live row with the same id, sequence
 * number and values. An adoption therefore changes no record, whatever the segment holds, and
 * replicas need not agree on where they seal or on the order of their rows.
 */
final class Adoption {
  private static final int ROWS_BETWEEN_CHECKS = 1024;

  private final SealedSegment target;
  private final IdentityHashMap<Segment, List<Run>> runs = new IdentityHashMap<>();

  /** Rows of one source and their twins in the target, which are in the same order. */
  private record Run(RoaringBitmap sourceRows, RoaringBitmap targetRows) {
    /** The twins of those source rows that are among some. */
    RoaringBitmap twinsOf(RoaringBitmap some) {
      RoaringBitmap rows = RoaringBitmap.and(sourceRows, some);
      if (rows.getCardinality() == sourceRows.getCardinality()) {
        return targetRows;
      }
      RoaringBitmap twins = new RoaringBitmap();
      rows.forEach((int row) -> twins.add(targetRows.select(sourceRows.rank(row) - 1)));
      return twins;
    }
  }

  private Adoption(SealedSegment target) {
    this.target = target;
  }

  /**
   * Finds the twin of each row of a segment.
   *
   * @param sources the segments of the newest manifest, which the caller retains
   * @param version the schema of that manifest, which is no earlier than that of the target
   * @param check is called from time to time; what it throws ends the work
   */
  static Adoption of(
      SealedSegment target, List<SegmentView> sources, SchemaVersion version, Runnable check) {
    Adoption adoption = new Adoption(target);
    SegmentView offered = new SegmentView(target, target.rows(), new RoaringBitmap()).as(version);
    // Rows that were replaced before the seal have no key, and no later write could find them.
    boolean hasAllKeys = target.descriptor().keys() == target.descriptor().rows();
    try (ComparedRows offeredRows = new ComparedRows();
        ComparedRows ownRows = new ComparedRows()) {
      TwinFinder finder = new TwinFinder(SegmentView.as(sources, version), ownRows);
      for (int row = 0; row < offered.rows().count(); row++) {
        if (row % ROWS_BETWEEN_CHECKS == 0) {
          check.run();
        }
        StoredRow wanted = offeredRows.read(offered.rows(), row);
        boolean hasKey = hasAllKeys || target.find(wanted.id(), target.rows()) == row;
        if (hasKey && finder.find(wanted)) {
          adoption.add(sources.get(finder.source).segment(), finder.row, row);
        }
      }
    }
    return adoption;
  }

  private void add(Segment source, int sourceRow, int targetRow) {
    List<Run> ofSource = runs.computeIfAbsent(source, any -> new ArrayList<>());
    if (ofSource.isEmpty() || sourceRow <= ofSource.get(ofSource.size() - 1).sourceRows.last()) {
      ofSource.add(new Run(new RoaringBitmap(), new RoaringBitmap()));
    }
    Run run = ofSource.get(ofSource.size() - 1);
    run.sourceRows.add(sourceRow);
    run.targetRows.add(targetRow);
  }

  /** Whether no row has a twin. */
  boolean isEmpty() {
    return runs.isEmpty();
  }

  /**
   * The segments with the target, and without the rows that it replaces. A row that was deleted,
   * filled by a backfill or moved since it was compared keeps its place, and its twin is deleted.
   */
  List<SegmentView> applyTo(List<SegmentView> segments) {
    RoaringBitmap live = new RoaringBitmap();
    List<SegmentView> after = new ArrayList<>();
    for (SegmentView segment : segments) {
      List<Run> ofSource = runs.get(segment.segment());
      if (ofSource == null) {
        after.add(segment);
        continue;
      }
      RoaringBitmap unchanged = RoaringBitmap.andNot(segment.live(), segment.filled());
      RoaringBitmap deleted = segment.deleted().clone();
      for (Run run : ofSource) {
        live.or(run.twinsOf(unchanged));
        deleted.or(RoaringBitmap.and(run.sourceRows, unchanged));
      }
      if (deleted.getCardinality() < segment.rows().count()) {
        after.add(segment.withDeleted(deleted));
      }
    }
    RoaringBitmap dead = RoaringBitmap.flip(live, 0L, target.rows().count());
    after.add(0, new SegmentView(target, target.rows(), dead));
    return after;
  }

  /** Whether two rows of one schema have the same id, sequence number and values. */
  static boolean areTwins(StoredRow one, StoredRow other) {
    return sequenceNumber(one) == sequenceNumber(other) && one.isSameRecord(other);
  }

  private static long sequenceNumber(StoredRow stored) {
    return SegmentSchema.sequenceNumbers(stored.columns()).get(stored.row());
  }

  /** Finds the live row that equals another. Most twins follow the twin of the row before. */
  private static final class TwinFinder {
    private final List<SegmentView> sources;
    private final ComparedRows rows;

    /** The place of the last twin. */
    private int source;

    private int row = -1;

    TwinFinder(List<SegmentView> sources, ComparedRows rows) {
      this.sources = sources;
      this.rows = rows;
    }

    boolean find(StoredRow wanted) {
      if (sources.isEmpty()) {
        return false;
      }
      if (takes(source, row + 1, wanted)) {
        return true;
      }
      RecordId id = wanted.id();
      for (int i = 0; i < sources.size(); i++) {
        int next = (source + i) % sources.size();
        SegmentView view = sources.get(next);
        if (takes(next, view.segment().find(id, view.rows()), wanted)) {
          return true;
        }
      }
      return false;
    }

    private boolean takes(int otherSource, int otherRow, StoredRow wanted) {
      SegmentView view = sources.get(otherSource);
      if (otherRow < 0 || otherRow >= view.rows().count() || !view.isLive(otherRow)) {
        return false;
      }
      if (!areTwins(rows.read(view.rows(), otherRow), wanted)) {
        return false;
      }
      source = otherSource;
      row = otherRow;
      return true;
    }
  }
}
