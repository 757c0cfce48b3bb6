package io.vicinal.cluster.search.remote;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.search.remote.ShardRequest.Groups;
import io.vicinal.core.engine.search.FieldMatch;
import io.vicinal.core.engine.search.OpenGroups;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.QueryShare;
import io.vicinal.core.engine.search.RecordHit;
import io.vicinal.core.text.TextStatistics;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.search.PackedVectors;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import io.vicinal.protocol.transport.ProtocolVersion;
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
 * <p>A request for term statistics has the same form, as release 0.3.0 requires: each text is a
 * batch that wants no hits. No request mixes texts to count with batches to search.
 *
 * @param reported whether the response says how current each replica is
 * @param cache whether the cache may be used
 * @param schema as in a {@link ShardRequest}
 * @param observedRecall true if explanations may have it; absent while a node would refuse the key
 * @param observedAt the same for the time of the observed recall
 */
record PeerSearch(
    List<Shard> shards,
    List<Batch> batches,
    boolean reported,
    boolean cache,
    @Nullable SchemaRef schema,
    @Nullable Boolean observedRecall,
    @Nullable Boolean observedAt) {
  /** The version of the clients' protocol whose explanations the asking node can read. */
  ProtocolVersion explanationVersion() {
    if (Boolean.TRUE.equals(observedAt)) {
      return ProtocolVersion.EXTENSIBLE;
    }
    return Boolean.TRUE.equals(observedRecall) ? ProtocolVersion.SCHEMA_IDS : ProtocolVersion.FIRST;
  }

  /** A shard, and the state of it to read, as in a {@link ShardRequest}. */
  record Shard(
      int number,
      UUID group,
      long atLeast,
      @Nullable SnapshotResponse snapshot,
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
          options(request, schema),
          batch.size(),
          batch.wanted(),
          open == null ? null : Groups.of(open, groupBy(request), new RecordCodec(schema)),
          batch.shards().orElse(null),
          batch.share().fraction(),
          batch.statistics());
    }

    static Batch of(FieldMatch text, CollectionSchema schema) {
      SearchRequest request = SearchRequest.nearest(text.field(), text.query(), 1);
      request =
          text.counted(schema).flatMap(some -> text.filter()).map(request::where).orElse(request);
      return new Batch(options(request, schema), 1, 0, null, null, 1, null);
    }

    private static SearchOptions options(SearchRequest request, CollectionSchema schema) {
      return SearchOptions.of(request.returning(RecordHit.fields(request, schema)));
    }

    FieldMatch toMatch(CollectionSchema schema) {
      SearchRequest request = search.toRequest(schema, search.query(schema).orElseThrow());
      request.check(schema);
      return FieldMatch.of(request).orElseThrow();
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

  /** Whether the request is for term statistics instead of hits. */
  boolean asksForStatistics() {
    return !batches.isEmpty() && batches.get(0).wanted() == 0;
  }

  /** The request for the term statistics of some texts. */
  static ByteBuffer encodeStatistics(List<RemoteTarget> targets, List<FieldMatch> texts) {
    CollectionSchema schema = targets.get(0).reader().schema();
    return encode(
        targets, texts.stream().map(text -> Batch.of(text, schema)).toList(), List.of(), false);
  }

  /** The request for the hits of some batches. */
  static ByteBuffer encode(List<RemoteTarget> targets, Collection<QueryBatch> batches) {
    CollectionSchema schema = targets.get(0).reader().schema();
    List<SearchQuery> queries = new ArrayList<>();
    batches.forEach(batch -> queries.addAll(batch.queries()));
    return encode(
        targets,
        batches.stream().map(batch -> Batch.of(batch, schema)).toList(),
        queries,
        batches.stream().anyMatch(batch -> batch.request().explained()));
  }

  private static ByteBuffer encode(
      List<RemoteTarget> targets,
      List<Batch> batches,
      List<SearchQuery> queries,
      boolean isExplained) {
    RemoteTarget first = targets.get(0);
    boolean wantsRecall =
        isExplained && first.replicas().features().allows(Feature.OBSERVED_RECALL);
    boolean wantsTime = isExplained && first.replicas().features().allows(Feature.RECALL_TIMES);
    PeerSearch document =
        new PeerSearch(
            targets.stream().map(RemoteTarget::document).toList(),
            batches,
            first.trace().isReported(),
            first.trace().usesCache(),
            first.schema(),
            wantsRecall ? true : null,
            wantsTime ? true : null);
    ByteBuffer body = ShardMessage.of(document, PackedVectors.encode(queries)).encode();
    return new PeerRequest(PeerRequest.Kind.SEARCH, first.replicas().group(), body).encode();
  }
}
