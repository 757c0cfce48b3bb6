package io.vicinal.cluster.shared.store;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.shared.JobFolder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts what holds a folder of the store in the memory of this node: an open evicted file, or a
 * reference that is being written. It also remembers the holds that have ended lately, so that a
 * census misses none between its two rounds. Thread safe.
 */
public final class FolderHolds {
  /** A census fails, and is repeated, if more holds than these end during it. */
  private static final int MOST_REMEMBERED = 4096;

  private final UUID run = UUID.randomUUID();
  private final Map<JobFolder, Integer> counts = new HashMap<>();
  private final Deque<JobFolder> ended = new ArrayDeque<>();
  private long endedCount;

  /** Names a moment in one run of a node by the number of holds that had ended. */
  public record Mark(UUID run, long ended) {}

  /** Holds a folder during some work. */
  public void during(JobFolder folder, Runnable work) {
    begin(folder);
    try {
      work.run();
    } finally {
      end(folder);
    }
  }

  public synchronized void begin(JobFolder folder) {
    counts.merge(folder, 1, Integer::sum);
  }

  public synchronized void end(JobFolder folder) {
    if (counts.computeIfPresent(folder, (any, count) -> count == 1 ? null : count - 1) == null) {
      endedCount++;
      ended.addFirst(folder);
      if (ended.size() > MOST_REMEMBERED) {
        ended.removeLast();
      }
    }
  }

  public synchronized Mark mark() {
    return new Mark(run, endedCount);
  }

  /**
   * The folders that were held at any time since a mark.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if that is no longer known
   */
  public synchronized Set<JobFolder> heldSince(Mark mark) {
    long since = endedCount - mark.ended();
    if (!mark.run().equals(run) || since > ended.size()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the node has restarted, or replaced many segments, meanwhile");
    }
    return Stream.concat(counts.keySet().stream(), ended.stream().limit(since))
        .collect(Collectors.toSet());
  }
}
