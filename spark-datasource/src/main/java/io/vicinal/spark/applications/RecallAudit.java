package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.abs;
import static org.apache.spark.sql.functions.avg;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.count;
import static org.apache.spark.sql.functions.count_if;
import static org.apache.spark.sql.functions.least;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.max;
import static org.apache.spark.sql.functions.min;
import static org.apache.spark.sql.functions.xxhash64;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.spark.join.IndexHint;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * The share of the true neighbours that an index finds, on a sample of queries. Immutable.
 *
 * <pre>{@code
 * RecallAudit.of(spark.table("vec.documents"), "embedding").at(List.of(16, 64, 256)).show();
 * }</pre>
 *
 * <p>A neighbour counts if it is no farther than the last true one, so any of those that are
 * equally far will do, within a relative 1e-5 and an absolute 1e-6. Audit a snapshot of a
 * collection that is being written.
 */
public final class RecallAudit {
  private static final StructType RESULT =
      StructType.fromDDL("ef INT, recall DOUBLE, least_recall DOUBLE, queries BIGINT");

  // An index and a scan add up a distance in different orders.
  private static final double RELATIVE_ROUNDING = 1e-5;
  private static final double ABSOLUTE_ROUNDING = 1e-6;

  private final Points records;
  private final @Nullable Points queries;
  private final Neighborhood neighborhood;
  private final int sampleRows;

  private RecallAudit(
      Points records, @Nullable Points queries, Neighborhood neighborhood, int sampleRows) {
    this.records = records;
    this.queries = queries;
    this.neighborhood = neighborhood;
    this.sampleRows = sampleRows;
  }

  /** Of a vector field of a collection or a directory, whose records each look for the others. */
  public static RecallAudit of(Dataset<?> records, String vector) {
    Points indexed = Points.stored(records, vector);
    return new RecallAudit(indexed, null, Neighborhood.DEFAULT, 1000);
  }

  /** With these queries in place of the records, and their columns of ids and of vectors. */
  public RecallAudit queries(Dataset<?> rows, String id, String vector) {
    return queries(rows, List.of(id), vector);
  }

  /** The same for a composite key. An id is then a struct of its columns. */
  public RecallAudit queries(Dataset<?> rows, List<String> key, String vector) {
    return new RecallAudit(
        records, Points.given(rows, key, vector, "query_id"), neighborhood, sampleRows);
  }

  /** With other neighbours than the ten nearest; {@link #at} says how well they are looked for. */
  public RecallAudit searching(Neighborhood other) {
    return new RecallAudit(records, queries, other, sampleRows);
  }

  /** With at most so many queries, chosen by a hash of their ids; 1000 unless set. */
  public RecallAudit sample(int rows) {
    if (rows < 1) {
      throw Invalid.argument("a sample of " + rows + " queries; expected at least 1");
    }
    return new RecallAudit(records, queries, neighborhood, rows);
  }

  /**
   * Searches exactly, and on the index with each value of {@code ef}. The result has for each its
   * {@code ef}, the {@code recall}, the {@code least_recall} of a query, and how many {@code
   * queries} have neighbours; the recalls are null if none has.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if no index would be searched
   */
  public Dataset<Row> at(List<Integer> efValues) {
    if (efValues.isEmpty()) {
      throw Invalid.argument("an audit without an ef; expected at least one ef");
    }
    Points all = queries == null ? records : queries;
    Dataset<Row> chosen =
        all.rows()
            .toDF()
            .where(col(Objects.requireNonNull(all.vector())).isNotNull())
            .orderBy(xxhash64(all.id()))
            .limit(sampleRows);
    // The second limit tells the planner how few they are, which a checkpoint forgets.
    Points sample = all.withRows(Checkpoints.of(chosen).limit(sampleRows)).checked();
    List<Dataset<Row>> searches =
        efValues.stream().map(ef -> IndexHint.force(pairs(sample, neighborhood.ef(ef)))).toList();
    Dataset<Row> truth =
        Checkpoints.of(
            pairs(sample, neighborhood.exact())
                .groupBy("id")
                .agg(max("distance").as("radius"), count("neighbor").as("wanted")));
    List<Row> recalls = new ArrayList<>();
    for (int i = 0; i < efValues.size(); i++) {
      recalls.add(recall(efValues.get(i), searches.get(i), truth).first());
    }
    return truth.sparkSession().createDataFrame(recalls, RESULT);
  }

  private Dataset<Row> pairs(Points sample, Neighborhood search) {
    return queries == null ? sample.othersIn(records, search) : sample.neighborsIn(records, search);
  }

  private static Dataset<Row> recall(int ef, Dataset<Row> found, Dataset<Row> truth) {
    Column radius = col("radius");
    Column bound = radius.plus(abs(radius).multiply(RELATIVE_ROUNDING)).plus(ABSOLUTE_ROUNDING);
    return truth
        .join(found, "id", "left")
        .groupBy("id", "wanted")
        .agg(least(count_if(col("distance").leq(bound)), col("wanted")).as("hits"))
        .agg(
            lit(ef),
            avg(col("hits").divide(col("wanted"))),
            min(col("hits").divide(col("wanted"))),
            count("wanted"));
  }
}
