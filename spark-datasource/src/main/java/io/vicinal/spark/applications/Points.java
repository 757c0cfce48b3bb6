package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.raise_error;
import static org.apache.spark.sql.functions.struct;
import static org.apache.spark.sql.functions.when;

import io.vicinal.api.Printable;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.spark.KnnJoin;
import io.vicinal.spark.join.StoredTables;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.functions;
import org.jspecify.annotations.Nullable;

/**
 * Rows, with the names of their columns of keys and of vectors, as {@code col} takes them. The id
 * of a row is the value of its key's column, or a struct of several. Rows that are joined by texts
 * alone have no vectors.
 */
record Points(Dataset<?> rows, List<String> key, @Nullable String vector) {
  /** Not "distance", which the rows may have. */
  private static final String DISTANCE = "_neighbor_distance";

  /**
   * Rows whose key the caller names.
   *
   * @param keyword how Python's callers do that
   */
  static Points given(Dataset<?> rows, List<String> key, @Nullable String vector, String keyword) {
    LogicalPlan plan = rows.queryExecution().analyzed();
    String remedy =
        "; name as id ('%s' in Python) those of %s that identify a row"
            .formatted(keyword, Printable.of(List.of(rows.columns()).toString()));
    if (key.isEmpty()) {
      throw Invalid.argument("the list of id columns is empty" + remedy);
    }
    for (String name : key) {
      if (plan.resolveQuoted(name, plan.conf().resolver()).isEmpty()) {
        throw Invalid.argument("the rows have no id column '" + Printable.of(name) + "'" + remedy);
      }
    }
    return new Points(rows, List.copyOf(key), vector);
  }

  /** The records of a collection or a directory, under their own key. */
  static Points stored(Dataset<?> records, String vector) {
    List<String> key = StoredTables.key(records.queryExecution().analyzed());
    return new Points(records, key.stream().map(QuotingUtils::quoteIfNeeded).toList(), vector);
  }

  /** The id of a row. */
  Column id() {
    return idIn("");
  }

  private Column idIn(String qualifier) {
    Column[] columns = key.stream().map(name -> col(qualifier + name)).toArray(Column[]::new);
    return columns.length == 1 ? columns[0] : struct(columns);
  }

  /** Other rows with the same columns. */
  Points withRows(Dataset<?> others) {
    return new Points(others, key, vector);
  }

  /** The rows of some ids. */
  Points only(Dataset<Row> ids) {
    Column isAmong = id().equalTo(col("_wanted_id"));
    return withRows(rows.join(ids.toDF("_wanted_id"), isAmong, "left_semi"));
  }

  /** These rows with one more column, from pairs of an id and its value. */
  Points withValues(Dataset<Row> pairs, String column) {
    Column isOwn = id().equalTo(col("_owner_id"));
    return withRows(rows.join(pairs.toDF("_owner_id", column), isOwn).drop("_owner_id"));
  }

  /** Rows that are the same each time they are read, which those with generated ids are not. */
  Points settled() {
    boolean repeatable = rows.queryExecution().analyzed().deterministic();
    return repeatable ? this : withRows(Checkpoints.of(rows.toDF()));
  }

  /**
   * These rows, after a scan of their key columns has found no null and no repeated id. A stream
   * cannot be scanned, and the key of a collection or a directory need not be.
   */
  Points checked() {
    Dataset<Row> keys = rows.select(key.stream().map(functions::col).toArray(Column[]::new));
    if (keys.isStreaming() || StoredTables.showsKey(keys.queryExecution().analyzed())) {
      return this;
    }
    Column hasNull = key.stream().map(name -> col(name).isNull()).reduce(Column::or).orElseThrow();
    List<Row> faults =
        rows.select(id().as("id"), hasNull.as("missing"))
            .groupBy("id", "missing")
            .count()
            .where(col("missing").or(col("count").gt(1)))
            .select(col("missing"), col("count"), col("id").cast("string"))
            .takeAsList(1);
    if (faults.isEmpty()) {
      return this;
    }
    Row fault = faults.get(0);
    if (fault.getBoolean(0)) {
      throw Invalid.argument(nullId());
    }
    throw Invalid.argument(
        ("column '%s' has the id %s in %d rows; expected unique ids: drop the repeated rows, or"
                + " name the column or columns that identify a row")
            .formatted(String.join(", ", key), Printable.of(fault.getString(2)), fault.getLong(1)));
  }

  private String nullId() {
    return "column '" + String.join(", ", key) + "' has a null; expected an id in each row";
  }

  /** The one column {@code id}. */
  Dataset<Row> ids() {
    return rows.select(checkedId(id()).as("id"));
  }

  /** A column that has ids of these rows, and fails the job at a null. */
  Column checkedId(Column ids) {
    return coalesce(ids, raise_error(lit(nullId())));
  }

  /** The columns {@code id}, {@code neighbor} and {@code distance}. */
  Dataset<Row> neighborsIn(Points targets, Neighborhood neighborhood) {
    KnnJoin asking = vector == null ? KnnJoin.of(rows.as("q")) : KnnJoin.of(rows.as("q"), vector);
    KnnJoin sides =
        targets.vector == null
            ? asking.with(targets.rows.as("t"))
            : asking.with(targets.rows.as("t"), targets.vector);
    return neighborhood
        .applyTo(sides)
        .withDistance(DISTANCE)
        .join()
        .select(
            checkedId(idIn("q.")).as("id"),
            when(col(DISTANCE).isNotNull(), targets.idIn("t.")).as("neighbor"),
            col(DISTANCE).as("distance"));
  }

  /** As {@link #neighborsIn} rows of the same table, of which none is its own neighbour. */
  Dataset<Row> othersIn(Points targets, Neighborhood neighborhood) {
    Column isOther =
        key.stream()
            .map(name -> col("t." + name).notEqual(col("q." + name)))
            .reduce(Column::or)
            .orElseThrow();
    return neighborsIn(targets, neighborhood.where(isOther));
  }
}
