package io.vicinal.flink.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.batch.Batcher;
import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.table.data.RowData;

/**
 * Builds a join's request for one row, and converts the response.
 *
 * @param <I> what Flink hands over for a row
 * @param <Q> a request; it shares no memory with the row, which Flink may use again
 */
interface Lookup<I, Q> extends Serializable {
  /** Called first. Refuses a collection that does not fit. */
  void open(CollectionSchema schema, MetricGroup metrics);

  /**
   * None where it is known that nothing matches. Whatever is wrong with a row is thrown here, so
   * that its error names it, and not another one of its batch. On the task's thread.
   */
  Optional<Q> request(I input);

  /** The most requests of one call. */
  default int batchSize() {
    return Batcher.MAX_REQUESTS;
  }

  /** The rows for each of one or more requests, by one call. On any one thread at a time. */
  List<Collection<RowData>> execute(RemoteCollection collection, List<Q> requests);
}
