package io.vicinal.core.engine.admission;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowVerifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Refuses patches and merges that grow a record until it cannot be written whole, and so not be
 * imported after an export. It adds up sizes and copies no value; conditions and versions are taken
 * to be met. For one thread, for one batch.
 */
final class PatchLimit implements AutoCloseable {

  /** Leaves room for Arrow's metadata in a message of 64 MiB. */
  private static final long MAX_RECORD_BYTES = 63L << 20;

  private final List<String> columns;
  private final List<SegmentView> segments;
  private final RowVerifier verifier = new RowVerifier();
  private final OpenRowGroups rowGroups = new OpenRowGroups();

  /** The bytes in each column after earlier rows of the batch; empty after a delete. */
  private final Map<RecordId, Optional<long[]>> changed = new HashMap<>();

  /** Against the records of some segments, which stay the caller's. */
  PatchLimit(List<String> columns, List<SegmentView> segments) {
    this.columns = columns;
    this.segments = segments;
  }

  /**
   * Throws {@link ErrorCode#TOO_LARGE}, naming the first record that would grow beyond the limit.
   */
  void check(VectorSchemaRoot batch) {
    ChangeColumn changes = ChangeColumn.of(batch);
    for (int row = 0; row < batch.getRowCount(); row++) {
      StoredRow change = new StoredRow(batch, row);
      RecordId id = change.id();
      if (changes.isMerge(row)) {
        long[] before = present(id).orElseGet(() -> new long[columns.size()]);
        changed.put(id, Optional.of(patched(before, change)));
      } else if (changes.isPartial(row)) {
        changed.put(id, present(id).map(before -> patched(before, change)));
      } else {
        changed.put(id, changes.isDelete(row) ? Optional.empty() : Optional.of(sizes(change)));
      }
    }
  }

  private Optional<long[]> present(RecordId id) {
    rowGroups.trim();
    return changed.computeIfAbsent(
        id,
        each ->
            StoredRow.find(segments, each, rowGroups).map(row -> sizes(row.verified(verifier))));
  }

  private long[] patched(long[] before, StoredRow patch) {
    Set<String> fields = WriteBatches.fields(patch.columns(), patch.row());
    long[] after = new long[before.length];
    Arrays.setAll(
        after, i -> fields.contains(columns.get(i)) ? size(patch, columns.get(i)) : before[i]);
    long bytes = Arrays.stream(after).sum();
    // A record that is too large already can still be changed, and made smaller.
    if (bytes > MAX_RECORD_BYTES && bytes > Arrays.stream(before).sum()) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "a patch would grow record "
              + patch.id()
              + " to "
              + bytes
              + " bytes; expected at most "
              + MAX_RECORD_BYTES);
    }
    return after;
  }

  private long[] sizes(StoredRow row) {
    return columns.stream().mapToLong(column -> size(row, column)).toArray();
  }

  private static long size(StoredRow row, String column) {
    return RowGroupLimits.bytes(row.columns().getVector(column), row.row(), row.row() + 1);
  }

  @Override
  public void close() {
    rowGroups.close();
  }
}
