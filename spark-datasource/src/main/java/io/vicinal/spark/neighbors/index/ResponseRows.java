package io.vicinal.spark.neighbors.index;

import io.vicinal.protocol.NearestColumns;
import io.vicinal.spark.columns.ArrowColumns;
import io.vicinal.spark.columns.ScalarColumn;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarBatch;

/** The batch of neighbours that came last, as rows of Spark's, and how far it has been read. */
final class ResponseRows {
  private final VectorSchemaRoot root;
  private final ColumnarBatch batch;
  private final IntVector queries;
  private final Float4Vector distances;
  private final FieldVector ids;
  private int position;

  /** Shows a root that is loaded again and again, with the columns of a join's neighbours. */
  ResponseRows(VectorSchemaRoot root, ArrowColumns brought) {
    this.root = root;
    this.batch =
        new ColumnarBatch(
            Stream.concat(
                    Stream.of(
                        new ScalarColumn(DataTypes.FloatType, NearestColumns.distances(root))),
                    brought.vectors(root).stream())
                .toArray(ColumnVector[]::new));
    this.queries = NearestColumns.queryNumbers(root);
    this.distances = NearestColumns.distances(root);
    this.ids = root.getVector(brought.idColumn());
  }

  @SuppressWarnings("ReferenceEquality") // The columns are those of one object.
  boolean shows(VectorSchemaRoot other) {
    return root == other;
  }

  /** Begins at the first row of what the root holds now. */
  void rewind(int rows) {
    batch.setNumRows(rows);
    position = 0;
  }

  /** The places of the k nearest neighbours of a query, which is after those asked for before. */
  int[] neighborsOf(long query, int k, Set<String> excluded) {
    while (position < batch.numRows() && queries.get(position) < query) {
      position++;
    }
    int first = position;
    while (position < batch.numRows() && queries.get(position) == query) {
      position++;
    }
    return IntStream.range(first, position)
        .filter(place -> excluded.isEmpty() || !excluded.contains(ids.getObject(place).toString()))
        .limit(k)
        .toArray();
  }

  /** The neighbour in a place; the same object each time. */
  InternalRow row(int place) {
    return batch.getRow(place);
  }

  float distance(int place) {
    return distances.get(place);
  }
}
