package io.vicinal.core.engine.scan;

import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ChangeType;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Lists the changes between the records of two views. For one thread.
 *
 * <p>Segments never change, so a row that exists in both views is no change unless an overlay has
 * filled it, and bitmaps tell that without a look at it. Each other row is looked up by its id in
 * the other view. Rows that a compaction has moved are among these, and so the two are compared by
 * their values: the outcome depends on the records alone, not on how a replica has merged them. The
 * sequence numbers of rows would not do, since those of segments that were built elsewhere are all
 * 0, and those of a shard begin anew after a split or a restoration.
 */
public final class ViewDifference {
  private final List<SegmentView> before;
  private final List<SegmentView> after;
  private final ChangeSelection selection;
  private final IdPartition part;
  private final RowVerifier verifier = new RowVerifier();
  private final OpenRowGroups rowGroups = new OpenRowGroups();
  private final UnsharedRows arrived;
  private final UnsharedRows left;
  private final Queue<Change> found = new ArrayDeque<>();
  private boolean hasMore = true;
  private long examined;

  /** A row of one of the views, and what it says. */
  record Change(ChangeType type, StoredRow row) {}

  /** Of the segments of two views, which stay retained while it is used. */
  public ViewDifference(
      List<SegmentView> before, List<SegmentView> after, ChangeSelection selection) {
    this.before = before;
    this.after = after;
    this.selection = selection;
    this.part = new IdPartition(selection.part(), selection.parts());
    this.arrived = new UnsharedRows(after, before);
    this.left = new UnsharedRows(before, after);
  }

  /**
   * The next change, which stays the next until it is {@linkplain #take taken}, if one is found
   * before so many rows have been {@linkplain #examined examined} in all.
   */
  Optional<Change> peek(long mostExamined) {
    while (found.isEmpty() && hasMore && examined < mostExamined && !rowGroups.isFull()) {
      hasMore = examineArrived() || examineLeft();
      examined++;
    }
    return Optional.ofNullable(found.peek());
  }

  /** Says that the rows of the changes taken so far are not needed any more. */
  void forgetTaken() {
    if (found.isEmpty()) {
      rowGroups.trim();
    }
  }

  void close() {
    rowGroups.close();
  }

  /** How many rows have been looked at so far, changed or not. */
  long examined() {
    return examined;
  }

  /** Whether the last change has been taken, and no row is left to look at. */
  boolean isExhausted() {
    return found.isEmpty() && !hasMore;
  }

  /** Takes the change that {@link #peek} has shown. */
  Change take() {
    return found.remove();
  }

  /** Looks for an insert or an update in one more row; says whether there was such a row. */
  private boolean examineArrived() {
    StoredRow row = arrived.next(rowGroups);
    if (row != null && isInPart(row)) {
      Optional<StoredRow> former =
          StoredRow.find(before, row.verified(verifier).id(), rowGroups)
              .map(old -> old.verified(verifier));
      if (former.isEmpty()) {
        add(ChangeType.INSERT, row);
      } else if (!former.get().isSameRecord(row)) {
        add(ChangeType.UPDATE_PREIMAGE, former.get());
        add(ChangeType.UPDATE_POSTIMAGE, row);
      }
    }
    return row != null;
  }

  /** As {@link #examineArrived}, for a delete. */
  private boolean examineLeft() {
    StoredRow row = left.next(rowGroups);
    if (row != null && isInPart(row) && !StoredRow.exists(after, row.id())) {
      add(ChangeType.DELETE, row.verified(verifier));
    }
    return row != null;
  }

  private boolean isInPart(StoredRow row) {
    row.verified(verifier, List.of());
    return part.contains(WriteBatches.ids(row.columns()), row.row());
  }

  private void add(ChangeType type, StoredRow row) {
    if (selection.types().contains(type)) {
      found.add(new Change(type, row));
    }
  }

  /** The rows that exist in some segments, and not at the same place in others. */
  private static final class UnsharedRows {
    private final Iterator<SegmentView> segments;
    private final List<SegmentView> others;
    private @Nullable SegmentView segment;
    private IntIterator rows = new RoaringBitmap().getIntIterator();

    UnsharedRows(List<SegmentView> segments, List<SegmentView> others) {
      this.segments = segments.iterator();
      this.others = others;
    }

    /** The next one; null after the last. */
    @Nullable StoredRow next(OpenRowGroups rowGroups) {
      while (!rows.hasNext() && segments.hasNext()) {
        segment = segments.next();
        rows = unshared(segment).getIntIterator();
      }
      return segment != null && rows.hasNext()
          ? StoredRow.of(segment.rows(), rows.next(), rowGroups)
          : null;
    }

    private RoaringBitmap unshared(SegmentView own) {
      RoaringBitmap unshared = own.live();
      others.stream()
          .filter(other -> isSame(own.segment(), other.segment()))
          .forEach(other -> unshared.andNot(RoaringBitmap.andNot(other.live(), other.filled())));
      unshared.or(own.filled());
      return unshared;
    }

    /** Two snapshots may have opened the same files each for itself. */
    private static boolean isSame(Segment one, Segment other) {
      return one.stored() instanceof SealedSegment first
          && other.stored() instanceof SealedSegment second
          && first.descriptor().uuid().equals(second.descriptor().uuid())
          && first.descriptorChecksum().equals(second.descriptorChecksum());
    }
  }
}
