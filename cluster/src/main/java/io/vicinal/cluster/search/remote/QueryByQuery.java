package io.vicinal.cluster.search.remote;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.search.remote.ShardRequest.Nearest;
import io.vicinal.cluster.search.remote.ShardRequest.Operation;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.search.Hit;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.RecordHit;
import io.vicinal.core.engine.search.ResultMerge;
import io.vicinal.core.engine.search.ShardPlan;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.protocol.search.PackedVectors;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Searches as release 0.1.0 sends and answers them, with a request for each query and shard. Used
 * until all nodes are upgraded.
 */
final class QueryByQuery {
  private QueryByQuery() {}

  /**
   * Sends each query when the one before is answered.
   *
   * @param batches by the number of their first query
   */
  static CompletableFuture<PeerResults<Hits>> ask(
      RemoteTarget target, Map<Integer, QueryBatch> batches) {
    RequestMeter meter = RequestMeter.current();
    TraceContext context = TraceContext.current();
    Boolean cache =
        (target.trace().isReported() && target.replicas().features().allows(Feature.ORIGINS))
            ? target.trace().usesCache()
            : null;
    List<Consumer<ResultMerge<Hits>>> answers = new ArrayList<>();
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (Map.Entry<Integer, QueryBatch> entry : batches.entrySet()) {
      QueryBatch batch = entry.getValue();
      PeerSearch.Batch options = PeerSearch.Batch.of(batch, target.reader().schema());
      Nearest question = new Nearest(options.search(), options.wanted(), options.groups(), cache);
      for (int i = 0; i < batch.size(); i++) {
        int place = entry.getKey() + i;
        List<SearchQuery> query = List.of(batch.queries().get(i));
        Supplier<CompletableFuture<ReplicaClient.Answer>> ask =
            () -> target.reader().ask(Operation.NEAREST, question, PackedVectors.encode(query));
        last =
            last.thenCompose(before -> context.call(ask))
                .thenAccept(answer -> {
                  meter.requireWanted();
                  meter.take(answer.message().rest().remaining());
                  answers.add(merge ->
                      merge.add(place, List.of(decode(answer.message(), batch.request(), target))));
                });
      }
    }
    return last.thenApply(done ->
        new PeerResults<>(List.of(target), merge -> answers.forEach(each -> each.accept(merge))));
  }

  private static Hits decode(ShardMessage message, SearchRequest request, RemoteTarget target) {
    CollectionSchema schema = target.reader().schema();
    ShardResponse.Nearest found = message.as(ShardResponse.Nearest.class);
    target.answeredBy(found.origin());
    List<Hit> hits =
        target
            .reader()
            .messages(RecordHit.fields(request, schema))
            .decodeHits(message.rest())
            .stream()
            .<Hit>map(row -> new RecordHit(row.distance(), row.record(), request, schema))
            .toList();
    ShardPlan plan =
        new PeerSearchResponse.Plan(target.number(), found.plan(), found.explanation()).toPlan();
    return new Hits(hits, Hits.COMPLETE, found.distanceComputations(), List.of(plan));
  }

  /** Answers one query, which follows the document if it is dense. */
  static ShardMessage answer(
      ShardRequest question,
      ByteBuffer vector,
      ShardAccess shard,
      ShardReader reader,
      CollectionSchema schema,
      DatabaseMemory memory) {
    Nearest call = question.arguments(Nearest.class);
    SearchTrace trace =
        new SearchTrace(
            call.cache() != null,
            question.snapshot() == null && (call.cache() == null || call.cache()));
    QueryBatch batch =
        new PeerSearch.Batch(call.search(), 1, call.wanted(), call.groups(), null, 1, null)
            .toBatch(vector, schema);
    try (ShardSearcher searcher = shard.openSearcher(reader, trace).orElseThrow()) {
      Hits hits = searcher.nearest(batch).get(0);
      PeerSearchResponse.Plan plan =
          PeerSearchResponse.Plan.of(hits.plans().get(0), ProtocolVersion.FIRST);
      return ShardMessage.of(
          new ShardResponse.Nearest(
              hits.nearest().size(),
              hits.distanceComputations(),
              plan.text(),
              plan.explanation(),
              ShardResponse.Origin.of(trace)),
          new RowMessages(schema, batch.request().projection(), memory).encodeHits(hits.nearest()));
    }
  }
}
