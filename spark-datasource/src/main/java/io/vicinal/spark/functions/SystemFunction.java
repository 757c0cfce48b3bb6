package io.vicinal.spark.functions;

import org.apache.spark.sql.connector.catalog.functions.BoundFunction;
import org.apache.spark.sql.connector.catalog.functions.ScalarFunction;
import org.apache.spark.sql.connector.catalog.functions.UnboundFunction;
import org.apache.spark.sql.types.StructType;

/**
 * A function of one signature, to which Spark casts the arguments.
 *
 * <p>Each is a public record with a public static method {@code invoke}, which generated code calls
 * directly, also with nulls. Being a record makes two calls of it the same expression to Spark.
 *
 * @param <R> the class of its results
 */
public interface SystemFunction<R> extends UnboundFunction, ScalarFunction<R> {
  /** As Spark's SimpleFunction does, which is not there before 4.2. */
  @Override
  default BoundFunction bind(StructType arguments) {
    return this;
  }

  @Override
  default String canonicalName() {
    return "vicinal." + name();
  }
}
