package io.vicinal.spark.neighbors.index;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.SearchOptions;
import java.util.List;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * The way of a task to an index: batches of queries go in, and batches of neighbours come out in
 * their order, as of a {@link io.vicinal.client.NeighborStream}. For one thread.
 */
public interface SearchChannel extends AutoCloseable {
  /**
   * A batch of neighbours, valid until the next.
   *
   * @param neighbors in the {@link io.vicinal.protocol.NearestColumns}, mostly the same root
   * @param queries how many have been answered, from the first on
   * @param distances computed for this batch
   */
  record Answer(VectorSchemaRoot neighbors, long queries, long distances) {}

  /** That of the collection. */
  CollectionSchema schema();

  /**
   * Says what is wanted of all queries, before the first is sent.
   *
   * @param keywords null if they have no texts
   */
  void begin(SearchOptions options, @Nullable KeywordOptions keywords, QueryConditions conditions);

  /** Sends one query or more. */
  void send(List<NearestQuery> queries);

  /** Says that no more are sent. */
  void finishSending();

  /** Waits for the next answer, while one is owed. */
  Answer receive();

  /** One search beside the batches. */
  SearchResult search(SearchRequest request);

  @Override
  void close();
}
