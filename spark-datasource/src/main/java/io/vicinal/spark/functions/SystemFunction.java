package io.vicinal.spark.functions;

import org.apache.spark.sql.connector.catalog.functions.ScalarFunction;
import org.apache.spark.sql.connector.catalog.functions.SimpleFunction;

/**
 * A function of one signature, to which Spark casts the arguments.
 *
 * <p>Each is a public record with a public static method {@code invoke}, which generated code calls
 * directly, also with nulls. Being a record makes two calls of it the same expression to Spark.
 *
 * @param <R> the class of its results
 */
public interface SystemFunction<R> extends SimpleFunction, ScalarFunction<R> {
  @Override
  default String canonicalName() {
    return "vicinal." + name();
  }
}
