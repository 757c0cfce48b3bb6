package io.vicinal.core.engine.search;

import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SharedWork;

/** Adds the time of the stages that read and compare to the explanation of their segment. */
record MeasuredStages(StagedSearch search, SegmentExplainer explainer) implements StagedSearch {

  @Override
  public long expectedCodes() {
    return search.expectedCodes();
  }

  @Override
  public float[] scan(SharedWork threads) {
    return explainer.measure(() -> search.scan(threads));
  }

  @Override
  public float[] bounds() {
    return search.bounds();
  }

  @Override
  public void prefetch(float rank) {
    search.prefetch(rank);
  }

  @Override
  public float[] rescore(float rank) {
    return explainer.measure(() -> search.rescore(rank));
  }

  @Override
  public IndexResult finish(RowOrder ties, float rank, float farthest) {
    return explainer.measure(() -> search.finish(ties, rank, farthest));
  }
}
