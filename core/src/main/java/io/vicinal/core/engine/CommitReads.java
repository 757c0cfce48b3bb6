package io.vicinal.core.engine;

import io.vicinal.core.ledger.CommitRange;
import io.vicinal.core.ledger.ReadOvertakenException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads of a shard at a commit number, so that reads of several can agree on one. Thread safe. */
public final class CommitReads {
  private final EngineState state;
  private final CollectionReader present;
  private volatile @Nullable Known known;
  private volatile CompletableFuture<Void> nextStep = new CompletableFuture<>();

  private record Known(long commit, CollectionReader reader) {}

  CommitReads(EngineState state, CollectionReader present) {
    this.state = state;
    this.present = present;
  }

  /** Where the shard can be read now. */
  public CommitRange range() {
    return state.history().range(state.ledger());
  }

  /** Completes when the shard has applied a commit; never, if it is closed before. */
  public CompletableFuture<Void> reached(long commit) {
    CompletableFuture<Void> next = nextStep;
    return state.ledger().visible() >= commit
        ? CompletableFuture.completedFuture(null)
        : next.thenCompose(nothing -> reached(commit));
  }

  /** For the thread that applies the entries. */
  void stepApplied() {
    CompletableFuture<Void> awaited = nextStep;
    nextStep = new CompletableFuture<>();
    awaited.complete(null);
  }

  /**
   * Reads of the latest state that has a commit and not the next. They throw {@link
   * ReadOvertakenException} unless it is {@link #reached} and still kept.
   */
  public CollectionReader reader(long commit) {
    Known last = known;
    if (last == null || last.commit() != commit) {
      last = new Known(commit, present.of(() -> acquire(commit)));
      known = last;
    }
    return last.reader();
  }

  private EngineView acquire(long commit) {
    EngineView view = state.acquire();
    long found = view.ledger().visible();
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
