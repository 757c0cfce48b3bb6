package io.vicinal.spark.neighbors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.jspecify.annotations.Nullable;

/** Merges sorted {@link PartialRows} into the k nearest of each query. */
final class MergeCursor implements NeighborCursor {
  private static final Comparator<InternalRow> NEAREST_FIRST =
      Comparator.comparingDouble(neighbor -> neighbor.getFloat(0));

  private final Iterator<InternalRow> sorted;
  private final IntPredicate wanted;
  private final int k;
  private final int neighborColumns;
  private final UnsafeRow query;
  private final List<InternalRow> nearest = new ArrayList<>();
  private @Nullable InternalRow ahead;

  /** How many queries that equal the present one are still to come. */
  private int copies;

  private int position;

  /** A cursor over the queries whose number of neighbours is wanted. */
  MergeCursor(
      Iterator<InternalRow> sorted, JoinParts parts, int queryColumns, IntPredicate wanted) {
    this.wanted = wanted;
    this.sorted = sorted;
    this.k = parts.spec().k();
    this.neighborColumns = parts.neighbor().size();
    this.query = new UnsafeRow(queryColumns);
    this.ahead = read();
  }

  @Override
  public @Nullable InternalRow nextQuery() {
    while (copies == 0) {
      if (ahead == null) {
        return null;
      }
      mergeRun(ahead);
      if (!wanted.test(nearest.size())) {
        copies = 0;
      }
    }
    copies--;
    position = 0;
    return query;
  }

  @Override
  public @Nullable InternalRow nextNeighbor() {
    return position < nearest.size() ? nearest.get(position++) : null;
  }

  /** Takes the rows of one query. Each part has one for each copy of it, all with the same. */
  private void mergeRun(InternalRow first) {
    byte[] content = first.getBinary(PartialRows.QUERY);
    long firstPart = first.getLong(PartialRows.PART);
    query.pointTo(content, content.length);
    nearest.clear();
    long mergedPart = -1;
    while (ahead != null && Arrays.equals(ahead.getBinary(PartialRows.QUERY), content)) {
      long part = ahead.getLong(PartialRows.PART);
      if (part == firstPart && !PartialRows.isMirrored(part)) {
        copies++;
      }
      if (part != mergedPart) {
        merge(ahead.getArray(PartialRows.NEIGHBORS));
        mergedPart = part;
      }
      ahead = read();
    }
  }

  private void merge(ArrayData neighbors) {
    for (int i = 0; i < neighbors.numElements(); i++) {
      nearest.add(neighbors.getStruct(i, neighborColumns).copy());
    }
    nearest.sort(NEAREST_FIRST);
    nearest.subList(Math.min(k, nearest.size()), nearest.size()).clear();
  }

  private @Nullable InternalRow read() {
    return sorted.hasNext() ? sorted.next() : null;
  }
}
