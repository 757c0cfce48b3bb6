package io.vicinal.cluster.search.remote;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.search.remote.ShardRequest.Groups;
import io.vicinal.core.engine.search.OpenGroups;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.QueryShare;
import io.vicinal.core.engine.search.RecordHit;
import io.vicinal.core.text.TextStatistics;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.search.PackedVectors;
import io.vicinal.protocol.snapshot.SnapshotDocument;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The document of a request to search some shards of one collection. The dense queries of all
 * batches follow it as {@link PackedVectors}. The response is a {@link PeerSearchResponse}.
 *
 * @param reported whether the response says how current each replica is
 * @param cache whether the cache may be used
 * @param schema as in a {@link ShardRequest}
 * @param observedRecall true if explanations may have it; absent while a node would refuse the key
 */
record PeerSearch(
    List<Shard> shards,
    List<Batch> batches,
    boolean reported,
    boolean cache,
    @Nullable SchemaRef schema,
    @Nullable Boolean observedRecall) {

  /** A shard, and the state of it to read, as in a {@link ShardRequest}. */
  record Shard(
      int number,
      UUID group,
      long atLeast,
      @Nullable SnapshotDocument snapshot,
      @Nullable Long commit) {}

  /** A {@link QueryBatch}, with the number of its queries in their place. */
  record Batch(
      SearchOptions search,
      int queries,
      int wanted,
      @Nullable Groups groups,
      @Nullable Set<Integer> shards,
      double share,
      @Nullable TextStatistics statistics) {

    static Batch of(QueryBatch batch, CollectionSchema schema) {
      SearchRequest request = batch.request().withQuery(batch.queries().get(0));
      OpenGroups open = batch.open();
      return new Batch(
          SearchOptions.of(request.returning(RecordHit.fields(request, schema))),
          batch.size(),
          batch.wanted(),
          open == null ? null : Groups.of(open, groupBy(request), new RecordCodec(schema)),
          batch.shards().orElse(null),
          batch.share().fraction(),
          batch.statistics());
    }

    /**
     * Reads its queries from the position of a buffer on; any but a dense one is among the options.
     */
    QueryBatch toBatch(ByteBuffer vectors, CollectionSchema schema) {
      List<SearchQuery> read = new ArrayList<>();
      search.query(schema).ifPresent(read::add);
      while (read.size() < queries) {
        read.add(PackedVectors.next(vectors, search.vectorField(schema).dimension()));
      }
      SearchRequest request = search.toRequest(schema, read.get(0));
      request.check(schema);
      OpenGroups open =
          groups == null ? null : groups.toGroups(groupBy(request), new RecordCodec(schema));
      return new QueryBatch(
          request,
          read,
          wanted,
          open,
          Optional.ofNullable(shards),
          new QueryShare(share),
          read.size(),
          statistics);
    }

    private static String groupBy(SearchRequest request) {
      return request.selection().grouping().orElseThrow().attribute();
    }
  }

  /** The request for some batches. */
  static ByteBuffer encode(List<RemoteTarget> targets, Collection<QueryBatch> batches) {
    RemoteTarget first = targets.get(0);
    boolean isExplained = batches.stream().anyMatch(batch -> batch.request().explained());
    PeerSearch document =
        new PeerSearch(
            targets.stream().map(RemoteTarget::document).toList(),
            batches.stream().map(batch -> Batch.of(batch, first.reader().schema())).toList(),
            first.trace().isReported(),
            first.trace().usesCache(),
            first.schema(),
            (isExplained && first.replicas().features().allows(Feature.OBSERVED_RECALL))
                ? true
                : null);
    List<SearchQuery> queries = new ArrayList<>();
    batches.forEach(batch -> queries.addAll(batch.queries()));
    ByteBuffer body = ShardMessage.of(document, PackedVectors.encode(queries)).encode();
    return new PeerRequest(PeerRequest.Kind.SEARCH, first.replicas().group(), body).encode();
  }
}
