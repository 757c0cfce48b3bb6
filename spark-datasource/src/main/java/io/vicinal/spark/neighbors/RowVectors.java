package io.vicinal.spark.neighbors;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.Kernels;
import io.vicinal.spark.functions.Components;
import io.vicinal.spark.functions.VectorType;
import io.vicinal.spark.interop.Seqs;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/** Evaluates the vectors of the rows of one side of a join. For one thread. */
final class RowVectors {
  /** In place of a dimension, while none is known. */
  static final int ANY_DIMENSION = -1;

  private static final int NAMING_COLUMNS = 2;
  private static final List<DataType> NAMING_TYPES =
      List.of(DataTypes.LongType, DataTypes.IntegerType, DataTypes.StringType);

  private final UnsafeProjection projection;
  private final VectorType type;
  private final Metric metric;
  private final String role;
  private final Expression vector;
  private final List<Attribute> columns;

  /** The role, "query" or "target", is for messages. */
  RowVectors(Expression vector, Seq<Attribute> columns, Metric metric, String role) {
    this.projection = Projections.of(List.of(vector), columns);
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
  float @Nullable [] of(InternalRow row, int dimension) {
    InternalRow projected = projection.apply(row);
    // The generic accessor looks up the session's settings for each row.
    Object value =
        type == VectorType.MLLIB ? projected.get(0, vector.dataType()) : projected.getArray(0);
    int found = value == null ? 0 : type.dimension(value);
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

  /** A row has no key here: it is told by its first numbers and texts, of those that are read. */
  private VicinalException invalid(InternalRow row, String what) {
    String values =
        IntStream.range(0, columns.size())
            .filter(i -> NAMING_TYPES.contains(columns.get(i).dataType()) && !row.isNullAt(i))
            .limit(NAMING_COLUMNS)
            .mapToObj(
                i ->
                    String.format(
                        Locale.ROOT,
                        " with %s = %.40s",
                        columns.get(i).name(),
                        row.get(i, columns.get(i).dataType())))
            .collect(Collectors.joining(","));
    String column = vector instanceof Attribute named ? named.name() : vector.sql();
    return new VicinalException(
        ErrorCode.INVALID_VECTOR,
        "k-NN join, " + role + values + ", vector '" + column + "': " + what);
  }
}
