package io.vicinal.spark.columns;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.arrow.ChangeColumns;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.spark.sql.vectorized.ArrowColumnVector;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarBatch;

/** Arrow columns as Spark's, without a copy. */
public final class ArrowColumns {
  /** What the changelogs of Spark call the sequence number of a change. */
  public static final String COMMIT_VERSION = "_commit_version";

  private static final Map<String, String> SENT_AS =
      Map.of(KeyColumn.NAME, CollectionSchema.ID, COMMIT_VERSION, ChangeColumns.SEQUENCE_NUMBER);

  private ArrowColumns() {}

  /** The named columns of a root, which may be loaded again and again and stays its owner's. */
  public static ColumnarBatch batch(VectorSchemaRoot root, String[] names) {
    return new ColumnarBatch(
        Arrays.stream(names).map(name -> wrap(root, name)).toArray(ColumnVector[]::new));
  }

  /**
   * The fields that are to be asked for to have some columns; the id comes anyway, and so does what
   * begins with '_', as no field does.
   */
  public static Projection projection(List<String> columns) {
    return Projection.of(
        columns.stream()
            .filter(name -> !name.equals(CollectionSchema.ID) && !name.startsWith("_"))
            .toArray(String[]::new));
  }

  private static ColumnVector wrap(VectorSchemaRoot root, String name) {
    FieldVector column = root.getVector(SENT_AS.getOrDefault(name, name));
    if (column == null) {
      throw new IllegalStateException(
          "a batch without column '" + name + "': its columns are " + root.getSchema());
    }
    return column instanceof FixedSizeListVector lists
        ? new VectorColumn(lists)
        : new ArrowColumnVector(column);
  }
}
