package io.vicinal.cluster.search.remote;

import io.vicinal.core.engine.search.ResultMerge;
import io.vicinal.core.transaction.ReadOvertakenException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Holds one node's results for some shards, as bytes until the call's thread merges them. */
public final class PeerResults<R> {
  private final List<RemoteTarget> shards;
  private final Consumer<ResultMerge<R>> decoding;

  PeerResults(List<RemoteTarget> shards, Consumer<ResultMerge<R>> decoding) {
    this.shards = shards;
    this.decoding = decoding;
  }

  /**
   * Merges answers, so that each shard counts once: after a hedge, it may have answered both alone
   * and with others.
   *
   * @throws ReadOvertakenException if a shard was read at another commit number than was asked for
   */
  public static <R> void addAll(List<PeerResults<R>> answers, ResultMerge<R> merge) {
    List<PeerResults<R>> widestFirst = new ArrayList<>(answers);
    widestFirst.sort(Comparator.comparingInt(answer -> -answer.shards.size()));
    Set<RemoteTarget> merged = new HashSet<>();
    for (PeerResults<R> answer : widestFirst) {
      if (merged.addAll(answer.shards)) {
        answer.decoding.accept(merge);
      }
    }
  }
}
