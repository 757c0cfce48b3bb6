package io.vicinal.core.rows;

import io.vicinal.api.VectorField;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ColumnMapping;
import io.vicinal.arrow.NullColumns;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.ipc.message.ArrowFieldNode;
import org.apache.arrow.vector.types.pojo.Field;

/**
 * Replaces the column of a vector field in one stored row group by a copy that has more vectors.
 *
 * <p>The copy has a slot for each row. A {@linkplain #successor successor} shares the slots and has
 * its own validity bits. Only slots that are null in every predecessor are written, so no reader
 * sees a change. One thread fills a column before it publishes it; any thread reads it afterwards.
 */
public final class OverlayColumn {
  private final FieldVector vectors;
  private final long bytes;
  private final ReferenceCount users = new ReferenceCount(this::free);
  private final Map<String, FieldVector> byName = new HashMap<>();
  private final Map<RowGroup, RowGroup> rowGroups = new HashMap<>();

  private OverlayColumn(FieldVector vectors) {
    this.vectors = vectors;
    this.bytes = RowGroup.memoryBytes(vectors);
    byName.put(vectors.getName(), vectors);
  }

  /** Verifies and copies the column of a field. The caller is the first user of the copy. */
  public static OverlayColumn copyOf(
      RowGroup stored, VectorField field, BufferAllocator allocator) {
    Field layout = ArrowSchemas.storedVector(field);
    FieldVector copy = NullColumns.of(layout, stored.rowCount(), allocator);
    try (RowGroup open = stored.open()) {
      new RowVerifier().verify(open, List.of(layout), 0, open.rowCount());
      ColumnCopy.append(open.unverified(field.name()), 0, open.rowCount(), copy, 0);
      return new OverlayColumn(copy);
    } catch (RuntimeException | Error e) {
      copy.close();
      throw e;
    }
  }

  /** A column with the same vectors, to be filled further. The caller is its first user. */
  public OverlayColumn successor() {
    int rows = vectors.getValueCount();
    int length = (rows + Byte.SIZE - 1) / Byte.SIZE;
    try (ArrowBuf validity = vectors.getAllocator().buffer(length)) {
      validity.setBytes(0, vectors.getValidityBuffer(), 0, length);
      FieldVector next = sharedAs(vectors.getField());
      next.loadFieldBuffers(new ArrowFieldNode(rows, 0), List.of(validity));
      return new OverlayColumn(next);
    }
  }

  private FieldVector sharedAs(Field layout) {
    return ColumnMapping.renamed(vectors.getName(), layout)
        .apply(vectors, vectors.getValueCount(), vectors.getAllocator());
  }

  /** Gives a row without a vector the one that a column of a write batch has in some row. */
  public void fill(int row, FieldVector source, int sourceRow) {
    if (!vectors.isNull(row)) {
      throw new IllegalStateException("row " + row + " has a vector in " + vectors.getName());
    }
    ColumnCopy.append(source, sourceRow, 1, vectors, row);
  }

  /**
   * The row group with this column, for a user of both.
   *
   * @param field as the schema of the row group names it
   */
  public synchronized RowGroup on(RowGroup stored, VectorField field) {
    FieldVector named =
        byName.computeIfAbsent(field.name(), name -> sharedAs(ArrowSchemas.storedVector(field)));
    return rowGroups.computeIfAbsent(stored, each -> each.with(named));
  }

  /** The memory of all slots. */
  public long bytes() {
    return bytes;
  }

  /** Adds a user. */
  public void retain() {
    users.retain();
  }

  /** Removes a user. */
  public void release() {
    users.release();
  }

  private synchronized void free() {
    byName.values().forEach(FieldVector::close);
  }
}
