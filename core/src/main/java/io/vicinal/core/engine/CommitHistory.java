package io.vicinal.core.engine;

import io.vicinal.core.ledger.CommitRange;
import io.vicinal.core.ledger.Ledger;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The last view before each of the latest commits of a shard, for reads that find other shards not
 * so far yet. Readers take no lock.
 *
 * <p>A view is kept, and a write noted, before the view after it is published. So whoever has seen
 * a view finds here all that came before it.
 */
final class CommitHistory {
  private static final int MOST_VIEWS = 64;

  private final ConcurrentSkipListMap<Long, EngineView> views = new ConcurrentSkipListMap<>();
  private volatile long lastWrittenAt;

  /** Takes over the last view of its commit number. */
  void keep(EngineView view) {
    views.put(view.ledger().visible(), view);
    if (views.size() > MOST_VIEWS) {
      forgetBefore(Objects.requireNonNullElse(views.ceilingKey(0L), 0L) + 1);
    }
  }

  /** Notes a write that is no commit: the views of earlier commit numbers lack it. */
  void writtenAt(long commit) {
    lastWrittenAt = commit;
  }

  /** Where a shard with that ledger can be read. */
  CommitRange range(Ledger ledger) {
    long kept = Objects.requireNonNullElse(views.ceilingKey(0L), ledger.visible());
    return new CommitRange(
        Math.min(ledger.visible(), Math.max(kept, lastWrittenAt)),
        ledger.visible(),
        ledger.promised());
  }

  /** The view of a commit number, which the caller closes, if it is still there. */
  Optional<EngineView> acquire(long commit) {
    return Optional.ofNullable(views.get(commit)).filter(EngineView::tryRetain);
  }

  void forgetBefore(long commit) {
    NavigableMap<Long, EngineView> old = views.headMap(commit);
    for (var first = old.pollFirstEntry(); first != null; first = old.pollFirstEntry()) {
      first.getValue().close();
    }
  }
}
