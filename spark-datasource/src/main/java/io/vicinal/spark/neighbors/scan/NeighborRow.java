package io.vicinal.spark.neighbors.scan;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.SpecificInternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/** Puts a distance before the columns of a target. For one thread. */
final class NeighborRow {
  private final InternalRow first =
      new SpecificInternalRow(new StructType().add("distance", DataTypes.FloatType));
  private final JoinedRow joined = new JoinedRow();

  /** Valid until the next call. */
  InternalRow of(float distance, InternalRow target) {
    first.setFloat(0, distance);
    return joined.apply(first, target);
  }
}
