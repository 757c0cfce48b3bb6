package io.vicinal.spark.join;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchMode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.interop.Functions;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.Option;

/** Insists on the index, where a hint alone gives way to a scan if it does not apply. */
public final class IndexHint {
  private IndexHint() {}

  /**
   * The result of a k-NN join, with the hint that makes it search the index of its targets.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} with the reason if it cannot
   */
  public static Dataset<Row> force(Dataset<Row> joined) {
    Option<LogicalPlan> found =
        joined.queryExecution().optimizedPlan().find(Functions.of(NearestJoin.class::isInstance));
    if (found.isEmpty()) {
      throw noIndex("one side is known to be empty");
    }
    NearestJoin join = (NearestJoin) found.get();
    if (join.parts().spec().mode() == SearchMode.EXACT) {
      throw noIndex("it is exact");
    }
    IndexAccess access = IndexAccess.of(join);
    if (access instanceof IndexAccess.Closed closed) {
      throw noIndex(closed.reason());
    }
    return joined.hint(((IndexAccess.Open) access).index().strategies(join.conf()).get(0).hint());
  }

  private static VicinalException noIndex(String reason) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "the k-NN join searches no index, for "
            + reason
            + "; expected an approximate one with a vector field of a collection or a directory");
  }
}
