package io.vicinal.examples.flinksearch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;

/**
 * Compares a post for which the search found nothing with the originals of its forum that the
 * search may not have seen yet.
 *
 * <p>No span of time says which those are, for a sink may lag for as long as its node is away.
 * Checkpoints do:
 *
 * <ol>
 *   <li>when a checkpoint is complete, the collection has all originals from before its barrier;
 *   <li>the next one begins after that, so the posts behind its barrier are searched for after
 *       that, and these originals can be forgotten when that barrier arrives here;
 *   <li>a job that recovers starts from a complete checkpoint, and so needs no state.
 * </ol>
 *
 * <p>This takes aligned checkpoints, one at a time, as are Flink's defaults; and a search that
 * waits for its answer, since barriers overtake asynchronous calls.
 */
final class RecentOriginals
    implements MapFunction<Verdict, Verdict>, CheckpointedFunction, CheckpointListener {
  private static final long serialVersionUID = 1L;

  /** An original, and the number of the last checkpoint whose barrier came before it. */
  private record Original(Post post, long after) {}

  // Empty when the function is sent to its tasks.
  @SuppressWarnings("serial")
  private final Map<String, Deque<Original>> byForum = new HashMap<>();

  private long lastBarrier;
  private long lastComplete;

  @Override
  public Verdict map(Verdict searched) {
    if (!searched.isOriginal()) {
      return searched;
    }
    Post post = searched.post();
    Deque<Original> recent = byForum.computeIfAbsent(post.forum(), forum -> new ArrayDeque<>());
    for (Original original : recent) {
      if (original.post().distance(post) <= NearDuplicates.MAX_DISTANCE) {
        return new Verdict(post, original.post().id());
      }
    }
    recent.add(new Original(post, lastBarrier));
    return searched;
  }

  @Override
  public void notifyCheckpointComplete(long checkpoint) {
    lastComplete = checkpoint;
  }

  @Override
  public void snapshotState(FunctionSnapshotContext barrier) {
    lastBarrier = barrier.getCheckpointId();
    byForum.values().forEach(recent -> recent.removeIf(each -> each.after() < lastComplete));
    byForum.values().removeIf(Deque::isEmpty);
  }

  @Override
  public void initializeState(FunctionInitializationContext context) {
    // There is none: see above.
  }
}
