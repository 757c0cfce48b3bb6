package io.vicinal.spark.columns;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.VicinalException;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarBatch;

/**
 * The columns that a query reads: what the store is asked for, and how its batches are shown to
 * Spark without a copy.
 *
 * @param columns of {@link SparkTypes#table}, and {@link SystemColumns}
 * @param stored what each of them is called in a batch
 * @param fields those that a projection has to name
 * @param idColumn the column of a batch with the ids
 */
public record ArrowColumns(
    StructType columns, List<String> stored, List<String> fields, String idColumn)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Some columns of a collection, in the order in which they are read. */
  public static ArrowColumns of(CollectionSchema schema, StructType columns) {
    List<String> stored =
        Arrays.stream(columns.fieldNames())
            .map(name -> SystemColumns.stored(schema, name))
            .toList();
    List<String> fields =
        stored.stream()
            .filter(name -> !name.equals(schema.idColumn()) && schema.fieldNames().contains(name))
            .distinct()
            .toList();
    return new ArrowColumns(columns, stored, fields, schema.idColumn());
  }

  /** What is to be asked for; the id and the other system columns come anyway. */
  public Projection projection() {
    return Projection.of(fields.toArray(String[]::new));
  }

  /** These columns of a root, which may be loaded again and again and stays its owner's. */
  public ColumnarBatch batch(VectorSchemaRoot root) {
    return new ColumnarBatch(vectors(root).toArray(ColumnVector[]::new));
  }

  /** As {@link #batch}, one by one. */
  public List<ColumnVector> vectors(VectorSchemaRoot root) {
    return IntStream.range(0, stored.size()).mapToObj(i -> vector(root, i)).toList();
  }

  private ColumnVector vector(VectorSchemaRoot root, int ordinal) {
    FieldVector column = root.getVector(stored.get(ordinal));
    if (column == null) {
      throw new IllegalStateException(
          "a batch without column '%s': its columns are %s"
              .formatted(stored.get(ordinal), root.getSchema()));
    }
    StructField planned = columns.fields()[ordinal];
    if (!BatchTypes.match(planned.dataType(), column)) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          ("Cannot read column '%s': it had the type %s when the query was planned, and has been"
                  + " retyped since. Make the DataFrame or the view again, or restart the stream")
              .formatted(
                  Printable.of(planned.name()), Printable.of(planned.dataType().catalogString())));
    }
    return ColumnVectors.of(planned.dataType(), column);
  }
}
