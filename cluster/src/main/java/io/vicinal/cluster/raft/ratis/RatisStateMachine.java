package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.LogDisk;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A state machine of ours, as Ratis sees it.
 *
 * <p>Two rules, against two ways to lose entries for ever:
 *
 * <ol>
 *   <li>After an entry that could not be applied, none is. Ratis goes on and calls for the next;
 *       here it is refused, and the position stays.
 *   <li>What Ratis takes for a snapshot is what the state machine says is durable, or said when the
 *       log was trimmed, and never anything that was not applied. Only while the log is opened it
 *       is the last entry applied, behind which Ratis goes on; nothing is trimmed by that.
 * </ol>
 *
 * <p>Ratis calls from its own threads, one at a time for {@link #applyTransaction}.
 */
final class RatisStateMachine extends BaseStateMachine {
  private static final Logger logger = LoggerFactory.getLogger(RatisStateMachine.class);

  private final String name;
  private final Optional<LogDisk> disk;
  private final ReplicatedStateMachine machine;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> failed = new CompletableFuture<>();
  private final DurableState storage = new DurableState();
  private final AppliedEntries entries;
  private final LogPosition openedAt;
  private final AtomicBoolean lacksEntries = new AtomicBoolean();

  /** The first of the entries that a leader has replaced, while the disk still has the old ones. */
  private final AtomicLong truncating = new AtomicLong(Long.MAX_VALUE);

  /** The last entry that the log had when it was opened, and that no leader has replaced since. */
  private final AtomicLong lastRecovered = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

  private volatile @Nullable Throwable failure;
  private volatile @Nullable LogBeginning beginning;
  private volatile LogOwner owner = LogOwner.ANY;
  private volatile Runnable beforeClose = () -> {};
  private volatile @Nullable Path directory;
  private volatile OptionalLong fullSince = OptionalLong.empty();
  private volatile long neededBytes;
  private volatile boolean hasUnwrittenVote;
  private volatile @Nullable RaftLog log;

  RatisStateMachine(LogGroup group, ReplicatedStateMachine machine) {
    this.name = group.name();
    this.disk = group.disk();
    this.machine = machine;
    this.openedAt = machine.applied();
    this.entries = new AppliedEntries(machine.applied().sequenceNumber());
    setLastAppliedTermIndex(termIndex(machine.applied()));
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage)
      throws IOException {
    // The transition is what later allows a snapshot to be installed.
    getLifeCycle()
        .startAndTransition(
            () -> {
              super.initialize(server, group, raftStorage);
              owner = LogOwner.of(group.getUuid());
              setLastAppliedTermIndex(termIndex(machine.applied()));
              Path files = raftStorage.getStorageDir().getCurrentDir().toPath();
              directory = files;
              beginning = beginning(files);
            },
            IOException.class);
  }

  /** Ratis calls this whenever it closes the log, and just before. */
  @Override
  public void close() throws IOException {
    CacheEviction.end(RaftGroupMemberId.valueOf(getId(), getGroupId()));
    beforeClose.run();
    super.close();
  }

  /** Has a task run just before Ratis closes the log. */
  void beforeClose(Runnable task) {
    beforeClose = task;
  }

  private LogBeginning beginning(Path log) throws IOException {
    LogBeginning begins = LogBeginning.open(log);
    if (!machine.applied().equals(LogPosition.START) && LogFile.all(log).isEmpty()) {
      begins.moveBehind(termIndex(machine.applied()));
    }
    return begins;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
    if (failure != null) {
      return CompletableFuture.failedFuture(stopped());
    }
    try {
      ByteString data = entry.getStateMachineLogEntry().getLogData();
      String location = name + ", entry " + entry.getIndex();
      owner.require(data, location, 0);
      ByteBuffer payload = RatisEnvelope.unwrap(data, location);
      ByteBuffer result = machine.apply(position, payload);
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      entries.advance(entry.getIndex());
      return CompletableFuture.completedFuture(
          Message.valueOf(UnsafeByteOperations.unsafeWrap(result)));
    } catch (RuntimeException | Error e) {
      fail("entry " + entry.getIndex() + " of " + name + " could not be applied", e);
      return CompletableFuture.failedFuture(stopped());
    }
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (failure == null) {
      super.notifyTermIndexUpdated(term, index);
      entries.advance(index);
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    fail("the log of " + name + " could not be written", origin(cause));
  }

  /** Stops a member whose term or vote is not on its disk. */
  void voteFailed(VicinalException cause) {
    hasUnwrittenVote = true;
    fail("the vote in the log of " + name + " could not be written", cause);
  }

  /** Ratis has cut entries off in memory; its files follow later. */
  @Override
  public CompletableFuture<Void> truncate(long index) {
    truncating.accumulateAndGet(index, Math::min);
    long last = lastRecovered.getAndAccumulate(index - 1, Math::min);
    if (index <= last) {
      // A copy of a volume can hold an acknowledged entry, but not yet the mark of its commit.
      logger.warn(
          "{} gave up its log entries {} to {}, which the leader does not have. If you have"
              + " restored data directories from copies, repeat those writes. Otherwise they"
              + " were never acknowledged",
          name,
          index,
          last);
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Ratis asks before it acknowledges entries: none in a term that a restart would forget. */
  @Override
  public CompletableFuture<Void> flush(long index) {
    long flushed = flushIndex();
    truncating.updateAndGet(first -> flushed < first ? Long.MAX_VALUE : first);
    return hasUnwrittenVote
        ? CompletableFuture.failedFuture(new IOException(stopped()))
        : CompletableFuture.completedFuture(null);
  }

  /**
   * Ratis has just written down the members, and goes on if that left the file empty. Stopping here
   * keeps the entry that names them from being trimmed.
   */
  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
    Path files = directory;
    if (files == null) {
      return;
    }
    String what = "the members of the log of " + name + " could not be written";
    try {
      EmptiedMetadata.find(files, EmptiedMetadata.MEMBERS)
          .ifPresent(
              file -> fail(what, new IOException(file + " is empty: No space left on device")));
    } catch (IOException e) {
      fail(what, e);
    }
  }

  /** Stops a shard's log as a full disk would, if entries do not fit; see {@link RoomGate}. */
  boolean stopsWithoutRoomFor(long bytes) {
    Path files = directory;
    if (files == null || disk.isEmpty()) {
      return false;
    }
    DiskLevels levels = disk.get().levels();
    if (disk.get().freeBytes() >= levels.forEntries(bytes)) {
      return false;
    }
    neededBytes = Math.max(levels.forFiles(), levels.forEntries(bytes));
    fail("the log of " + name + " could not be written", FullDisk.lacking(files, neededBytes));
    return true;
  }

  boolean isStoppedByFullDisk() {
    return fullSince.isPresent();
  }

  /** Whether a full disk has stopped it, and has room again. */
  boolean hasRoomAgain() {
    OptionalLong since = fullSince;
    return since.isPresent()
        && disk.map(limit -> limit.freeBytes() >= neededBytes).orElse(true)
        && FullDisk.isOver(Duration.ofNanos(System.nanoTime() - since.getAsLong()), freeBytes());
  }

  private long freeBytes() {
    Path files = directory;
    return files == null ? 0 : files.toFile().getUsableSpace();
  }

  /** Runs after all entries from before this node became the leader have been applied. */
  @Override
  public void notifyLeaderReady() {
    if (failure == null) {
      ready.complete(null);
    } else {
      ready.completeExceptionally(stopped());
    }
  }

  @Override
  public long takeSnapshot() {
    LogPosition durable = machine.durable();
    return durable.equals(LogPosition.START) ? RaftLog.INVALID_LOG_INDEX : durable.sequenceNumber();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }

  /**
   * What is asked is whether everything is applied. Ratis has gone through all entries when it
   * calls this, also through those that could not be applied.
   */
  @Override
  public CompletableFuture<Message> query(Message request) {
    return failure == null
        ? CompletableFuture.completedFuture(Message.EMPTY)
        : CompletableFuture.failedFuture(stopped());
  }

  /**
   * The leader has trimmed what comes next here. Ratis would have the state replaced while the log
   * is open, and is told that there is none; it asks again until the log is closed, or until there
   * is a leader that has the entries.
   */
  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex first) {
    // It is also asked of a new member, be there anything to install or not.
    boolean trimmed = first.getIndex() > RaftLog.LEAST_VALID_LOG_INDEX;
    if (trimmed && lacksEntries.compareAndSet(false, true)) {
      String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
      logger.warn(
          "{} lacks entries behind {}, of which {} has none before {}",
          name,
          machine.applied(),
          leader,
          first);
      try {
        machine.lacksEntries(leader);
      } catch (RuntimeException e) {
        logger.error("{} lacks entries, and nobody fetches what {} has", name, leader, e);
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Says that Ratis has opened the log. */
  void opened(RaftLog opened) {
    lastRecovered.set(opened.getNextIndex() - 1);
    log = opened;
  }

  /** Whether Ratis has opened the log. */
  boolean isOpen() {
    return log != null;
  }

  /** The last entry that the log has on the disk; none until the log is open. */
  long synced() {
    long beforeTruncation = truncating.get() - 1;
    return Math.min(beforeTruncation, flushIndex());
  }

  private long flushIndex() {
    RaftLog opened = log;
    return opened == null ? RaftLog.INVALID_LOG_INDEX : opened.getFlushIndex();
  }

  /** Says that the log is about to be trimmed up to an entry. */
  void trimmedUpTo(TermIndex entry) {
    LogBeginning known = beginning;
    if (known != null) {
      known.moveBehind(entry);
    }
  }

  /** Completes when the log is led and replayed; the files may not have durable names by then. */
  CompletableFuture<Void> ready() {
    return ready;
  }

  /** Why no more entries are applied, or null. */
  @Nullable Throwable failure() {
    return failure;
  }

  /** Whoever waits for an entry. */
  AppliedEntries entries() {
    return entries;
  }

  LogPosition applied() {
    return machine.applied();
  }

  LogPosition durable() {
    return machine.durable();
  }

  /** The error for those who submit an entry after the failure. */
  VicinalException stopped() {
    return new VicinalException(
        ErrorCode.READ_ONLY,
        name + " takes no more writes: " + cause() + ". It takes writes again after " + remedy(),
        failure);
  }

  private String remedy() {
    Throwable cause = failure;
    return cause != null && cause.getCause() instanceof OutOfMemoryError
        ? "a restart with more memory (-Xmx, -XX:MaxDirectMemorySize)"
        : "a restart. If the disk was full, a node of a cluster also recovers once there is room";
  }

  private String cause() {
    Throwable cause = failure;
    return cause == null ? "it was stopped" : String.valueOf(cause.getMessage());
  }

  /** Has a task run once after the failure, at once if that was before. */
  void afterFailure(Runnable task) {
    CompletableFuture<?> unused = failed.thenRun(task);
  }

  private void fail(String what, Throwable cause) {
    synchronized (this) {
      if (failure != null) {
        return;
      }
      logger.error("{}; it takes no more writes", what, cause);
      failure = new IllegalStateException(what + ": " + cause.getMessage(), cause);
      if (FullDisk.explains(cause, freeBytes())) {
        fullSince = OptionalLong.of(System.nanoTime());
      }
    }
    // A log that fails before it has a leader never gets one, and who opens it waits for that.
    ready.completeExceptionally(stopped());
    entries.end(stopped());
    failed.complete(null);
  }

  /** What the disk said: after the first failure Ratis says only that there was one. */
  private static Throwable origin(Throwable failure) {
    Throwable origin = failure;
    while (origin.getCause() != null && origin.getCause().getMessage() != null) {
      origin = origin.getCause();
    }
    return origin;
  }

  private static TermIndex termIndex(LogPosition position) {
    return position.equals(LogPosition.START)
        ? TermIndex.INITIAL_VALUE
        : TermIndex.valueOf(position.term(), position.sequenceNumber());
  }

  /** What the state machine has on its disk, in the place of snapshot files of Ratis. */
  private final class DurableState implements StateMachineStorage {
    @Override
    public void init(RaftStorage raftStorage) {
      // The state machine opened its files before.
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
      // Once the log is open, it is only asked for the term of the entry before the first.
      LogBeginning known = isOpen() ? beginning : null;
      TermIndex before = known == null ? null : known.before();
      if (before != null) {
        return new DurablePosition(before);
      }
      LogPosition durable = machine.durable();
      // A state machine that outlived its log is ahead of what it has on the disk.
      boolean resumes = !isOpen() && openedAt.sequenceNumber() > durable.sequenceNumber();
      LogPosition start = resumes ? openedAt : durable;
      return start.equals(LogPosition.START) ? null : new DurablePosition(termIndex(start));
    }

    @Override
    public void format() {
      // There is nothing of Ratis' here.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {
      // The state machine deletes its own files.
    }
  }

  /** A snapshot without files for Ratis to copy. */
  private record DurablePosition(TermIndex termIndex) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return termIndex;
    }

    @Override
    public List<FileInfo> getFiles() {
      return List.of();
    }
  }
}
