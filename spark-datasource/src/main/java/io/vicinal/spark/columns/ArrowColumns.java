package io.vicinal.spark.columns;

import io.vicinal.api.CollectionSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.spark.sql.vectorized.ArrowColumnVector;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarBatch;

/** Arrow columns as Spark's, without a copy. */
public final class ArrowColumns {
  private ArrowColumns() {}

  /** The named columns of a root, which may be loaded again and again and stays its owner's. */
  public static ColumnarBatch batch(VectorSchemaRoot root, String[] names) {
    return new ColumnarBatch(
        Arrays.stream(names).map(name -> wrap(root, name)).toArray(ColumnVector[]::new));
  }

  /**
   * The fields that are to be asked for to have some columns; the id and the distance come anyway.
   */
  public static List<String> fields(List<String> columns) {
    Set<String> given = Set.of(CollectionSchema.ID, KeyColumn.NAME, DistanceColumn.NAME);
    return columns.stream().filter(name -> !given.contains(name)).toList();
  }

  private static ColumnVector wrap(VectorSchemaRoot root, String name) {
    FieldVector column = root.getVector(name.equals(KeyColumn.NAME) ? CollectionSchema.ID : name);
    if (column == null) {
      throw new IllegalStateException(
          "a batch without column '" + name + "': its columns are " + root.getSchema());
    }
    return column instanceof FixedSizeListVector lists
        ? new VectorColumn(lists)
        : new ArrowColumnVector(column);
  }
}
