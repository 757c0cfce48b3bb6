package io.vicinal.spark.neighbors.scan;

import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.Projections;
import io.vicinal.spark.neighbors.RowVectors;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/**
 * Reads the rows of one side of a join, which may have more columns at their end. For one thread; a
 * row that it returns is valid until the next call.
 */
public final class SideReader {
  /** In place of a dimension, while none is known. */
  public static final int ANY_DIMENSION = RowVectors.ANY_DIMENSION;

  private final UnsafeProjection rows;
  private final UnsafeProjection keys;
  private final RowVectors vectors;

  private SideReader(Seq<Attribute> columns, List<Expression> keys, RowVectors vectors) {
    this.rows = Projections.toBinary(columns);
    this.keys = Projections.of(keys, columns);
    this.vectors = vectors;
  }

  /** Of the query side. */
  public static SideReader ofQueries(JoinTask task) {
    JoinParts parts = task.parts();
    return new SideReader(
        task.queries(),
        task.keys().queries(),
        new RowVectors(parts.query(), task.queries(), parts.spec().metric(), "query"));
  }

  /** Of the target side. */
  public static SideReader ofTargets(JoinTask task) {
    JoinParts parts = task.parts();
    return new SideReader(
        task.targets(),
        task.keys().targets(),
        new RowVectors(parts.target(), task.targets(), parts.spec().metric(), "target"));
  }

  /** The columns of the side, in Spark's binary form. */
  public UnsafeRow binary(InternalRow row) {
    return rows.apply(row);
  }

  /** The values of its {@code JoinKeys}. */
  public UnsafeRow key(InternalRow row) {
    return keys.apply(row);
  }

  /** A copy of its vector; null if that matches nothing, and an error if it is invalid. */
  public float @Nullable [] vector(InternalRow row, int dimension) {
    return vectors.of(row, dimension);
  }
}
