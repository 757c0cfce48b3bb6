package io.vicinal.core.engine.recall;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.IndexEffort;
import java.util.List;

/** Lets a check of recall search one state of a shard. */
public interface CheckedShard extends AutoCloseable {
  /** The version of the schema in which its requests name their fields. */
  SchemaVersion schema();

  /** All segments of that state. */
  List<SegmentView> segments();

  /**
   * Searches some segments on the calling thread, without counting the queries as real ones.
   * Returns the distances of each query's hits, ascending.
   */
  List<double[]> distances(
      List<SegmentView> segments,
      SearchRequest request,
      List<DenseVector> queries,
      IndexEffort effort);

  @Override
  void close();
}
