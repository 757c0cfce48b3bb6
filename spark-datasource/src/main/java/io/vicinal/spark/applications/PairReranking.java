package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.arrays_zip;
import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.collect_list;
import static org.apache.spark.sql.functions.explode;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.struct;
import static org.apache.spark.sql.functions.udf;

import io.vicinal.spark.functions.FolderModel;
import java.util.stream.IntStream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;

/**
 * Scores the candidate pairs of a matching by their texts, with a model on the executors.
 *
 * @param leftText the column of the left rows whose text is the query
 * @param rightText the column of the right rows whose text is scored
 */
record PairReranking(FolderModel model, String leftText, String rightText) {

  /** The columns {@code id}, {@code neighbor} and {@code distance}, which is the negated score. */
  Dataset<Row> apply(Dataset<Row> pairs, Points left, Points right) {
    Dataset<Row> queries = left.rows().select(left.id().as("id"), text(leftText).as("query"));
    Dataset<Row> texts = right.rows().select(right.id().as("neighbor"), text(rightText).as("text"));
    // An endpoint takes one query with all its texts in a request.
    Dataset<Row> groups =
        pairs
            .join(texts, "neighbor")
            .groupBy("id")
            .agg(collect_list(struct("neighbor", "text")).as("candidates"))
            .join(queries, "id");
    Column distances =
        udf(new Distances(model), DataTypes.createArrayType(DataTypes.DoubleType, false))
            .apply(struct(col("query"), col("candidates.text")));
    Column scored = arrays_zip(col("candidates.neighbor").as("neighbor"), distances.as("distance"));
    return groups
        .select(col("id"), explode(scored).as("pair"))
        .select("id", "pair.neighbor", "pair.distance");
  }

  private static Column text(String column) {
    return coalesce(col(column).cast("string"), lit(""));
  }

  /** Takes a struct of a query and its texts. */
  private record Distances(FolderModel model) implements UDF1<Row, double[]> {
    private static final long serialVersionUID = 1L;

    @Override
    public double[] call(Row group) {
      float[] scores = model.score(group.getString(0), group.getList(1));
      return IntStream.range(0, scores.length).mapToDouble(i -> 0 - scores[i]).toArray();
    }
  }
}
