package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.TextField;
import io.vicinal.api.internal.rules.AnalyzerSupport;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.text.QueryTerms;
import io.vicinal.core.text.TextIndex;
import io.vicinal.core.text.TextSearch;
import io.vicinal.core.text.TextStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Counts and searches the terms of one text query in the segments of a shard. For one thread. */
final class ShardText {
  private final TextField field;
  private final QueryTerms terms;
  private final MemoryBudget budget;

  ShardText(FieldMatch match, CollectionSchema schema, MemoryBudget budget) {
    this.field = schema.textField(match.field());
    AnalyzerSupport.require(field.name(), field.analyzer());
    this.terms = QueryTerms.of(match.query(), field);
    this.budget = budget;
  }

  /** The statistics of the live rows, or of those among them that pass a filter. */
  TextStatistics count(List<SegmentView> segments, Optional<AcceptedRows> counted) {
    TextStatistics sum = TextStatistics.NONE;
    for (SegmentView segment : segments) {
      if (segment.liveRows() > 0) {
        SegmentMatches some = counted.map(rows -> rows.of(segment)).orElse(null);
        for (TextIndex index : indexes(segment)) {
          sum =
              sum.plus(
                  some == null
                      ? index.statistics(terms, segment.rows().count(), segment.deleted())
                      : index.statistics(terms, some.live()));
        }
      }
    }
    return sum.proposed();
  }

  /** Makes the search of each segment, by the statistics of the collection. */
  Function<SegmentSearch.Scope, SegmentSearch> scoredBy(TextStatistics statistics) {
    TextSearch search = new TextSearch(terms, statistics);
    return scope ->
        PostingsSearch.of(
            scope,
            "BM25",
            (query, k, accept, ties, farthest) ->
                search.best(indexes(scope.source().segment()), k, accept, ties, farthest));
  }

  private List<TextIndex> indexes(SegmentView segment) {
    return segment.text(field, budget).stream().map(TextIndex::forRanking).toList();
  }
}
