package io.vicinal.spark.directory;

import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.core.directory.DeletionVector;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.KeyIndex;
import io.vicinal.spark.write.job.IdList;
import io.vicinal.spark.write.job.SegmentJob;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.spark.broadcast.Broadcast;
import org.roaringbitmap.RoaringBitmap;

/**
 * Deletes the rows of a directory whose ids a job brings again or removes. These ids are broadcast,
 * and a task for each old segment looks them up in its index of keys.
 *
 * @param job whose folder takes the deletion vectors
 */
record KeyReplacement(SegmentSource source, UUID job) implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Bounds the memory of the driver and of executors; a larger append takes several rounds. */
  private static final int IDS_PER_ROUND = 1 << 20;

  private static final BufferAllocator MAPPINGS = new RootAllocator();

  /** Some of the ids whose rows go, which a task reads. */
  private record Slice(int size, Reader reader) implements Serializable {
    private static final long serialVersionUID = 1L;

    interface Reader extends Serializable {
      IdList read();
    }
  }

  /**
   * The old segments that still have a live row, and then the new ones. On the driver.
   *
   * @param searched by folder, what the job's earlier attempts have made of segments. This one adds
   *     the others, so a large append does not start over for each small one that overtakes it
   */
  List<ShippedSegment> apply(
      List<ShippedSegment> old,
      SegmentJob.Built<ShippedSegment> built,
      Map<String, ShippedSegment> searched) {
    Map<String, ShippedSegment> left = new LinkedHashMap<>();
    List<ShippedSegment> unseen = new ArrayList<>();
    List<Matched> matched = new ArrayList<>();
    for (ShippedSegment segment : old) {
      left.put(segment.folder(), segment);
      ShippedSegment earlier = searched.get(segment.folder());
      if (earlier == null) {
        unseen.add(segment);
      } else if (hasOwnDeletes(earlier)) {
        matched.add(new Matched(earlier, segment));
      }
    }
    for (ShippedSegment segment : search(unseen, slices(built))) {
      searched.put(segment.folder(), segment);
      left.put(segment.folder(), segment);
    }
    Tasks.spread(matched, this::merged).forEach(segment -> left.put(segment.folder(), segment));
    return Stream.concat(left.values().stream(), built.segments().stream())
        .filter(segment -> segment.liveRows() > 0)
        .toList();
  }

  /** A segment with the deletions of an earlier attempt, and with those of other jobs since. */
  private record Matched(ShippedSegment earlier, ShippedSegment present) implements Serializable {
    private static final long serialVersionUID = 1L;
  }

  private boolean hasOwnDeletes(ShippedSegment segment) {
    DeletionVector deletes = segment.deletes();
    return deletes != null && deletes.file().startsWith(VersionId.folder(job));
  }

  private ShippedSegment merged(Matched segment) {
    RoaringBitmap deleted = source.deleted(segment.earlier());
    deleted.or(source.deleted(segment.present()));
    return segment.present().with(DeletionVector.write(source.files()::write, job, deleted));
  }

  private List<Slice> slices(SegmentJob.Built<ShippedSegment> built) {
    List<Slice> slices = new ArrayList<>();
    built.removed().forEach(ids -> slices.add(new Slice(ids.size(), () -> ids)));
    for (ShippedSegment segment : built.segments()) {
      for (int start = 0; start < segment.rows(); start += IDS_PER_ROUND) {
        int from = start;
        int to = (int) Math.min(segment.rows(), (long) start + IDS_PER_ROUND);
        slices.add(new Slice(to - from, () -> ids(segment, from, to)));
      }
    }
    return slices;
  }

  private List<ShippedSegment> search(List<ShippedSegment> old, List<Slice> slices) {
    List<ShippedSegment> left = old;
    int start = 0;
    long ids = 0;
    for (int i = 0; i < slices.size() && !left.isEmpty(); i++) {
      ids += slices.get(i).size();
      if (ids >= IDS_PER_ROUND || i == slices.size() - 1) {
        left = round(left, List.copyOf(slices.subList(start, i + 1)));
        start = i + 1;
        ids = 0;
      }
    }
    return left;
  }

  private List<ShippedSegment> round(List<ShippedSegment> old, List<Slice> slices) {

    Broadcast<IdList[]> ids =
        Tasks.context()
            .broadcast(
                Tasks.oneEach(slices, slice -> slice.reader().read()).toArray(IdList[]::new));
    try {
      return Tasks.oneEach(old, segment -> without(segment, ids.value()));
    } finally {
      ids.unpersist();
    }
  }

  private IdList ids(ShippedSegment segment, int from, int to) {
    if (!hasTextIds()) {
      return IdList.of(IntStream.range(from, to).mapToLong(keys(segment)::key));
    }
    List<RecordId> ids = new ArrayList<>();
    readIds(segment, RoaringBitmap.bitmapOfRange(from, to), (id, row) -> ids.add(id));
    return IdList.of(ids);
  }

  private ShippedSegment without(ShippedSegment segment, IdList[] gone) {
    KeyIndex index = keys(segment);
    boolean hasTextIds = hasTextIds();
    RoaringBitmap matches = new RoaringBitmap();
    Set<RecordId> texts = new HashSet<>();
    for (IdList ids : gone) {
      for (int i = 0; i < ids.size(); i++) {
        for (int at = index.first(ids.key(i)); at >= 0; at = index.next(at)) {
          matches.add(index.row(at));
          if (hasTextIds) {
            texts.add(ids.id(i));
          }
        }
      }
    }
    RoaringBitmap deleted = source.deleted(segment);
    matches.andNot(deleted);
    if (hasTextIds && !matches.isEmpty()) {
      // The key of a string is only its hash.
      readIds(
          segment,
          matches.clone(),
          (id, row) -> {
            if (!texts.contains(id)) {
              matches.remove(row);
            }
          });
    }
    if (matches.isEmpty()) {
      return segment;
    }
    deleted.or(matches);
    return segment.with(DeletionVector.write(source.files()::write, job, deleted));
  }

  private boolean hasTextIds() {
    return source.spec().read().schema().idType() == IdType.STRING;
  }

  private KeyIndex keys(ShippedSegment segment) {
    return source.fetch(
        segment,
        KeyIndex.FILE::equals,
        copy -> {
          copy.files().verify(KeyIndex.FILE);
          return copy.files().keys();
        });
  }

  /** Hands out the ids of some rows of a segment, each with its row. */
  private void readIds(
      ShippedSegment segment, RoaringBitmap wanted, ObjIntConsumer<RecordId> taker) {
    Rows rows = source.withRows(segment, files -> files.rows(MAPPINGS));
    try {
      for (long row = wanted.nextValue(0); row >= 0; ) {
        int index = rows.rowGroupOf((int) row);
        int start = rows.start(index);
        try (RowGroup rowGroup = rows.rowGroups().get(index).open()) {
          while (row >= 0 && row < start + rowGroup.rowCount()) {
            taker.accept(Keys.id(rowGroup.ids(), (int) row - start), (int) row);
            row = wanted.nextValue((int) row + 1);
          }
        }
      }
    } finally {
      rows.release();
    }
  }
}
