package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.array;
import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.collect_list;
import static org.apache.spark.sql.functions.explode;
import static org.apache.spark.sql.functions.get;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.max;
import static org.apache.spark.sql.functions.size;
import static org.apache.spark.sql.functions.sort_array;
import static org.apache.spark.sql.functions.struct;
import static org.apache.spark.sql.functions.when;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.KnnJoin;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.types.StructType;

/**
 * The table of a {@link KnnGraph}.
 *
 * <p>A list is never patched. One that a change may affect is searched for anew, in the snapshot
 * that the change led to; so what is written depends on that snapshot alone, and writing it twice
 * does no harm. A change affects the list of the record itself, those that have the record, and
 * those of the records that it has come near to.
 *
 * @param key the key columns of the records, quoted where they need it
 */
record GraphTable(String name, List<String> key, Neighborhood neighborhood) {
  /** Creates it unless it exists. Refuses a wrong join or table now, and not in a micro-batch. */
  void createFor(Points records) {
    SparkSession session = records.rows().sparkSession();
    StructType wanted = stored(lists(records, records)).schema();
    if (!session.catalog().tableExists(name)) {
      session.sql(
          """
          CREATE TABLE %s (%s) USING vicinal
          TBLPROPERTIES ('primary-key' = '%s', 'vector.radius.dimension' = '1',
            'vector.radius.metric' = 'euclidean', 'vector.radius.quantization' = 'none')
          """
              .formatted(
                  name,
                  wanted.asNullable().toDDL(),
                  QuotingUtils.escapeSingleQuotedString(
                      String.join(",", ownKey()).replace("\\", "\\\\"))));
    }
    String found = session.table(name).schema().catalogString();
    if (!found.equals(wanted.catalogString())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "table %s has the columns %s; expected a new table, or a graph with %s"
              .formatted(name, found, wanted.catalogString()));
    }
  }

  void clear(SparkSession session) {
    session.sql("TRUNCATE TABLE " + name);
  }

  void replace(Points records) {
    stored(lists(records, records)).write().mode("overwrite").insertInto(name);
  }

  /** Takes into account that the records of some ids were inserted, updated or deleted. */
  void update(Points records, Dataset<Row> changed) {
    SparkSession session = changed.sparkSession();
    Dataset<Row> graph =
        session
            .table(name)
            .select(
                new Points(session.table(name), ownKey(), "radius").id().as("id"),
                col("radius"),
                col("neighbors"));
    Dataset<Row> bereft =
        graph
            .select(col("id"), explode(col("neighbors")).as("neighbor"))
            .join(changed.toDF("neighbor"), "neighbor", "left_semi")
            .select("id");
    Dataset<Row> affected = changed.union(bereft).union(approached(graph, records, changed));
    // A record that is gone has no list, which the outer join shows as nulls.
    stored(lists(records.only(affected), records).join(changed, "id", "full"))
        .createOrReplaceTempView("graph_update");
    session.sql(
        """
        MERGE INTO %s g USING graph_update u ON %s
        WHEN MATCHED AND u.neighbors IS NULL THEN DELETE
        WHEN MATCHED THEN UPDATE SET *
        WHEN NOT MATCHED AND u.neighbors IS NOT NULL THEN INSERT *
        """
            .formatted(
                name,
                ownKey().stream()
                    .map(column -> "g." + column + " = u." + column)
                    .collect(Collectors.joining(" AND "))));
  }

  private List<String> ownKey() {
    return key.size() == 1 ? List.of("id") : key;
  }

  /** Lists with the columns of the table: an id that is a struct is taken apart. */
  private Dataset<Row> stored(Dataset<Row> lists) {
    return lists.select(key.size() == 1 ? "id" : "id.*", "radius", "neighbors", "distances");
  }

  /**
   * The ids of the lists that a changed record now belongs in. No index knows whose neighbour a
   * vector is, so each record is compared with each changed one.
   */
  private Dataset<Row> approached(Dataset<Row> graph, Points records, Dataset<Row> changed) {
    Column hasRoom = size(col("neighbors")).lt(neighborhood.k());
    return records
        .othersIn(records.only(changed), neighborhood.and(join -> join.k(1).exact()))
        .join(graph, "id")
        .where(hasRoom.or(col("distance").leq(get(col("radius"), lit(0)))))
        .select("id");
  }

  private Dataset<Row> lists(Points some, Points records) {
    Column edge = when(col("neighbor").isNotNull(), struct("distance", "neighbor"));
    return some.othersIn(records, neighborhood.and(KnnJoin::leftOuter))
        .groupBy("id")
        .agg(sort_array(collect_list(edge)).as("edges"), max("distance").as("last"))
        .select(
            col("id"),
            array(coalesce(col("last"), lit(0f))).as("radius"),
            col("edges.neighbor").as("neighbors"),
            col("edges.distance").as("distances"));
  }
}
