package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Seqs;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import scala.collection.immutable.Seq;

/** Compiled projections. Each fills one row again and again. */
public final class Projections {
  private Projections() {}

  /** Computes some expressions of rows with the given columns. */
  public static UnsafeProjection of(
      List<? extends Expression> expressions, Seq<Attribute> columns) {
    return UnsafeProjection.create(Seqs.<Expression>of(expressions), columns);
  }

  /** Brings rows with these columns, and perhaps more, into Spark's binary form. */
  public static UnsafeProjection toBinary(Seq<Attribute> columns) {
    return of(Seqs.toList(columns), columns);
  }
}
