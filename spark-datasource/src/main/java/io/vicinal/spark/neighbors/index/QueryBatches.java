package io.vicinal.spark.neighbors.index;

import io.vicinal.client.NeighborStream;
import io.vicinal.protocol.NearestQuery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;

/**
 * Sends queries in batches, a few ahead of their answers so that the index always has work, and
 * keeps their rows until they are joined.
 */
final class QueryBatches {
  private static final int AHEAD = NeighborStream.MAX_UNANSWERED - 1;

  private final Iterator<InternalRow> rows;
  private final SearchChannel channel;
  private final Function<InternalRow, @Nullable NearestQuery> requests;
  private final int batchRows;
  private final ArrayDeque<Query> waiting = new ArrayDeque<>();
  private final ArrayDeque<Long> batchEnds = new ArrayDeque<>();
  private long sent;
  private boolean finished;

  /**
   * A row that waits for its neighbours.
   *
   * @param request what was sent for it; null if it can have no neighbours
   * @param number the place of that among all that were sent
   */
  record Query(InternalRow row, @Nullable NearestQuery request, long number) {}

  QueryBatches(
      Iterator<InternalRow> rows,
      SearchChannel channel,
      Function<InternalRow, @Nullable NearestQuery> requests,
      int batchRows) {
    this.rows = rows;
    this.channel = channel;
    this.requests = requests;
    this.batchRows = batchRows;
  }

  /** The row that is to be joined next, or null after the last. Sends what may be sent. */
  @Nullable Query next(long answered) {
    while (!batchEnds.isEmpty() && batchEnds.peek() <= answered) {
      batchEnds.remove();
    }
    while (!finished && batchEnds.size() < AHEAD && waiting.size() < AHEAD * batchRows) {
      sendBatch();
    }
    return waiting.poll();
  }

  private void sendBatch() {
    List<NearestQuery> batch = new ArrayList<>();
    // Rows without a request are bounded as well: they wait behind those that have one.
    for (int taken = 0; taken < batchRows && rows.hasNext(); taken++) {
      // Spark's iterators use one row object again and again.
      InternalRow row = rows.next().copy();
      NearestQuery request = requests.apply(row);
      waiting.add(new Query(row, request, sent + batch.size()));
      if (request != null) {
        batch.add(request);
      }
    }
    if (!batch.isEmpty()) {
      channel.send(batch);
      sent += batch.size();
      batchEnds.add(sent);
    }
    if (!rows.hasNext()) {
      finished = true;
      channel.finishSending();
    }
  }
}
