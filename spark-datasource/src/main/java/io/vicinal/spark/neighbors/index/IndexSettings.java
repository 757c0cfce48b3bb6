package io.vicinal.spark.neighbors.index;

import io.vicinal.api.SearchRequest;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.spark.columns.ArrowColumns;
import io.vicinal.spark.neighbors.NearestSpec;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * How the tasks of a join search an index.
 *
 * @param field the vector field, or the text field of a keyword join
 * @param columns those that the join brings. They tell two joins apart: Spark forgets the names of
 *     columns when it looks for equal plans
 * @param filter the condition, in SQL, that the neighbours of all queries pass; none if null
 * @param batchRows the most queries that are searched for at a time
 * @param auditEvery one of so many queries is searched for exactly too; none if 0
 */
public record IndexSettings(
    String field, ArrowColumns columns, @Nullable String filter, int batchRows, int auditEvery)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The search of a join, for some more neighbours than it wants. */
  SearchOptions toOptions(NearestSpec spec, int more) {
    SearchOptions options =
        SearchOptions.nearest(Math.min(spec.k() + more, SearchRequest.MAX_K))
            .in(field)
            .in(spec.mode())
            .returning(columns.projection());
    if (spec.ef() != null) {
      options = options.withEf(spec.ef());
    }
    if (spec.recallTarget() != null) {
      options = options.withRecallTarget(spec.recallTarget());
    }
    if (spec.hasMaxDistance()) {
      options = options.within(spec.maxDistance());
    }
    if (spec.rerank() != null) {
      options = options.rerankedBy(spec.rerank());
    }
    return filter == null ? options : options.where(filter);
  }
}
