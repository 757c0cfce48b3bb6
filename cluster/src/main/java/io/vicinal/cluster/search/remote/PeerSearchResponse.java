package io.vicinal.cluster.search.remote;

import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.SearchExplanation;
import io.vicinal.core.engine.search.Hit;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.RecordHit;
import io.vicinal.core.engine.search.ResultMerge;
import io.vicinal.core.engine.search.ShardPlan;
import io.vicinal.core.text.TextStatistics;
import io.vicinal.protocol.json.RecurringJson;
import io.vicinal.protocol.search.ExplanationJson;
import io.vicinal.protocol.search.PackedNeighbors;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The document of the response to a {@link PeerSearch}, whose shards the node has merged. For each
 * batch that was searched there follow, little-endian:
 *
 * <pre>
 * the {@link PackedNeighbors} of all its queries
 * for each query, hits: int32, horizon: float32, distance computations: int64, plans: int32
 * </pre>
 *
 * @param shards in the order of the request
 * @param plans the different plans that queries had, which refer to them by position
 * @param statistics of each text; absent unless the request was for term statistics
 */
record PeerSearchResponse(
    List<Shard> shards, List<List<Plan>> plans, @Nullable List<TextStatistics> statistics) {
  private static final int QUERY_BYTES = 2 * Integer.BYTES + Float.BYTES + Long.BYTES;
  private static final RecurringJson<PeerSearchResponse> PARSED =
      ShardMessage.recurring(PeerSearchResponse.class);

  /** The commit number at which a shard was read, and by which replica. */
  record Shard(long commit, ShardResponse.@Nullable Origin origin) {}

  /** A {@link ShardPlan}. */
  record Plan(int shard, String text, @Nullable ExplanationJson explanation) {
    static Plan of(ShardPlan plan, ProtocolVersion version) {
      if (plan.segments().isEmpty()) {
        return new Plan(plan.shard(), plan.text(), null);
      }
      ExplanationJson all = ExplanationJson.of(new SearchExplanation(1, plan.segments()));
      return new Plan(plan.shard(), plan.text(), all.readableIn(version));
    }

    ShardPlan toPlan() {
      return new ShardPlan(
              shard, text, explanation == null ? List.of() : explanation.toExplanation().segments())
          .ofShard(shard);
    }
  }

  static ShardMessage encodeStatistics(List<Shard> shards, List<TextStatistics> statistics) {
    return ShardMessage.of(
        new PeerSearchResponse(shards, List.of(), statistics), ShardMessage.NOTHING);
  }

  static List<TextStatistics> decodeStatistics(ShardMessage message, List<RemoteTarget> targets) {
    return Objects.requireNonNull(read(message, targets).statistics);
  }

  /** Parses a response, checks the commit of each shard, and notes the replicas that answered. */
  private static PeerSearchResponse read(ShardMessage message, List<RemoteTarget> targets) {
    PeerSearchResponse response = message.as(PARSED);
    for (int i = 0; i < targets.size(); i++) {
      targets.get(i).reader().requireAt(response.shards.get(i).commit());
      targets.get(i).answeredBy(response.shards.get(i).origin());
    }
    return response;
  }

  /** Reads the records of the hits, and charges them and the message to the current request. */
  static ShardMessage encode(
      List<Shard> shards,
      List<QueryBatch> batches,
      List<Hits> found,
      Function<Projection, RowMessages> rows,
      ProtocolVersion version) {
    Map<List<ShardPlan>, Integer> plans = new LinkedHashMap<>();
    List<ByteBuffer> parts = new ArrayList<>();
    Iterator<Hits> queries = found.iterator();
    for (QueryBatch batch : batches) {
      List<Neighbor> neighbors = new ArrayList<>();
      ByteBuffer counts =
          ByteBuffer.allocate(QUERY_BYTES * batch.size()).order(ByteOrder.LITTLE_ENDIAN);
      while (counts.hasRemaining()) {
        Hits hits = queries.next();
        hits.nearest().forEach(hit -> neighbors.add(new Neighbor(hit.read(), hit.distance())));
        counts
            .putInt(hits.nearest().size())
            .putFloat(hits.horizon())
            .putLong(hits.distanceComputations());
        counts.putInt(plans.computeIfAbsent(hits.plans(), each -> plans.size()));
      }
      parts.add(rows.apply(batch.request().projection()).pack(neighbors));
      parts.add(counts.flip());
    }
    ByteBuffer data =
        ByteBuffer.allocate(Math.toIntExact(parts.stream().mapToLong(ByteBuffer::remaining).sum()));
    parts.forEach(data::put);
    List<List<Plan>> documents =
        plans.keySet().stream()
            .map(each -> each.stream().map(plan -> Plan.of(plan, version)).toList())
            .toList();
    return ShardMessage.of(new PeerSearchResponse(shards, documents, null), data.flip());
  }

  /**
   * Adds the hits of a response to a merge.
   *
   * @param batches that were sent, by the number of their first query in the merge
   */
  static void decode(
      ShardMessage message,
      List<RemoteTarget> targets,
      Map<Integer, QueryBatch> batches,
      ResultMerge<Hits> merge) {
    PeerSearchResponse response = read(message, targets);
    List<List<ShardPlan>> plans =
        response.plans.stream().map(each -> each.stream().map(Plan::toPlan).toList()).toList();
    ByteBuffer data = message.rest().slice().order(ByteOrder.LITTLE_ENDIAN);
    batches.forEach(
        (first, batch) -> merge.add(first, decode(data, batch, plans, targets.get(0).reader())));
  }

  private static List<Hits> decode(
      ByteBuffer data, QueryBatch batch, List<List<ShardPlan>> plans, RemoteReader reader) {
    Iterator<Neighbor> neighbors =
        reader.messages(RecordHit.fields(batch.request(), reader.schema())).unpack(data).iterator();
    List<Hits> found = new ArrayList<>(batch.size());
    while (found.size() < batch.size()) {
      List<Hit> hits = new ArrayList<>();
      for (int left = data.getInt(); left > 0; left--) {
        Neighbor next = neighbors.next();
        hits.add(new RecordHit(next.distance(), next.record(), batch.request(), reader.schema()));
      }
      found.add(new Hits(hits, data.getFloat(), data.getLong(), plans.get(data.getInt())));
    }
    return found;
  }
}
