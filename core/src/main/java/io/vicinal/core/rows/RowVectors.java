package io.vicinal.core.rows;

import io.vicinal.api.VectorField;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.vector.VectorSource;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntUnaryOperator;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/**
 * Reads the vectors of a field from the rows of a segment, by {@linkplain VectorOrdinals ordinal}.
 * The blocks of a vector are verified before its first use. Thread safe.
 */
public final class RowVectors implements VectorSource {
  private final VectorField field;
  private final Rows rows;
  private final VectorOrdinals ordinals;
  private final Optional<IntToDoubleFunction> factors;

  /** Filled at first use, without a lock: threads that race make equal, immutable columns. */
  private final @Nullable VectorSource[] columns;

  /** Likewise. */
  private final @Nullable CachedColumn[] located;

  /** The vectors of rows that stay alive while they are read. */
  public RowVectors(Rows rows, VectorField field) {
    this(rows, field, Optional.empty());
  }

  /** The vectors of rows, with the stored factors that scale them to length 1 if there are any. */
  public RowVectors(Rows rows, VectorField field, Optional<IntToDoubleFunction> factors) {
    this.field = field;
    this.rows = rows;
    this.factors = factors;
    this.columns = new VectorSource[rows.rowGroups().size()];
    this.located = new CachedColumn[columns.length];
    this.ordinals =
        field.nullable() ? readOrdinals(rows, field) : VectorOrdinals.complete(rows.count());
  }

  private static VectorOrdinals readOrdinals(Rows rows, VectorField field) {
    List<Field> column = List.of(Field.nullable(field.name(), ArrowType.List.INSTANCE));
    rows.rowGroups().forEach(rowGroup -> rowGroup.prefetch(column, 0, rowGroup.rowCount(), 0));
    try (OpenRowGroups rowGroups = new OpenRowGroups()) {
      return VectorOrdinals.EMPTY.append(
          rows.rowGroups().stream()
              .map(rowGroup -> rowGroups.open(rowGroup).withVerifiedLayout(field.name()))
              .toList());
    }
  }

  /** The number of vectors. */
  public int size() {
    return ordinals.size();
  }

  /** These as an index reads them. */
  public DenseColumn column() {
    return new DenseColumn(field, size(), this);
  }

  /** The rows that they are in. */
  public VectorOrdinals ordinals() {
    return ordinals;
  }

  @Override
  public Optional<IntToDoubleFunction> factors() {
    return factors;
  }

  /** Copies a vector to {@code into}, from {@code offset} on; for users of the rows. */
  @Override
  public void read(int ordinal, float[] into, int offset) {
    // What nobody uses is unmapped, and reading it would end the process: a test shall fail before.
    assert rows.isInUse() : "rows are read that nobody uses";
    int row = ordinals.row(ordinal);
    int rowGroup = rows.rowGroupOf(row);
    VectorSource column = columns[rowGroup];
    if (column == null) {
      column = open(rows.rowGroups().get(rowGroup));
      columns[rowGroup] = column;
    }
    column.read(row - rows.start(rowGroup), into, offset);
  }

  @Override
  public void readLone(int ordinal, float[] into) {
    assert rows.isInUse() : "rows are read that nobody uses";
    int row = ordinals.row(ordinal);
    int rowGroup = rows.rowGroupOf(row);
    located(rowGroup).readLoneVector(row - rows.start(rowGroup), field.dimension(), into);
  }

  @Override
  public void prefetch(int count, IntUnaryOperator wanted) {
    for (int step = 0; rows.isRemote() && step < RowGroup.PREFETCH_STEPS; step++) {
      for (int i = 0; i < count; i++) {
        int row = ordinals.row(wanted.applyAsInt(i));
        int rowGroup = rows.rowGroupOf(row);
        located(rowGroup).prefetchVector(row - rows.start(rowGroup), field.dimension(), step);
      }
    }
  }

  private CachedColumn located(int rowGroup) {
    CachedColumn column = located[rowGroup];
    if (column == null) {
      column = rows.rowGroups().get(rowGroup).locate(field.name());
      located[rowGroup] = column;
    }
    return column;
  }

  /** The vectors of a row group, by their rows in it. */
  private VectorSource open(RowGroup rowGroup) {
    int dimension = field.dimension();
    Optional<FieldVector> overlaid = rowGroup.overlaid(field.name());
    if (overlaid.isPresent()) {
      return VectorColumn.of(overlaid.get(), field)::read;
    }
    if (!rowGroup.isInMemory()) {
      return rowGroup.locate(field.name()).vectors(dimension);
    }
    FieldVector lists = rowGroup.withVerifiedLayout(field.name());
    VectorColumn vectors = VectorColumn.of(lists, field);
    StoredBatch batch = rowGroup.mapped();
    if (batch == null || !batch.isVerifiedOnUse()) {
      return vectors::read;
    }
    ArrowBuf components = VectorColumn.components(lists).getDataBuffer();
    long width = VectorColumn.width(lists);
    return (row, into, offset) -> {
      long start = vectors.start(row) * width;
      batch.verifyOnce(components, start, start + dimension * width);
      vectors.read(row, into, offset);
    };
  }
}
