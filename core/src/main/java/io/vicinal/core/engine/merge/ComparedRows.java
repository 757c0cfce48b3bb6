package io.vicinal.core.engine.merge;

import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Reads whole rows of sealed segments, mostly one after the other. Evicted rows, and encrypted rows
 * that are not in memory, are copied in runs. For one thread.
 */
final class ComparedRows implements AutoCloseable {
  private static final int RUN_ROWS = 512;

  /** The copy of a row group takes up to 64 MiB. */
  private static final int MOST_COPIES = 3;

  private final OpenRowGroups open = new OpenRowGroups();
  private final RowVerifier verifier = new RowVerifier();

  /** The runs that each copy has. */
  private final Map<RowGroup, BitSet> copied = new HashMap<>();

  /** A row with all its values, which can be read until the next call. */
  StoredRow read(Rows rows, int row) {
    if (copied.size() > MOST_COPIES) {
      close();
    }
    RowGroup stored = rows.rowGroups().get(rows.rowGroupOf(row));
    boolean isCopied = copied.containsKey(stored) || !stored.isInMemory();
    StoredRow found = StoredRow.of(rows, row, open);
    if (isCopied) {
      copyRun(found, copied.computeIfAbsent(stored, any -> new BitSet()));
    }
    return found;
  }

  private void copyRun(StoredRow row, BitSet runs) {
    int run = row.row() / RUN_ROWS;
    if (!runs.get(run)) {
      RowGroup copy = Objects.requireNonNull(row.rowGroup());
      BitSet wanted = new BitSet();
      wanted.set(run * RUN_ROWS, Math.min(copy.rowCount(), (run + 1) * RUN_ROWS));
      verifier.verify(copy, row.columns().getSchema().getFields(), wanted);
      runs.set(run);
    }
  }

  @Override
  public void close() {
    open.close();
    copied.clear();
  }
}
