package io.vicinal.flink.transaction;

import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discards what earlier attempts of a job have staged for checkpoints that never completed. For the
 * thread of the {@link Sequencer}.
 *
 * <p>It lists the owner's parts when the task starts. Flink triggers no checkpoint before all tasks
 * run, so when the first one of this attempt has completed, each of them
 *
 * <ol>
 *   <li>is of this attempt, and has arrived before the barrier: it is taken off the list; or
 *   <li>is of the restored state, and was committed before its committer ran; or
 *   <li>is in a savepoint after that state, which Flink neither commits nor recovers from; or
 *   <li>is in no state at all.
 * </ol>
 *
 * <p>The third kind has to stay, for a sink with a new id takes a part that is gone for committed.
 * So a savepoint with such parts leaves a <em>mark</em> on the node, an empty part, until a later
 * checkpoint has them too. An attempt that finds a mark which its state does not know lists
 * nothing.
 *
 * <p>A zombie may list the parts of its successor, but completes no checkpoint after that.
 */
final class OrphanCleanup {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanCleanup.class);

  /** Stands for the checkpoint whose barrier is yet to come. */
  private static final long NEXT = Long.MAX_VALUE;

  private final Target target;
  private final Patience patience;
  private final PartOwner ofBatches;
  private final PartOwner ofMarks;

  /** Parts, each with the checkpoint after whose completion it is discarded. */
  private final Map<StagedPart, Long> due = new HashMap<>();

  /** The checkpoint of the owner's last batch. */
  private long lastFilled;

  private long lastCompleted;

  OrphanCleanup(Target target, Patience patience, PartOwner owner) {
    this.target = target;
    this.patience = patience;
    this.ofBatches = owner;
    this.ofMarks = new PartOwner(owner.name() + "/savepoints");
  }

  /** Before the task runs, with what {@link #atBarrier} gave for the restored state. */
  void begin(Iterable<StagedPart> restored) throws InterruptedException {
    restored.forEach(part -> due.put(part, NEXT));
    try (RetryingClient calls = once()) {
      calls.call(collection -> list(collection.staging())).forEach(part -> due.put(part, NEXT));
    } catch (VicinalException e) {
      LOG.warn("what earlier attempts have staged is not known, and stays: {}", e.getMessage());
    }
  }

  private List<StagedPart> list(Staging staging) {
    if (due.keySet().containsAll(staging.partsOf(ofMarks))) {
      return staging.partsOf(ofBatches);
    }
    LOG.warn("what earlier attempts have staged stays: a savepoint of theirs may need it");
    return List.of();
  }

  /** A writer of this attempt has handed on a part. */
  void keep(StagedPart part) {
    due.remove(part);
    if (ofBatches.owns(part)) {
      lastFilled = NEXT;
    }
  }

  /**
   * Before {@link #atBarrier}, if that is a savepoint's.
   *
   * @param keepFor as long as batches are kept
   * @throws VicinalException if it needs a mark and gets none: then it must not complete
   */
  void markSavepoint(Duration keepFor) throws InterruptedException {
    if (lastFilled <= lastCompleted) {
      return;
    }
    try (RetryingClient calls = new RetryingClient(target, patience)) {
      StagedPart mark =
          calls.call(collection -> collection.staging().ownedBy(ofMarks).stage(List.of(), keepFor));
      due.put(mark, NEXT);
    }
  }

  /** What is left to discard, for the state: the job may end before it hears of the completion. */
  List<StagedPart> atBarrier(long checkpoint) {
    lastFilled = Math.min(lastFilled, checkpoint);
    due.replaceAll((part, after) -> Math.min(after, checkpoint));
    return List.copyOf(due.keySet());
  }

  /** Discards what is due; if the node does not, the next checkpoint tries again. */
  void completed(long checkpoint) throws InterruptedException {
    lastCompleted = Math.max(lastCompleted, checkpoint);
    List<StagedPart> parts =
        due.entrySet().stream()
            .filter(entry -> entry.getValue() <= checkpoint)
            .map(Map.Entry::getKey)
            .limit(Staging.MAX_PARTS)
            .toList();
    if (parts.isEmpty()) {
      return;
    }
    try (RetryingClient calls = once()) {
      calls.run(collection -> collection.staging().discard(parts));
      parts.forEach(due::remove);
      LOG.info(
          "up to {} orphaned batches are discarded after checkpoint {}", parts.size(), checkpoint);
    } catch (VicinalException e) {
      LOG.warn(
          "up to {} orphaned batches stay until the next checkpoint: {}",
          parts.size(),
          e.getMessage());
    }
  }

  /** No job waits for a node just to tidy it. */
  private RetryingClient once() {
    return new RetryingClient(target, new Patience(Duration.ZERO, patience.requestTimeout()));
  }
}
