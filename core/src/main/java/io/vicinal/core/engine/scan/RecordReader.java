package io.vicinal.core.engine.scan;

import io.vicinal.api.Attribute;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.CachedRecords;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.vector.types.pojo.Field;

/** Makes records of rows, with the fields of a projection. */
public record RecordReader(RecordBatches batches) {
  /** Reads the hit of a search, and verifies it unless only its mapped id is wanted. */
  public VectorRecord read(Rows rows, int row) {
    int index = rows.rowGroupOf(row);
    int inGroup = row - rows.start(index);
    RowGroup stored = rows.rowGroups().get(index);
    Optional<CachedRecords> cached = cached(stored);
    if (cached.isPresent()) {
      return RecordBatches.charged(cached.get().read(inGroup));
    }
    try (RowGroup rowGroup = stored.openForRow()) {
      if (columns().size() > 1 || rowGroup.isPositional() || !rowGroup.equals(stored)) {
        RowVerifier.verifyHit(rowGroup, columns(), inGroup);
      }
      return read(rowGroup, inGroup);
    }
  }

  /**
   * Takes one {@linkplain RowGroup#prefetch step} towards reading a hit. The caller keeps the
   * result, as that of {@link CachedRecords#touch}.
   */
  public int prefetch(Rows rows, int row, int step) {
    int index = rows.rowGroupOf(row);
    int inGroup = row - rows.start(index);
    RowGroup stored = rows.rowGroups().get(index);
    if (rows.isRemote()) {
      stored.prefetchRow(columns(), inGroup, step);
      return 0;
    }
    Optional<CachedRecords> cached = cached(stored);
    return cached.isPresent() ? cached.get().touch(inGroup, step) : 0;
  }

  private Optional<CachedRecords> cached(RowGroup rowGroup) {
    List<Attribute> attributes = batches.attributes();
    boolean wantsOnlyAttributes =
        !attributes.isEmpty() && columns().size() == 1 + attributes.size();
    return wantsOnlyAttributes ? rowGroup.cachedRecords(attributes) : Optional.empty();
  }

  /** The columns that it reads. */
  List<Field> columns() {
    return batches.schema().getFields();
  }

  public VectorRecord read(StoredRow row, RowVerifier verifier) {
    return batches.read(row.verified(verifier, columns()).columns(), row.row());
  }

  VectorRecord read(RowGroup rowGroup, int row) {
    return batches.read(rowGroup.columns(), row, Keys.id(rowGroup.ids(), row));
  }
}
