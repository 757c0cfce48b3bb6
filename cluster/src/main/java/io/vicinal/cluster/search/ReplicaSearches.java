package io.vicinal.cluster.search;

import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.shard.ReplicaState;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.collection.CollectionReader;
import io.vicinal.core.engine.search.ShardSearcher;
import java.util.Optional;

/** The searches of one open replica, which go through the cache of its node. Thread safe. */
public final class ReplicaSearches {
  private final SearchCache cache;
  private final Optional<String> node;
  private final ReplicatedLog log;

  /** Stands for the replica in the cache, and keeps nothing of it in memory. */
  private final Object identity = new Object();

  /** The schema says which columns the names in a request mean. */
  private record Scope(Object replica, SchemaRef schema) {}

  /**
   * The searches of the replica that has that log.
   *
   * @param node its name; empty for a node alone
   */
  public ReplicaSearches(SearchCache cache, Optional<String> node, ReplicatedLog log) {
    this.cache = cache;
    this.node = node;
    this.log = log;
  }

  /** See {@link ShardAccess#openSearcher}. */
  public ShardSearcher open(CollectionReader reader, SearchTrace trace) {
    if (trace.isReported()) {
      trace.answeredBy(node.map(name -> ReplicaState.of(name, log)).orElse(ReplicaState.ALONE));
    }
    return cache.around(reader.openSearcher(), new Scope(identity, reader.version().ref()), trace);
  }

  /** Frees its answers in the cache. */
  public void forget() {
    cache.forget(key -> key instanceof Scope scope && scope.replica().equals(identity));
  }
}
