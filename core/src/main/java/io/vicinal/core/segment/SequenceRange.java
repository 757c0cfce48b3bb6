package io.vicinal.core.segment;

import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.SegmentSchema;
import org.apache.arrow.vector.BigIntVector;

/**
 * The sequence numbers of a segment's rows.
 *
 * @param first the smallest
 * @param last the largest
 */
public record SequenceRange(long first, long last) {
  static SequenceRange of(Rows rows) {
    long first = Long.MAX_VALUE;
    long last = 0;
    for (RowGroup rowGroup : rows.rowGroups()) {
      try (RowGroup open = rowGroup.open()) {
        BigIntVector numbers =
            (BigIntVector) open.column(SegmentSchema.sequenceNumbers(open.columns()).getName());
        for (int i = 0; i < rowGroup.rowCount(); i++) {
          first = Math.min(first, numbers.get(i));
          last = Math.max(last, numbers.get(i));
        }
      }
    }
    return new SequenceRange(first, last);
  }
}
