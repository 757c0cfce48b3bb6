package io.vicinal.spark.neighbors;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.functions.Components;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/** Evaluates the vectors of the rows of one side of a join. For one thread. */
final class RowVectors {
  /** In place of a dimension, while none is known. */
  static final int ANY_DIMENSION = -1;

  private final UnsafeProjection projection;
  private final Metric metric;
  private final String owner;

  /** The owner names the vectors in messages. */
  RowVectors(Expression vector, Seq<Attribute> columns, Metric metric, String owner) {
    this.projection = Projections.of(List.of(vector), columns);
    this.metric = metric;
    this.owner = owner;
  }

  /**
   * The components, or null where Spark's own functions return null: for a vector that is null or
   * empty, one with a null component and, under cosine, the zero vector.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR} if it has another dimension, or
   *     components that are not finite
   */
  float @Nullable [] of(InternalRow row, int dimension) {
    UnsafeRow projected = projection.apply(row);
    if (projected.isNullAt(0) || projected.getArray(0).numElements() == 0) {
      return null;
    }
    UnsafeArrayData array = projected.getArray(0);
    if (dimension != ANY_DIMENSION && array.numElements() != dimension) {
      throw invalid("dimension " + array.numElements() + "; expected " + dimension);
    }
    float[] components = Components.of(array, metric);
    if (components == null) {
      return null;
    }
    for (int i = 0; i < components.length; i++) {
      if (!Float.isFinite(components[i])) {
        throw invalid("component " + i + " is " + components[i] + "; expected a finite number");
      }
    }
    return components;
  }

  private VicinalException invalid(String what) {
    return new VicinalException(ErrorCode.INVALID_VECTOR, owner + ": " + what);
  }
}
