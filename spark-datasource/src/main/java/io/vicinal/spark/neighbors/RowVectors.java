package io.vicinal.spark.neighbors;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.Kernels;
import io.vicinal.spark.functions.Components;
import io.vicinal.spark.functions.VectorType;
import io.vicinal.spark.interop.Seqs;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/** Evaluates the vectors of the rows of one side of a join. For one thread. */
public final class RowVectors {
  /** In place of a dimension, while none is known. */
  public static final int ANY_DIMENSION = -1;

  /** Leaves a vector that is a column where it is, and computes any other. */
  private final UnaryOperator<InternalRow> projection;

  private final int ordinal;
  private final VectorType type;
  private final Metric metric;
  private final String role;
  private final Expression vector;
  private final List<Attribute> columns;

  /** The role, "query" or "target", is for messages. */
  public RowVectors(Expression vector, Seq<Attribute> columns, Metric metric, String role) {
    int column =
        vector instanceof Attribute named
            ? Seqs.toList(columns).stream().map(Attribute::exprId).toList().indexOf(named.exprId())
            : -1;
    this.ordinal = Math.max(0, column);
    this.projection = column < 0 ? Projections.of(List.of(vector), columns)::apply : row -> row;
    this.type = VectorType.of(vector.dataType()).orElseThrow();
    this.metric = metric;
    this.role = role;
    this.vector = vector;
    this.columns = Seqs.toList(columns);
  }

  /**
   * The components, or null where Spark's own functions return null: for a vector that is null or
   * empty, one with a null component and, under cosine, the zero vector.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR} if it has another dimension, or
   *     components that are not finite
   */
  public float @Nullable [] of(InternalRow row, int dimension) {
    InternalRow projected = projection.apply(row);
    if (projected.isNullAt(ordinal)) {
      return null;
    }
    // The generic accessor looks up the session's settings for each row.
    Object value =
        type == VectorType.MLLIB
            ? projected.get(ordinal, vector.dataType())
            : projected.getArray(ordinal);
    int found = type.dimension(value);
    if (found == 0) {
      return null;
    }
    if (dimension != ANY_DIMENSION && found != dimension) {
      throw invalid(row, "dimension " + found + "; expected " + dimension);
    }
    float[] components = Components.of(value, type, metric);
    // The sum of squares is the quick test; finite components may overflow it.
    if (components == null
        || Float.isFinite(Kernels.best().dot(components, 0, components, 0, found))) {
      return components;
    }
    for (int i = 0; i < components.length; i++) {
      if (!Float.isFinite(components[i])) {
        throw invalid(
            row, "component " + i + " is " + components[i] + "; expected a finite number");
      }
    }
    return components;
  }

  private VicinalException invalid(InternalRow row, String what) {
    return new VicinalException(
        ErrorCode.INVALID_VECTOR,
        "k-NN join, %s%s, vector '%s': %s"
            .formatted(role, RowNames.of(row, columns), RowNames.of(vector), what));
  }
}
