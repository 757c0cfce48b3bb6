package io.vicinal.cluster.raft;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log without other members that can be closed while it is idle, and is opened again for the next
 * entry. Meanwhile it answers from what it knew last, which nobody else can change.
 *
 * <p>On the disk, hibernating and waking are a stop and a start of the log, so a crash meets no new
 * state. Only the state machine lives on; see {@link ResumableMachine}.
 *
 * <p>Thread safe. The monitor guards the fields and is never held while the log is called.
 */
final class HibernatingLog implements ReplicatedLog {
  private static final Logger logger = LoggerFactory.getLogger(HibernatingLog.class);

  /** Opening reads all files while a writer waits. A longer log stays open until it is trimmed. */
  private static final long MOST_BYTES = 32 << 20;

  private static final long READY_TIMEOUT_SECONDS = 60;

  private final ReplicatedLogs logs;
  private final LogGroup group;
  private final ResumableMachine machine;
  private final Executor wakers;
  private final LongSupplier clock;
  private final Consumer<HibernatingLog> afterClose;
  private final int maxEntryBytes;
  private final Set<String> members;
  private final CompletableFuture<Void> ready;

  /** Held while the log is closed or opened; taken before the monitor. */
  private final Object transition = new Object();

  private final Queue<Call<?>> waiting = new ArrayDeque<>();

  /** Null while it hibernates, and until it is ready again. */
  private @Nullable ReplicatedLog log;

  private LogStatus lastStatus;
  private LogStorage lastStorage;

  /** Calls of the open log that have not ended. */
  private int users;

  /** From the first call that waits until all are passed on, so that none overtakes them. */
  private boolean isWaking;

  /** Until it has woken once, or has a file to be trimmed. */
  private boolean mayCloseEarly = true;

  /** The log is known to have no entry before this one. */
  private long trimmedBefore;

  private boolean hasEnded;
  private long idleSince;

  private record Call<T>(
      Function<ReplicatedLog, CompletableFuture<T>> action, CompletableFuture<T> result) {}

  /** Opens the log; the clock is in nanoseconds. */
  HibernatingLog(
      ReplicatedLogs logs,
      LogGroup group,
      ReplicatedStateMachine machine,
      Executor wakers,
      LongSupplier clock,
      Consumer<HibernatingLog> afterClose) {
    this.logs = logs;
    this.group = group;
    this.machine = new ResumableMachine(machine);
    this.wakers = wakers;
    this.clock = clock;
    this.afterClose = afterClose;
    ReplicatedLog first = logs.open(group, this.machine);
    this.log = first;
    this.maxEntryBytes = first.maxEntryBytes();
    this.members = first.members();
    this.ready = first.ready();
    this.lastStatus = first.status();
    this.lastStorage = new LogStorage(group.name(), 0, 0, 0, 0);
    this.idleSince = clock.getAsLong();
  }

  synchronized boolean isHibernating() {
    return log == null;
  }

  synchronized boolean mayCloseEarly() {
    return mayCloseEarly;
  }

  synchronized long idleSince() {
    return idleSince;
  }

  /** Closes the log if it is healthy, short and not used since a time; says whether it did. */
  boolean hibernateIfIdleSince(long since) {
    synchronized (transition) {
      ReplicatedLog open = idleLog(since);
      if (open == null || !ready.isDone() || ready.isCompletedExceptionally()) {
        return false;
      }
      LogStatus status = open.status();
      if (!status.isReady() || status.applied() != status.committed()) {
        return false;
      }
      LogStorage storage = withEarlierSyncs(open.storage());
      synchronized (this) {
        if (idleLog(since) == null) {
          return false;
        }
        if (storage.bytes() > MOST_BYTES) {
          idleSince = clock.getAsLong();
          return false;
        }
        log = null;
        lastStatus = status;
        lastStorage = storage;
      }
      machine.requireEntry(status.committed());
      shut(open);
      // Closing gives back what the last file had taken ahead.
      long bytes = open.storage().bytes();
      synchronized (this) {
        lastStorage = new LogStorage(group.name(), bytes, storage.syncs(), 0, 0);
      }
      return true;
    }
  }

  /** Every entry moves {@link #idleSince}, so the same time twice means none in between. */
  private synchronized @Nullable ReplicatedLog idleLog(long since) {
    return hasEnded || isWaking || users > 0 || idleSince != since ? null : log;
  }

  /** A log that has failed by the time it is closed, or that does not close, stays failed. */
  private void shut(ReplicatedLog open) {
    try {
      open.close();
      open.status().failure().ifPresent(this::fail);
    } catch (RuntimeException | Error e) {
      logger.error("the log of {} could not be closed; it takes no more writes", group.name(), e);
      fail("its log could not be closed: " + e.getMessage());
    }
  }

  private synchronized void fail(String reason) {
    LogStatus last = lastStatus;
    lastStatus =
        new LogStatus(
            last.name(), last.leader(), last.committed(), last.applied(), Optional.of(reason));
  }

  @Override
  public CompletableFuture<Applied> submit(ByteBuffer entry) {
    return call(open -> open.submit(entry));
  }

  /** Passes on a call that needs the log, in its turn. */
  private <T> CompletableFuture<T> call(Function<ReplicatedLog, CompletableFuture<T>> action) {
    Call<T> call = new Call<>(action, new CompletableFuture<>());
    ReplicatedLog open;
    synchronized (this) {
      idleSince = Math.max(idleSince + 1, clock.getAsLong());
      open = isWaking ? null : log;
      if (open == null) {
        waiting.add(call);
        if (isWaking) {
          return call.result();
        }
        isWaking = true;
      } else {
        users++;
      }
    }
    if (open == null) {
      wakeSoon();
    } else {
      pass(call, open);
    }
    return call.result();
  }

  /** The call is counted among the users until it has its result. */
  private <T> void pass(Call<T> call, ReplicatedLog open) {
    CompletableFuture<T> answer;
    try {
      answer = call.action().apply(open);
    } catch (RuntimeException | Error e) {
      answer = CompletableFuture.failedFuture(e);
    }
    CompletableFuture<?> unused =
        answer.whenComplete((value, failure) -> {
          release();
          if (failure == null) {
            call.result().complete(value);
          } else {
            call.result().completeExceptionally(failure);
          }
        });
  }

  private synchronized void release() {
    users--;
  }

  /** By another thread: the caller may be the one that applies the entries of another log. */
  private void wakeSoon() {
    try {
      wakers.execute(this::wake);
    } catch (RuntimeException | Error e) {
      refuseWaiting(e);
    }
  }

  private void wake() {
    ReplicatedLog open;
    try {
      open = reopen();
    } catch (RuntimeException | Error e) {
      refuseWaiting(e);
      return;
    }
    for (Call<?> call = nextWaiting(); call != null; call = nextWaiting()) {
      pass(call, open);
    }
    try {
      trim();
    } catch (VicinalException e) {
      logger.warn("the log of {} could not be trimmed", group.name(), e);
    }
  }

  private ReplicatedLog reopen() {
    synchronized (transition) {
      Optional<VicinalException> refusal = refusal();
      if (refusal.isPresent()) {
        throw refusal.get();
      }
      // On a full disk, Ratis would empty the file of its term and never elect a leader.
      logs.requireRoom(0);
      ReplicatedLog open = openOrFail();
      try {
        open.ready().copy().orTimeout(READY_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
      } catch (RuntimeException | Error e) {
        shut(open);
        throw e;
      }
      synchronized (this) {
        log = open;
        mayCloseEarly = false;
      }
      return open;
    }
  }

  /** Ratis keeps the lock of a log that it could not open, so no second attempt can succeed. */
  private ReplicatedLog openOrFail() {
    try {
      return logs.open(group, machine);
    } catch (RuntimeException | Error e) {
      logger.error("the log of {} could not be opened again", group.name(), e);
      boolean isDamaged =
          e instanceof VicinalException known && known.code() == ErrorCode.DAMAGED_FILE;
      fail(
          isDamaged
              ? "its log is damaged: " + e.getMessage() + "; back it up before the node stops"
              : "its idle log did not open again: " + e + "; restart the node");
      throw e;
    }
  }

  private synchronized @Nullable Call<?> nextWaiting() {
    Call<?> next = waiting.poll();
    if (next == null) {
      isWaking = false;
    } else {
      users++;
    }
    return next;
  }

  /** None of the calls has had an effect. Unless the log has failed, the next one tries again. */
  private void refuseWaiting(Throwable failure) {
    Throwable cause = FutureValue.cause(failure);
    if (refusal().isEmpty()) {
      logger.error("the log of {} could not be opened again", group.name(), cause);
    }
    String reason = cause instanceof VicinalException ? cause.getMessage() : cause.toString();
    String message =
        group.name() + " takes no writes at present: its idle log did not open again: " + reason;
    VicinalException error =
        refusal().orElseGet(() -> new VicinalException(ErrorCode.READ_ONLY, message, cause));
    List<Call<?>> refused;
    synchronized (this) {
      refused = List.copyOf(waiting);
      waiting.clear();
      isWaking = false;
    }
    refused.forEach(call -> call.result().completeExceptionally(error));
  }

  /** Why the log is never opened again, if that is so. */
  private synchronized Optional<VicinalException> refusal() {
    if (hasEnded) {
      return Optional.of(new VicinalException(ErrorCode.UNAVAILABLE, group.name() + " is closed"));
    }
    return lastStatus
        .failure()
        .map(reason -> group.name() + " takes no more writes: " + reason)
        .map(message -> new VicinalException(ErrorCode.READ_ONLY, message));
  }

  /** Asks the log if it is open, and keeps it so meanwhile. The other answer is made at once. */
  private <T> T ask(Function<ReplicatedLog, T> ifOpen, Supplier<T> ifHibernating) {
    ReplicatedLog open;
    synchronized (this) {
      open = log;
      if (open == null) {
        return ifHibernating.get();
      }
      users++;
    }
    try {
      return ifOpen.apply(open);
    } finally {
      release();
    }
  }

  @Override
  public int maxEntryBytes() {
    return maxEntryBytes;
  }

  @Override
  public CompletableFuture<Void> ready() {
    return ready.copy();
  }

  @Override
  public CompletableFuture<Long> confirm() {
    return ask(
        ReplicatedLog::confirm,
        () ->
            refusal()
                .map(CompletableFuture::<Long>failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(lastStatus.committed())));
  }

  @Override
  public CompletableFuture<Void> applied(long sequenceNumber) {
    return sequenceNumber <= status().applied()
        ? CompletableFuture.completedFuture(null)
        : call(open -> open.applied(sequenceNumber));
  }

  @Override
  public Set<String> members() {
    return members;
  }

  @Override
  public LogStatus status() {
    return ask(ReplicatedLog::status, this::hibernatingStatus);
  }

  private synchronized LogStatus hibernatingStatus() {
    LogStatus last = lastStatus;
    return hasEnded
        ? new LogStatus(last.name(), Optional.empty(), -1, last.applied(), last.failure())
        : last;
  }

  @Override
  public LogStorage storage() {
    return ask(open -> withEarlierSyncs(open.storage()), () -> lastStorage);
  }

  private synchronized LogStorage withEarlierSyncs(LogStorage open) {
    long syncs = lastStorage.syncs() + open.syncs();
    return new LogStorage(
        open.name(), open.bytes(), syncs, open.medianSyncSeconds(), open.slowSyncSeconds());
  }

  /** A hibernating log is trimmed when it wakes. */
  @Override
  public boolean trim() {
    return ask(ReplicatedLog::trim, () -> true);
  }

  /** A hibernating log knows only what it has answered before. Trimmed entries never return. */
  @Override
  public boolean hasEntriesBefore(long entry) {
    boolean hasSome = ask(open -> open.hasEntriesBefore(entry), () -> entry > trimmedBefore);
    if (!hasSome) {
      synchronized (this) {
        trimmedBefore = Math.max(trimmedBefore, entry);
      }
    }
    return hasSome;
  }

  /** A hibernating log wakes in a new term, which begins a new file. */
  @Override
  public void roll() {
    synchronized (this) {
      mayCloseEarly = false;
    }
    boolean unused =
        ask(
            open -> {
              open.roll();
              return true;
            },
            () -> true);
  }

  /** Has it neither hibernate nor wake any more, and returns when it is doing neither. */
  Optional<ReplicatedLog> end() {
    synchronized (transition) {
      synchronized (this) {
        hasEnded = true;
        return Optional.ofNullable(log);
      }
    }
  }

  @Override
  public void close() {
    try {
      end().ifPresent(ReplicatedLog::close);
    } finally {
      afterClose.accept(this);
    }
  }
}
