package io.vicinal.spark.directory;

import io.vicinal.core.directory.ShippedSegment;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import org.roaringbitmap.RoaringBitmap;

/**
 * Relates a segment that a compaction has built to those whose live rows it has, in their order.
 *
 * @param dropped the rows that were left out, counted across the inputs
 */
record Rewrite(List<ShippedSegment> inputs, RoaringBitmap dropped, ShippedSegment output)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /**
   * The rows of the output that other jobs have deleted from the inputs since. An input is gone
   * once it has no live row, or another compaction has these. Either way its rows must not come
   * back.
   *
   * @param present the segments of the latest version, by folder
   */
  RoaringBitmap deletedSince(Map<String, ShippedSegment> present, SegmentSource source) {
    RoaringBitmap since = new RoaringBitmap();
    long start = 0;
    for (ShippedSegment input : inputs) {
      ShippedSegment now = present.get(input.folder());
      if (now == null) {
        since.add(start, start + input.rows());
      } else if (!now.equals(input)) {
        since.or(RoaringBitmap.addOffset(source.deleted(now), start));
      }
      start += input.rows();
    }
    since.andNot(dropped);
    RoaringBitmap deleted = new RoaringBitmap();
    since.forEach((int row) -> deleted.add(row - dropped.rank(row)));
    return deleted;
  }
}
