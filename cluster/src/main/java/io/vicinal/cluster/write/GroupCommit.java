package io.vicinal.cluster.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.SlicedEntry;
import io.vicinal.cluster.raft.entry.WriteOutcomes;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.write.BatchOutcome;
import io.vicinal.core.engine.write.EntryBatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Combines the writes of many callers into few entries of a Raft log.
 *
 * <p>An entry costs one sync, whatever its size. A write is submitted at once only while fewer than
 * {@value #WINDOW} entries are in flight: one being synced and one being applied. Otherwise it
 * waits for the next entry, together with all writes that arrive meanwhile.
 *
 * <p>A write that is too large for one entry is submitted in consecutive slices. It starts when no
 * entry is in flight, and no other entry starts before its last slice is applied.
 *
 * <p>A step of a transaction is an entry by itself. It queues too, so that it cannot come between
 * slices.
 *
 * <p>Backpressure from indexing is applied here. The log and its state machine therefore never wait
 * for it, and neither do reads that wait for the last entry.
 *
 * <p>Thread safe. The monitor guards the queue and is never held while the log is called.
 */
public final class GroupCommit {
  private static final Logger logger = LoggerFactory.getLogger(GroupCommit.class);

  /** Entries on their way at a time. */
  static final int WINDOW = 2;

  private static final long CLOSE_TIMEOUT_MILLIS = 30_000;

  private final String name;
  private final ReplicatedLog log;
  private final WriteBudget budget;
  private final Queue<Waiting> queue = new ArrayDeque<>();
  private final Supplier<CompletableFuture<Void>> turns;
  private final Executor resumer;
  private boolean paused;
  private int underway;
  private boolean slicing;
  private @Nullable CloseReason ending;

  /** What goes into the log together, whole or in slices. */
  private record Group(List<Waiting> writes, boolean isSliced) {
    private static final Group NONE = new Group(List.of(), false);
  }

  private sealed interface Waiting {
    long bytes();

    /** How many parts of an entry it is. */
    default int parts() {
      return 1;
    }

    CompletableFuture<?> result();
  }

  /**
   * Batches that go into one entry.
   *
   * @param encoded the entry of these alone, if the caller has it
   */
  private record Batches(
      List<ByteBuffer> messages,
      boolean isConditional,
      @Nullable ByteBuffer encoded,
      CompletableFuture<List<WriteResult>> result)
      implements Waiting {
    @Override
    public long bytes() {
      return messages.stream().mapToLong(ByteBuffer::remaining).sum();
    }

    @Override
    public int parts() {
      return messages.size();
    }
  }

  private record WholeEntry(LogEntry entry, long bytes, CompletableFuture<Applied> result)
      implements Waiting {}

  /** For a log whose writes never wait for a turn. */
  GroupCommit(String name, ReplicatedLog log, WriteBudget budget) {
    this(name, log, budget, () -> CompletableFuture.completedFuture(null), Runnable::run);
  }

  /**
   * For the log of a shard.
   *
   * @param turns each completes when the next write may be logged
   * @param resumer submits the writes that had to wait for that
   */
  public GroupCommit(
      String name,
      ReplicatedLog log,
      WriteBudget budget,
      Supplier<CompletableFuture<Void>> turns,
      Executor resumer) {
    this.turns = turns;
    this.resumer = resumer;
    this.name = name;
    this.log = log;
    this.budget = budget;
  }

  /**
   * Writes a batch.
   *
   * @param message the batch, which the shard accepts, in its {@link EntryBatchFormat}; not changed
   *     until the future is complete
   * @return completes when the write is durable and applied, or with a {@link VicinalException}
   */
  public CompletableFuture<WriteResult> write(ByteBuffer message) {
    return writeOne(message, false);
  }

  /** As {@link #write}, of a batch with the columns of patches and conditions. */
  public CompletableFuture<WriteResult> writeConditionally(ByteBuffer message) {
    return writeOne(message, true);
  }

  private CompletableFuture<WriteResult> writeOne(ByteBuffer message, boolean isConditional) {
    Batches one = new Batches(List.of(message), isConditional, null, new CompletableFuture<>());
    return enqueue(one, one.result(), message.remaining()).thenApply(results -> results.get(0));
  }

  /**
   * As {@link #write}, of batches that the state machine cannot refuse one by one: all or none.
   *
   * @param entry from {@link LogEntry#encodeWrites}; unless other writes join it, it is not copied
   */
  public CompletableFuture<List<WriteResult>> writeAll(ByteBuffer entry) {
    List<ByteBuffer> messages = LogEntry.decode(entry, name).parts();
    Batches all = new Batches(messages, false, entry, new CompletableFuture<>());
    return enqueue(all, all.result(), entry.remaining());
  }

  /**
   * Submits a step of a transaction. Only staged bytes count for the budget: the other steps free
   * some.
   */
  public CompletableFuture<Applied> step(ByteBuffer bytes) {
    LogEntry entry = LogEntry.decode(bytes, name);
    CompletableFuture<Applied> result = new CompletableFuture<>();
    return enqueue(
        new WholeEntry(entry, bytes.remaining(), result),
        result,
        entry.type() == EntryType.STAGE ? bytes.remaining() : 0);
  }

  private <T> CompletableFuture<T> enqueue(
      Waiting waiting, CompletableFuture<T> result, int bytes) {
    synchronized (this) {
      requireOpen();
      budget.take(name, bytes);
      queue.add(waiting);
    }
    // Before the caller is told: what it does next may be another write.
    CompletableFuture<T> told = result.whenComplete((value, failure) -> budget.giveBack(bytes));
    submitWaiting();
    return told;
  }

  /** Refuses what comes after it was closed, and says why it was. */
  public synchronized void requireOpen() {
    if (ending != null) {
      throw ending.error(name);
    }
  }

  /** Takes no more writes, and returns when those under way have come to their end. */
  public void close(CloseReason how) {
    List<Waiting> refused;
    synchronized (this) {
      if (ending == null) {
        ending = how;
      }
      refused = new ArrayList<>(queue);
      queue.clear();
    }
    refused.forEach(waiting -> waiting.result().completeExceptionally(how.error(name)));
    awaitUnderway();
  }

  private synchronized void awaitUnderway() {
    long deadline = System.nanoTime() + CLOSE_TIMEOUT_MILLIS * 1_000_000;
    try {
      while (underway > 0) {
        long rest = (deadline - System.nanoTime()) / 1_000_000;
        if (rest <= 0) {
          logger.warn("{} is closed while {} entries are on their way", name, underway);
          return;
        }
        wait(rest);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void submitWaiting() {
    while (hasTurn()) {
      Group group = take();
      if (group.writes().isEmpty()) {
        return;
      }
      submit(group);
    }
  }

  /** Whether the next entry may be submitted; if not, that is done when it may. */
  private boolean hasTurn() {
    CompletableFuture<Void> turn = turns.get();
    synchronized (this) {
      // Decisions bring no rows with them, and other shards wait for them.
      if (turn.isDone()
          || (queue.peek() instanceof WholeEntry step && step.entry().type() != EntryType.STAGE)) {
        return true;
      }
      if (paused || queue.isEmpty()) {
        return false;
      }
      paused = true;
    }
    CompletableFuture<?> unused = turn.thenRun(this::resumeLater);
    return false;
  }

  private void resumeLater() {
    synchronized (this) {
      paused = false;
    }
    try {
      resumer.execute(this::submitWaiting);
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      // Also where no thread can be started: the callers wait.
      submitWaiting();
    }
  }

  /** The writes of the next entry; none if there are none or enough entries are on their way. */
  private synchronized Group take() {
    if (underway >= WINDOW || slicing || queue.isEmpty()) {
      return Group.NONE;
    }
    if (underway > 0 && isTooLarge(queue.element().parts(), queue.element().bytes())) {
      // An entry that was taken may not have been submitted yet, and would come between the slices.
      return Group.NONE;
    }
    List<Waiting> group = new ArrayList<>();
    long bytes = 0;
    int parts = 0;
    for (Waiting next = queue.peek(); next != null; next = queue.peek()) {
      long more = bytes + next.bytes();
      if (!group.isEmpty()
          && (next instanceof WholeEntry
              || group.get(0) instanceof WholeEntry
              || isTooLarge(parts + next.parts(), more))) {
        break;
      }
      bytes = more;
      parts += next.parts();
      group.add(queue.remove());
    }
    underway++;
    slicing = isTooLarge(parts, bytes);
    return new Group(group, slicing);
  }

  private boolean isTooLarge(int parts, long bytes) {
    return LogEntry.encodedBytes(parts, bytes) > log.maxEntryBytes();
  }

  private void submit(Group group) {
    CompletableFuture<Applied> applied;
    try {
      List<Waiting> writes = group.writes();
      applied = group.isSliced() ? submitSlices(entry(writes)) : log.submit(encode(writes));
    } catch (RuntimeException | Error e) {
      // Also for want of memory: the callers wait, and the place in the window is theirs.
      applied = CompletableFuture.failedFuture(e);
    }
    CompletableFuture<?> unused =
        applied
            .thenApply(outcome -> Freeze.requireAccepted(outcome, name))
            .whenComplete((outcome, failure) -> finish(group, outcome, failure));
  }

  private static ByteBuffer encode(List<Waiting> group) {
    ByteBuffer encoded =
        group.size() == 1 && group.get(0) instanceof Batches only ? only.encoded() : null;
    return encoded == null ? entry(group).encode() : encoded.duplicate();
  }

  private static LogEntry entry(List<Waiting> group) {
    if (group.get(0) instanceof WholeEntry whole) {
      return whole.entry();
    }
    List<Batches> writes = group.stream().map(Batches.class::cast).toList();
    List<ByteBuffer> messages = writes.stream().flatMap(each -> each.messages().stream()).toList();
    if (messages.stream().anyMatch(EntryBatchFormat::isExtended)) {
      return new LogEntry(LogEntry.featureOfExtended(messages), EntryType.WRITE, messages);
    }
    if (messages.stream().anyMatch(EntryBatchFormat::isGuarded)) {
      return new LogEntry(Feature.GUARDS, EntryType.WRITE, messages);
    }
    if (messages.stream().anyMatch(EntryBatchFormat::isTransaction)) {
      return LogEntry.ofTransactions(messages);
    }
    return writes.stream().anyMatch(Batches::isConditional)
        ? LogEntry.ofConditionalWrites(messages)
        : new LogEntry(EntryType.WRITE, messages);
  }

  /** Submits the slices one after the other; the result is that of the last. */
  private CompletableFuture<Applied> submitSlices(LogEntry entry) {
    SlicedEntry sliced =
        SlicedEntry.of(entry, log.maxEntryBytes(), ThreadLocalRandom.current().nextLong());
    CompletableFuture<@Nullable Applied> last = CompletableFuture.completedFuture(null);
    for (int i = 0; i < sliced.count(); i++) {
      int slice = i;
      last = last.thenCompose(before -> log.submit(sliced.slice(slice)));
    }
    return last;
  }

  private void finish(Group finished, @Nullable Applied outcome, @Nullable Throwable failure) {
    synchronized (this) {
      underway--;
      slicing &= !finished.isSliced();
      notifyAll();
    }
    List<Waiting> group = finished.writes();
    // The next entry first: it is synced while these callers wake up.
    submitWaiting();
    if (outcome == null) {
      fail(group, failure);
      return;
    }
    if (group.get(0) instanceof WholeEntry whole && outcome.result().hasRemaining()) {
      whole.result().complete(outcome);
      return;
    }
    List<BatchOutcome> outcomes = WriteOutcomes.decode(outcome.sequenceNumber(), outcome.result());
    if (outcomes.size() != group.stream().mapToInt(Waiting::parts).sum()) {
      // The slices of an entry were separated, by the entry of another leader.
      fail(
          group,
          new VicinalException(
              ErrorCode.UNAVAILABLE, "a write to " + name + " was interrupted; it had no effect"));
      return;
    }
    int first = 0;
    for (Waiting each : group) {
      complete((Batches) each, outcomes.subList(first, first + each.parts()));
      first += each.parts();
    }
  }

  private static void complete(Batches write, List<BatchOutcome> outcomes) {
    try {
      write.result().complete(outcomes.stream().map(BatchOutcome::result).toList());
    } catch (VicinalException e) {
      write.result().completeExceptionally(e);
    }
  }

  private void fail(List<Waiting> group, @Nullable Throwable failure) {
    Throwable cause = failure == null ? null : FutureValue.cause(failure);
    VicinalException error =
        cause instanceof VicinalException known
            ? known
            : new VicinalException(ErrorCode.INTERNAL, "a write to " + name + " failed", cause);
    group.forEach(waiting -> waiting.result().completeExceptionally(error));
  }
}
