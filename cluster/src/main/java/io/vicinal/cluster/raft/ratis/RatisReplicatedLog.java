package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.raft.LogStorage;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.StallDetector;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log kept by a Ratis group, as one of its members sees it. Entries are submitted in the process
 * of the leader, and not over the network.
 */
final class RatisReplicatedLog implements ReplicatedLog {
  private static final Logger logger = LoggerFactory.getLogger(RatisReplicatedLog.class);

  private static final String OVERDUE =
      "its log has made no progress for "
          + CommitDeadline.SECONDS
          + " s; check the disks of its nodes";

  private final RaftServer server;
  private final RaftServer.Division division;
  private final RaftGroupId group;
  private final LogOwner owner;
  private final boolean isAlone;
  private final String name;
  private final LogFiles files;
  private final RatisStateMachine machine;
  private final RatisOptions options;
  private final Leadership leadership;
  private final LeadershipTransfer transfer;
  private final Runnable closing;
  private final StallDetector stalls;
  private final CommitDeadline deadline = new CommitDeadline();
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final Map<Long, CompletableFuture<Applied>> underway = new ConcurrentHashMap<>();
  private volatile int wanted;
  private volatile boolean closed;

  RatisReplicatedLog(
      RaftServer.Division division,
      LogGroup group,
      LogFiles files,
      RatisStateMachine machine,
      RatisOptions options,
      Leadership leadership,
      Runnable closing) {
    this.server = division.getRaftServer();
    this.division = division;
    this.group = division.getMemberId().getGroupId();
    this.owner = LogOwner.of(group.id());
    this.isAlone = group.members().isEmpty();
    this.name = group.name();
    this.files = files;
    this.machine = machine;
    this.options = options;
    this.leadership = leadership;
    this.transfer = new LeadershipTransfer(division, name);
    this.closing = closing;
    this.stalls = new StallDetector(group.stallTimeout(), System::nanoTime);
  }

  /** Has the log tell those whose entries are on their way when it fails. */
  RatisReplicatedLog watchFailure() {
    machine.afterFailure(this::failUnderway);
    if (!isAlone) {
      // A member that applies nothing any more must not lead: the others go on without it. By
      // another thread, since closing waits for the one that calls.
      machine.afterFailure(() -> LogThreads.AGAIN.execute(division::close));
    }
    return this;
  }

  @Override
  public CompletableFuture<Applied> submit(ByteBuffer entry) {
    if (machine.failure() != null) {
      return CompletableFuture.failedFuture(machine.stopped());
    }
    if (closed) {
      return CompletableFuture.failedFuture(
          new VicinalException(ErrorCode.UNAVAILABLE, name + " is closed"));
    }
    if (!division.getInfo().isLeader()) {
      return CompletableFuture.failedFuture(notLeader());
    }
    if (deadline.isOverdue(lastApplied())) {
      return CompletableFuture.failedFuture(
          new VicinalException(
              ErrorCode.UNAVAILABLE, name + " takes no writes at present: " + OVERDUE));
    }
    long call = calls.incrementAndGet();
    RaftClientRequest request =
        request(
            call,
            Message.valueOf(RatisEnvelope.wrap(owner, settled(), entry)),
            RaftClientRequest.writeRequestType());
    CompletableFuture<Applied> result = new CompletableFuture<>();
    underway.put(call, result);
    if (transfer.isUnderWay()) {
      complete(call, null, new LeaderSteppingDownException("another node is about to lead"));
      return result;
    }
    if (machine.failure() != null) {
      // It may have failed after it was asked above, and before it knew of this entry.
      failUnderway();
    }
    try {
      CompletableFuture<?> unused =
          server
              .submitClientRequestAsync(request)
              .whenComplete((reply, cause) -> complete(call, reply, cause));
    } catch (IOException | CompletionException e) {
      complete(call, null, e);
    }
    return result;
  }

  /** Whether the log is open, and its writer runs. */
  boolean isRunning() {
    return !closed && machine.failure() == null && division.getInfo().isAlive();
  }

  /** Fails the submitted entries if they are overdue. Call this once a second. */
  void checkDeadline(boolean isDiskStalled) {
    long applied = lastApplied();
    boolean isApplying = !isDiskStalled && applied < division.getRaftLog().getLastCommittedIndex();
    if (deadline.check(applied, !underway.isEmpty() && !isApplying)) {
      List<Long> overdue = List.copyOf(underway.keySet());
      // The callers continue in the thread that completes their entries, and may block it.
      LogThreads.ANSWERS.execute(
          () -> overdue.forEach(call -> complete(call, null, new TimeoutException(OVERDUE))));
    }
  }

  private long lastApplied() {
    return machine.getLastAppliedTermIndex().getIndex();
  }

  /**
   * What an entry bears witness of. What this member has applied is durable on a quorum, and not on
   * the disk of every other member that will have the entry.
   */
  private long settled() {
    return isAlone ? machine.applied().sequenceNumber() : 0;
  }

  private RaftClientRequest request(long call, Message message, RaftClientRequest.Type type) {
    return RaftClientRequest.newBuilder()
        .setClientId(client)
        .setServerId(server.getId())
        .setGroupId(group)
        .setCallId(call)
        .setMessage(message)
        .setType(type)
        .build();
  }

  private VicinalException notLeader() {
    return new VicinalException(
        ErrorCode.UNAVAILABLE,
        name
            + " takes no writes here: "
            + leader().map(node -> "its leader is " + node).orElse("it has no leader at present"));
  }

  /** The node that takes entries. */
  private Optional<String> leader() {
    DivisionInfo info = division.getInfo();
    RaftPeerId leader = info.getLeaderId();
    boolean ready = leader != null && (!info.isLeader() || info.isLeaderReady());
    return closed || !ready || isShutOut() ? Optional.empty() : Optional.of(leader.toString());
  }

  @Override
  public int maxEntryBytes() {
    return options.maxEntryBytes();
  }

  @Override
  public CompletableFuture<Void> ready() {
    return (isAlone ? machine.ready() : caughtUp()).thenRun(files::syncNames);
  }

  private CompletableFuture<Void> caughtUp() {
    CompletableFuture<Void> complete = new CompletableFuture<>();
    catchUp(complete);
    return complete;
  }

  /**
   * Asks until there is an answer whether all that was acknowledged is applied here. A member that
   * does not lead learns from the leader what that is (section 6.4 of Ongaro's dissertation).
   */
  private void catchUp(CompletableFuture<Void> complete) {
    // The node may be closed and this log with it, without a call of close.
    boolean over = closed || !division.getInfo().isAlive();
    if (over || machine.failure() != null) {
      complete.completeExceptionally(
          machine.failure() == null
              ? new VicinalException(ErrorCode.UNAVAILABLE, name + " is closed")
              : machine.stopped());
      return;
    }
    CompletableFuture<RaftClientReply> asked;
    try {
      asked =
          server.submitClientRequestAsync(
              request(calls.incrementAndGet(), Message.EMPTY, RaftClientRequest.readRequestType()));
    } catch (IOException e) {
      asked = CompletableFuture.failedFuture(e);
    }
    CompletableFuture<?> unused =
        asked.whenCompleteAsync(
            (reply, cause) -> {
              if (cause == null && reply.isSuccess() && isReadIndexValid()) {
                complete.complete(null);
              } else {
                // No leader yet, or not all of it; or the log is closed, which the next try finds.
                LogThreads.AGAIN.execute(() -> catchUp(complete));
              }
            },
            LogThreads.ANSWERS);
  }

  /**
   * A new leader knows what is committed only once an entry of its own term is. Ratis waits for
   * that before it answers a read, except in a group of one member.
   */
  private boolean isReadIndexValid() {
    return (members().size() > 1 || machine.ready().isDone()) && machine.failure() == null;
  }

  @Override
  public CompletableFuture<Void> applied(long sequenceNumber) {
    return machine.entries().await(sequenceNumber);
  }

  @Override
  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  @Override
  public CompletableFuture<Long> committedAsLeader() {
    return !closed && machine.failure() == null && division.getInfo().isLeaderReady()
        ? CompletableFuture.completedFuture(division.getRaftLog().getLastCommittedIndex())
        : confirm();
  }

  @Override
  public CompletableFuture<Long> confirm() {
    if (machine.failure() != null) {
      return CompletableFuture.failedFuture(machine.stopped());
    }
    DivisionInfo before = division.getInfo();
    if (closed || !before.isLeader() || !before.isLeaderReady()) {
      return CompletableFuture.failedFuture(notLeader());
    }
    long term = before.getCurrentTerm();
    RaftConfiguration members = division.getRaftConf();
    long committed = division.getRaftLog().getLastCommittedIndex();
    return leadership
        .confirm(group, server.getId(), members)
        .handle((nothing, failure) -> {
          DivisionInfo now = division.getInfo();
          if (failure != null || !now.isLeader() || now.getCurrentTerm() != term) {
            throw notLeader();
          }
          return committed;
        });
  }

  @Override
  public void transferLeadership(String member) {
    if (!closed && division.getInfo().isLeader()) {
      transfer.offer(RaftPeerId.valueOf(member), underway.values());
    }
  }

  @Override
  public void resign() {
    handOver(node -> true);
  }

  @Override
  public void resignTo(List<String> successors) {
    handOver(successors::contains);
  }

  private void handOver(Predicate<String> mayLead) {
    if (!isAlone && !closed && division.getInfo().isLeader()) {
      transfer.run(underway.values(), mayLead);
    }
  }

  @Override
  public void expectMembers(int count) {
    wanted = count;
  }

  /** Ratis closes a member that stands for election and is none. */
  @Override
  public boolean isShutOut() {
    return !isAlone && !closed && machine.failure() == null && !division.getInfo().isAlive();
  }

  @Override
  public boolean isStoppedByFullDisk() {
    return !isAlone && machine.isStoppedByFullDisk();
  }

  @Override
  public boolean hasRoomAgain() {
    return !isAlone && machine.hasRoomAgain();
  }

  @Override
  public Set<String> members() {
    return division.getRaftConf().getAllPeers().stream()
        .map(peer -> peer.getId().toString())
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public CompletableFuture<Void> changeMembers(List<LogMember> members) {

    List<RaftPeer> peers = members.stream().map(RatisReplicatedLogs::peer).toList();
    SetConfigurationRequest request =
        new SetConfigurationRequest(client, server.getId(), group, calls.incrementAndGet(), peers);
    CompletableFuture<RaftClientReply> changed;
    try {
      changed = server.setConfigurationAsync(request);
    } catch (IOException e) {
      changed = CompletableFuture.failedFuture(e);
    }
    return changed.handle((reply, failure) -> {
      Throwable cause = failure == null ? reply.getException() : FutureValue.cause(failure);
      if (cause != null) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "the log of " + name + " is not kept by " + peers + " yet: " + cause.getMessage(),
            cause);
      }
      return null;
    });
  }

  @Override
  public LogStatus status() {
    Throwable failure = machine.failure();
    LogStatus status =
        new LogStatus(
            name,
            leader(),
            closed ? -1 : division.getRaftLog().getLastCommittedIndex(),
            // Ratis has entries of its own in the log, which count as well.
            Math.max(0, lastApplied()),
            Optional.ofNullable(failure).map(cause -> String.valueOf(cause.getMessage())));
    return isAlone || !status.isReady() ? status : stalls.check(status, committedByAny());
  }

  /** A follower's own commit index stands still while its disk hangs. */
  private long committedByAny() {
    long last = division.getRaftLog().getLastCommittedIndex();
    if (!division.getInfo().isLeader()) {
      for (CommitInfoProto member : division.getCommitInfos()) {
        last = Math.max(last, member.getCommitIndex());
      }
    }
    return last;
  }

  @Override
  public Map<String, Duration> silences() {
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    Map<String, Duration> silences = new HashMap<>();
    Stream.concat(
            role.getLeaderInfo().getFollowerInfoList().stream(),
            // Without a leader this is nobody.
            Stream.of(role.getFollowerInfo().getLeaderInfo()).filter(ServerRpcProto::hasId))
        .forEach(other ->
            silences.put(
                other.getId().getId().toStringUtf8(),
                Duration.ofMillis(other.getLastRpcElapsedTimeMs())));
    return silences;
  }

  @Override
  public LogStorage storage() {
    return files.storage();
  }

  @Override
  public boolean trim() {
    return trimKeeping(options.lagBytes());
  }

  @Override
  public void trimRegardless() {
    trimKeeping(0);
  }

  @Override
  public boolean hasEntriesBefore(long entry) {
    return files.hasEntriesBefore(entry);
  }

  private boolean trimKeeping(long lagBytes) {
    LogPosition durable = machine.durable();
    if (closed || durable.equals(LogPosition.START)) {
      return true;
    }
    SpareFiles spare = files.upTo(durable.sequenceNumber());
    long committed = division.getRaftLog().getLastCommittedIndex();
    SpareFiles useless = spare.before(committed).without(committedByOthers(), lagBytes);
    useless.last().ifPresent(last -> unlessStopped(() -> trim(last)));
    return useless.equals(spare);
  }

  private void trim(long last) {
    TermIndex entry = division.getRaftLog().getTermIndex(last);
    if (!isAlone && entry != null) {
      machine.trimmedUpTo(entry);
    }
    CompletableFuture<?> unused = division.getRaftLog().purge(last).whenComplete(this::reportTrim);
  }

  @Override
  public void roll() {
    if (!closed && machine.failure() == null) {
      unlessStopped(() -> OpenFile.close(division.getRaftLog()));
    }
  }

  /** Ratis closes the files of a member that fails or is shut out, which can happen at any time. */
  private void unlessStopped(Runnable upkeep) {
    try {
      upkeep.run();
    } catch (IllegalStateException e) {
      if (division.getInfo().isAlive()) {
        throw e;
      }
      logger.debug("the log of {} has stopped, and keeps its files until it reopens", name, e);
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      closing.run();
      machine.entries().end(new VicinalException(ErrorCode.UNAVAILABLE, name + " is closed"));
    }
  }

  /** The last entry that each other member has for certain, -1 if it was not heard of. */
  private List<Long> committedByOthers() {
    List<Long> committed = new ArrayList<>();
    for (CommitInfoProto info : division.getCommitInfos()) {
      if (!RaftPeerId.valueOf(info.getServer().getId()).equals(server.getId())) {
        committed.add(info.getCommitIndex());
      }
    }
    while (committed.size() < Math.max(wanted, division.getRaftConf().getAllPeers().size()) - 1) {
      committed.add(RaftLog.INVALID_LOG_INDEX);
    }
    return committed;
  }

  private void reportTrim(@Nullable Long purged, @Nullable Throwable cause) {
    if (cause != null) {
      // What could not be deleted is tried again the next time.
      logger.warn("the log of {} could not be trimmed", name, cause);
    }
  }

  /** Answers a call, once: the log's failure and Ratis may both want to. */
  private void complete(long call, @Nullable RaftClientReply reply, @Nullable Throwable cause) {
    CompletableFuture<Applied> result = underway.remove(call);
    if (result == null) {
      return;
    }
    if (reply != null && reply.isSuccess()) {
      result.complete(
          new Applied(reply.getLogIndex(), reply.getMessage().getContent().asReadOnlyByteBuffer()));
      return;
    }
    Throwable reason = reply == null ? cause : reply.getException();
    result.completeExceptionally(
        error(reason == null ? new IllegalStateException("" + reply) : reason));
  }

  /** Ratis never answers for entries that it could not write. */
  private void failUnderway() {
    for (long call : underway.keySet()) {
      complete(call, null, machine.stopped());
    }
  }

  /**
   * The error for a submitted entry. Unless it is certain that the entry did not get into the log,
   * its outcome is unknown.
   */
  private VicinalException error(Throwable cause) {
    Throwable reason = FutureValue.cause(cause);
    if (reason instanceof LeaderNotReadyException
        || reason instanceof LeaderSteppingDownException
        || reason instanceof ServerNotReadyException
        || reason instanceof AlreadyClosedException) {
      return new VicinalException(
          ErrorCode.UNAVAILABLE,
          name + " takes no writes at present: " + reason.getMessage(),
          cause);
    }
    return new VicinalException(
        ErrorCode.UNKNOWN_OUTCOME,
        "a write to "
            + name
            + " may be in its log, but was not applied: "
            + (machine.failure() == null ? reason.getMessage() : machine.stopped().getMessage()),
        cause);
  }
}
