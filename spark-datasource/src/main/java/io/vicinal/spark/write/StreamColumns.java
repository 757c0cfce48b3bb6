package io.vicinal.spark.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.CollectionHandle;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.types.StructType;

/**
 * Spark fits the columns of a job to its table, but passes those of a stream on as they are: the
 * bytes of a double would be taken for two floats.
 */
final class StreamColumns {
  private StreamColumns() {}

  /**
   * Refuses all but the columns of the table, in any order.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming what differs
   */
  static void check(StructType stream, CollectionHandle collection) {
    List<String> found = declarations(stream);
    List<String> expected = declarations(SparkTypes.table(collection.schema()));
    if (found.size() != expected.size() || !found.containsAll(expected)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("a stream into collection '" + collection.name() + "' has the columns " + found)
              + ("; expected "
                  + expected
                  + " in any order: Spark does not cast those of a stream"));
    }
  }

  private static List<String> declarations(StructType columns) {
    return Arrays.stream(columns.fields())
        .map(column -> column.name() + " " + column.dataType().sql())
        .toList();
  }
}
