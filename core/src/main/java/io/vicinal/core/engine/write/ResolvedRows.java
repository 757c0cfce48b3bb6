package io.vicinal.core.engine.write;

import io.vicinal.api.EmbeddingSource;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** Collects the plain upserts and deletes that one batch comes to. For one thread. */
final class ResolvedRows implements AutoCloseable {
  private final RowGroupBuilder rows;
  private final NullRow nulls;
  private final List<EmbeddingSource> sources;

  /**
   * Rows in the columns of plain writes, with room for those of a batch.
   *
   * @param sources those of the collection, which the writer of the batch may not know
   */
  ResolvedRows(
      VectorSchemaRoot batch,
      Schema columns,
      List<EmbeddingSource> sources,
      BufferAllocator allocator) {
    this.sources = sources;
    this.nulls = new NullRow(columns, allocator);
    this.rows = RowGroupBuilder.forRowsOf(batch, columns, batch.getRowCount(), allocator);
  }

  /** A row whose columns are all null. */
  StoredRow nulls() {
    return nulls.get();
  }

  /** Appends a row of the batch as it is, and returns the copy. */
  StoredRow append(StoredRow change) {
    rows.append(change.columns(), change.row(), 1);
    return last();
  }

  /**
   * Appends a row of the batch that has some columns of another row, and returns the copy. The copy
   * loses the vector of a text that changes.
   */
  StoredRow append(StoredRow change, StoredRow other, Predicate<String> isOfOther) {
    Set<String> stale = staleVectors(change, other, isOfOther);
    rows.appendRow(column -> {
      StoredRow given = isOfOther.test(column) ? other : change;
      StoredRow source = stale.contains(column) ? nulls() : given;
      return new RowGroupBuilder.Cell(source.columns(), source.row());
    });
    return last();
  }

  private Set<String> staleVectors(StoredRow change, StoredRow other, Predicate<String> isOfOther) {
    if (sources.isEmpty()) {
      return Set.of();
    }
    return sources.stream()
        .filter(source -> isOfOther.test(source.field()) && !isOfOther.test(source.column()))
        .filter(source -> !haveSameText(change, other, source.column()))
        .map(EmbeddingSource::field)
        .collect(Collectors.toSet());
  }

  static boolean haveSameText(StoredRow one, StoredRow other, String column) {
    return Objects.equals(text(one, column), text(other, column));
  }

  private static @Nullable Object text(StoredRow row, String column) {
    return row.columns().getVector(column).getObject(row.row());
  }

  private StoredRow last() {
    return new StoredRow(rows.columns(), rows.rows() - 1);
  }

  RowGroup finish() {
    return rows.finish();
  }

  @Override
  public void close() {
    try (nulls) {
      rows.close();
    }
  }
}
