package io.vicinal.cluster.search.remote;

import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.core.engine.collection.ShardReader;
import org.jspecify.annotations.Nullable;

/** A shard on other nodes, as one round of a search asks for it. */
public final class RemoteTarget {
  private final int number;
  private final RemoteReader reader;
  private final ShardRequest state;
  private final SearchTrace trace;

  RemoteTarget(int number, RemoteReader reader, ShardRequest state, SearchTrace trace) {
    this.number = number;
    this.reader = reader;
    this.state = state;
    this.trace = trace;
  }

  /** The shard of that number, by a reader of its {@link RemoteShardReads}. */
  public static RemoteTarget of(int number, ShardReader reader, SearchTrace trace) {
    return ((RemoteReader) reader).target(number, trace);
  }

  int number() {
    return number;
  }

  RemoteReader reader() {
    return reader;
  }

  ReplicaClient replicas() {
    return reader.replicas();
  }

  SearchTrace trace() {
    return trace;
  }

  /** See {@link ShardRequest#schema}. */
  @Nullable SchemaRef schema() {
    return state.schema();
  }

  PeerSearch.Shard document() {
    return new PeerSearch.Shard(
        number, replicas().group(), state.atLeast(), state.snapshot(), state.commit());
  }

  /** Notes the replica that answered, if it said so. */
  void answeredBy(ShardResponse.@Nullable Origin origin) {
    if (origin != null) {
      trace.answeredBy(origin.replica());
    }
    if (origin == null || origin.searched()) {
      trace.searched();
    }
  }
}
