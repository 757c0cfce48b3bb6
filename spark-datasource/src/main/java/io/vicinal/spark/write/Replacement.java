package io.vicinal.spark.write;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

/** Which records make way for the rows of a write, besides those of the same keys. */
public sealed interface Replacement {
  /** Of an append. */
  Replacement NONE = new None();

  /** Of an overwrite. */
  Replacement ALL = new All(true);

  /** No other. */
  record None() implements Replacement {}

  /** The other chunks of the documents of the rows, which must have {@code DistinctKeys}. */
  record Documents() implements Replacement {}

  /**
   * All that the collection has.
   *
   * @param evenWithoutRows false for a dynamic overwrite, which replaces only what it has rows for
   */
  record All(boolean evenWithoutRows) implements Replacement {}

  /**
   * Those that pass a condition just before the commit.
   *
   * @param ids a query of their ids
   */
  record Matching(Dataset<Row> ids) implements Replacement {}
}
