package io.vicinal.core.engine;

import io.vicinal.api.SearchExplanation;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A search of one shard, which can be asked for more and more neighbours. For one thread at a time.
 */
public interface ShardSearch extends AutoCloseable {
  /**
   * The nearest rows, nearest first: all, if there are not as many as are wanted.
   *
   * @param open the groups that the rows may be in; all if null
   */
  List<Hit> nearest(int wanted, @Nullable OpenGroups open);

  /** As above, while the caller does something else. */
  default CompletableFuture<List<Hit>> nearestLater(
      int wanted, @Nullable OpenGroups open, Executor searchers) {
    return CompletableFuture.supplyAsync(() -> nearest(wanted, open), searchers);
  }

  /**
   * The version of the records that it sees, if all its rounds see the same. It grows with every
   * change of an open engine.
   */
  default OptionalLong version() {
    return OptionalLong.empty();
  }

  /** Distances computed so far. */
  long distanceComputations();

  /** How each segment was searched the last time, for people. */
  String plan();

  /** How each segment was searched the last time, for a request that is to be explained. */
  List<SearchExplanation.Segment> explanations(int shard);

  /** Ends the search; what it found cannot be read any more. */
  @Override
  void close();
}
