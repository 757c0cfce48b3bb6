package io.vicinal.spark.table.definition;

import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Spark40;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.CollectMetrics;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;

/** Where the dimension of a new vector field comes from if no property gives it. */
@FunctionalInterface
public interface Dimensions {
  /** Of a statement without rows. */
  Dimensions NONE = column -> OptionalInt.empty();

  /** The dimension of a column's vectors, if it has any. */
  OptionalInt of(String column);

  /**
   * The commonest dimension among the first vectors of some rows, so that one bad row at the start
   * does not make all others bad. Each call runs the query as far as that takes.
   */
  static Dimensions in(Dataset<Row> rows) {
    int sampled = 16;
    return name -> {
      List<Integer> sizes =
          sizes(rows, name).takeAsList(sampled).stream()
              .map(row -> row.getInt(0))
              .filter(components -> components > 0)
              .toList();
      return sizes.stream()
          .max(Comparator.comparingInt(each -> Collections.frequency(sizes, each)))
          .map(OptionalInt::of)
          .orElse(OptionalInt.empty());
    };
  }

  /** Whether a column has vectors, and all of one dimension. Reads the whole column. */
  static boolean isUniform(Dataset<Row> rows, String name) {
    List<Row> sizes = sizes(rows, name).distinct().takeAsList(2);
    return sizes.size() == 1 && sizes.get(0).getInt(0) > 0;
  }

  /** How many vectors of a column have each dimension. Reads the whole column. */
  static Map<Integer, Long> histogram(Dataset<Row> rows, String name) {
    return sizes(rows, name)
        .toDF("size")
        .where("size > 0")
        .groupBy("size")
        .count()
        .collectAsList()
        .stream()
        .collect(Collectors.toMap(row -> row.getInt(0), row -> row.getLong(1)));
  }

  private static Dataset<Row> sizes(Dataset<Row> rows, String name) {
    Column vector = functions.col(ColumnNames.quoted(name));
    boolean isArray = rows.schema().apply(name).dataType() instanceof ArrayType;
    Column size = isArray ? functions.array_size(vector) : mllibSize(functions.unwrap_udt(vector));
    return unobserved(rows).where(vector.isNotNull()).select(size);
  }

  /** Only a sparse vector has a size of its own. */
  private static Column mllibSize(Column vector) {
    return functions.coalesce(
        vector.getField("size"), functions.array_size(vector.getField("values")));
  }

  /** An observation takes the first run of its rows for the only one. */
  static Dataset<Row> unobserved(Dataset<Row> rows) {
    return Spark40.rows(
        rows.sparkSession(),
        rows.queryExecution()
            .analyzed()
            .resolveOperatorsUp(Functions.partial(CollectMetrics.class, CollectMetrics::child)));
  }
}
