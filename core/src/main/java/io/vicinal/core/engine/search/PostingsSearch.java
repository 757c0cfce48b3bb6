package io.vicinal.core.engine.search;

import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SparseVector;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.sparse.SparseResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** Searches the posting lists of one segment, for a sparse vector or for the terms of a text. */
final class PostingsSearch extends SegmentSearch {
  private final String name;
  private final Scorer scorer;

  /** Finds the best k accepted rows, and may skip those that are beyond a distance. */
  @FunctionalInterface
  interface Scorer {
    SparseResult best(SearchQuery query, int k, IntPredicate accept, RowOrder ties, float farthest);
  }

  private PostingsSearch(Scope scope, VectorOrdinals rows, String name, Scorer scorer) {
    super(scope, rows, scope.matches() == null ? null : rows.among(scope.matches().live()));
    this.name = name;
    this.scorer = scorer;
  }

  /** A search by a scorer, which plans show under a name. */
  static PostingsSearch of(Scope scope, String name, Scorer scorer) {
    int rows = scope.source().segment().rows().count();
    return new PostingsSearch(scope, VectorOrdinals.complete(rows), name, scorer);
  }

  /** A search of a sparse field. */
  static PostingsSearch sparse(Scope scope) {
    SparseIndex index = scope.source().segment().segment().sparseIndex(scope.source().field());
    return of(
        scope,
        "SPARSE",
        (query, k, accept, ties, farthest) -> index.nearest((SparseVector) query, k, accept, ties));
  }

  @Override
  List<Hit> find(SearchQuery query, Depth depth, TopHits bound) {
    SparseResult found =
        scorer.best(query, depth.wanted(), acceptingOpen(), byId, bound.farthest());
    addWork(found.scoredRows(), found.scoredRows());
    plan = name + " of " + count + " rows";
    if (explainer != null) {
      explainer.searched(Way.POSTINGS);
    }
    List<Hit> hits = new ArrayList<>(found.size());
    for (int i = 0; i < found.size(); i++) {
      hits.add(new SegmentHit(found.distance(i), source, found.row(i)));
    }
    hits.sort(Hit.NEAREST);
    return hits;
  }
}
