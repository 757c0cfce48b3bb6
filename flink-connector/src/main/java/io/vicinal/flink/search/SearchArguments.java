package io.vicinal.flink.search;

import java.util.List;
import org.apache.flink.table.data.ArrayData;
import org.jspecify.annotations.Nullable;

/**
 * What a row is searched with.
 *
 * @param k the same for all rows, as it is a literal of the statement
 * @param filter the row's own, in the filter language
 * @param values for the question marks of that
 */
record SearchArguments(
    int k,
    @Nullable String text,
    @Nullable ArrayData vector,
    @Nullable String filter,
    List<@Nullable Object> values) {
  /** Those of a search without a text. */
  SearchArguments(
      int k, @Nullable ArrayData vector, @Nullable String filter, List<@Nullable Object> values) {
    this(k, null, vector, filter, values);
  }
}
