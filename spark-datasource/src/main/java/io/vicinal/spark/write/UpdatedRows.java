package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.internal.model.StaleVectors.Verdict;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.SourceColumns;
import io.vicinal.spark.write.row.RowCheck;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stale vectors in the rows of an UPDATE or a MERGE. Spark writes whole rows, so a row
 * with a new text still has its former vector, which a lenient source would store. Each row is
 * compared with what the statement has read, so other writers cannot affect the outcome.
 */
final class UpdatedRows {
  private final CollectionSchema schema;
  private final StructType columns;
  private final List<String> scanned;

  /** Null if no source is compared, as in a DELETE, whose rows have no columns. */
  private final @Nullable RowCheck check;

  /** For each source, the positions of the buffered rows with a stale vector. */
  private final Map<EmbeddingSource, BitSet> stale = new HashMap<>();

  /** The positions of the buffered rows that are updates. A MERGE can also insert rows. */
  private final BitSet updated = new BitSet();

  /** See {@link SourceVectors#scanned}. */
  UpdatedRows(CollectionSchema schema, StructType columns, List<String> scanned) {
    this.schema = schema;
    this.columns = columns;
    this.scanned = scanned;
    SourceProperties.lenient(schema).stream()
        .filter(source -> scanned.contains(source.column()) && scanned.contains(source.field()))
        .forEach(source -> stale.put(source, new BitSet()));
    this.check = stale.isEmpty() ? null : new RowCheck(schema, columns);
  }

  /** Examines the updated row at a position of the buffer. */
  void add(int position, InternalRow metadata, InternalRow row) {
    updated.set(position);
    stale.forEach((source, rows) -> rows.set(position, isStale(source, metadata, row)));
  }

  private boolean isStale(EmbeddingSource source, InternalRow metadata, InternalRow row) {
    int vector = scanned.indexOf(source.field());
    UTF8String formerText = text(metadata, scanned.indexOf(source.column()));
    return !metadata.isNullAt(vector)
        && !formerText.equals(text(row, columns.fieldIndex(source.column())))
        && Objects.requireNonNull(check)
            .hasVector(
                row, schema.vectorField(source.field()), metadata.getArray(vector).toFloatArray());
  }

  private static UTF8String text(InternalRow row, int ordinal) {
    return row.isNullAt(ordinal) ? UTF8String.EMPTY_UTF8 : row.getUTF8String(ordinal);
  }

  /** Fills all batches of the buffer, replaces their stale vectors, and forgets their rows. */
  void embed(List<VectorSchemaRoot> batches, TaskEmbedding embedding) {
    int first = 0;
    for (VectorSchemaRoot batch : batches) {
      int end = first + batch.getRowCount();
      embedding.fill(batch, updated.get(first, end));
      for (Map.Entry<EmbeddingSource, BitSet> each : stale.entrySet()) {
        Map<Integer, Verdict> verdicts = new HashMap<>();
        each.getValue().get(first, end).stream().forEach(row -> verdicts.put(row, Verdict.STALE));
        embedding.replace(new SourceColumns(batch, each.getKey()), verdicts);
      }
      first = end;
    }
    updated.clear();
    stale.values().forEach(BitSet::clear);
  }
}
