package io.vicinal.core.engine.collection;

import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.core.transaction.ReadOvertakenException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a shard at a commit number, so that a read of several shards sees one commit. Thread safe.
 */
public final class CommitReads {
  private final EngineState state;
  private final CollectionReader present;
  private final Map<Long, CompletableFuture<Void>> awaited = new ConcurrentHashMap<>();
  private volatile @Nullable Known known;

  private record Known(long commit, CollectionReader reader) {}

  CommitReads(EngineState state, CollectionReader present) {
    this.state = state;
    this.present = present;
  }

  /** Where the shard can be read now. */
  public CommitRange range() {
    return state.history().range(state.transactions());
  }

  /**
   * Completes when the shard has applied a commit; never, if it is closed before. All who wait for
   * the same commit share the future, so that a stalled shard keeps nothing for each: callers must
   * not complete it.
   */
  public CompletableFuture<Void> reached(long commit) {
    if (state.transactions().visible() >= commit) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> event = awaited.computeIfAbsent(commit, c -> new CompletableFuture<>());
    // It may have been applied since the look above.
    announce();
    return event;
  }

  /** Tells those who wait for a commit that has been applied. */
  void announce() {
    long visible = state.transactions().visible();
    awaited.forEach((commit, event) -> {
      if (commit <= visible && awaited.remove(commit, event)) {
        event.complete(null);
      }
    });
  }

  /**
   * Reads of the latest state that has a commit and not the next. They throw {@link
   * ReadOvertakenException} unless it is {@link #reached} and still kept.
   */
  public CollectionReader reader(long commit) {
    Known last = known;
    if (last == null || last.commit() != commit) {
      last = new Known(commit, present.of(() -> state.damage().admit(acquire(commit))));
      known = last;
    }
    return last.reader();
  }

  private EngineView acquire(long commit) {
    EngineView view = state.acquire();
    long found = view.transactions().visible();
    if (found == commit) {
      return view;
    }
    view.close();
    return state
        .history()
        .acquire(commit)
        .orElseThrow(() -> new ReadOvertakenException(commit, found));
  }

  /** Lets go of the memory of the states before a commit. */
  public void forgetBefore(long commit) {
    state.history().forgetBefore(commit);
  }
}
