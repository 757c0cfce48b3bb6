package io.vicinal.spark.join;

import java.util.List;
import java.util.Locale;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/** The table functions that search; the names of their arguments are Lance's and Databricks'. */
public enum SearchFunction {
  /** By the distance of vectors. */
  VECTOR_SEARCH(
      "table query_vector num_results vector_column filter max_distance distance_type exact ef"
          + " recall_target query_text"),
  /** By BM25. */
  KEYWORD_SEARCH(
      "table query_text num_results text_column filter max_distance operator prefix fuzzy"),
  /** By a fusion of the two. */
  HYBRID_SEARCH(
      "table query_text query_vector num_results text_column vector_column filter max_distance"
          + " operator fusion text_weight vector_weight candidates rrf_constant exact ef"
          + " recall_target text_max_distance vector_max_distance prefix fuzzy");

  /** The last parameters of every function. */
  private static final String RERANKING =
      " rerank_model rerank_column rerank_candidates rerank_min_score";

  private final String parameters;

  SearchFunction(String parameters) {
    this.parameters = parameters + RERANKING;
  }

  /** As SQL calls it. */
  public String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * The plan of a call in the active session.
   *
   * @throws io.vicinal.api.VicinalException if an argument is wrong
   */
  public LogicalPlan call(List<Expression> arguments) {
    List<String> names = List.of(parameters.split(" ", -1));
    return new SearchArguments(this, new NamedArguments(sqlName(), names, arguments)).plan();
  }
}
