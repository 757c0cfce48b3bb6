package io.vicinal.cluster.raft.ratis;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the entries of a leader to a follower, and tells it at once what has been committed.
 *
 * <p>Ratis says that with the next entry or heartbeat, which can be half a second later: so long a
 * follower would not have what its client has written through it. A question of a reader could wait
 * as long, when its heartbeat was sent before Ratis had noted for which one it waits, or when the
 * sender had just gone to sleep.
 */
final class PromptAppender extends GrpcLogAppender {
  /** The least time between two heartbeats that announce a commit. */
  private static final long NAP_MILLIS = 3;

  /** How long after the last entry or question it announces commits at once. */
  private static final long AWAKE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A follower that has answered since is there. */
  private static final long SILENCE_MILLIS = 1000;

  /** By how much a heartbeat is put off for entries: far less than an election timeout. */
  private static final long ENTRIES_FIRST_MILLIS = 50;

  /** Entries that cannot be read so often in a row are damaged. */
  private static final int READ_ATTEMPTS = 100;

  private static final long READ_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final Logger logger = LoggerFactory.getLogger(PromptAppender.class);

  private final Leadership leadership;
  private final OverdueEntries overdue = new OverdueEntries();
  private final KeptSignal signal = new KeptSignal(this);
  private volatile long active = System.nanoTime();
  private volatile long questioned;
  private volatile boolean refused;
  private long sent;
  private long lastCall;
  private int failedReads;

  private PromptAppender(
      RaftServer.Division server,
      LeaderState leader,
      FollowerInfo follower,
      Leadership leadership) {
    super(server, new ListeningLeader(leader, leadership), follower);
    this.leadership = leadership;
  }

  /** Has a server use it; Ratis makes one by the name of the class. */
  public static final class Rpc implements RpcType {
    @Override
    public String name() {
      return getClass().getName();
    }

    /** Has the appenders of a server tell who follows it. */
    static void register(Leadership leadership, Parameters parameters) {
      parameters.put(Leadership.class.getName(), leadership, Leadership.class);
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      Leadership leadership = parameters.getNonNull(Leadership.class.getName(), Leadership.class);
      return new GrpcFactory(parameters) {
        @Override
        public LogAppender newLogAppender(
            RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
          PromptAppender appender = new PromptAppender(server, leader, follower, leadership);
          leadership.add(server.getMemberId().getGroupId(), appender);
          return appender;
        }
      };
    }
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    leadership.remove(getServer().getMemberId().getGroupId(), this);
    return super.stopAsync();
  }

  @Override
  public AwaitForSignal getEventAwaitForSignal() {
    return signal;
  }

  /** The number of the next call, be it for entries or a heartbeat. */
  long nextCall() {
    return super.getCallId();
  }

  /** What is sent from now on answers the question for whose sake this is called. */
  @Override
  public void triggerHeartbeat() {
    questioned = super.getCallId();
    active = System.nanoTime();
    super.triggerHeartbeat();
  }

  /**
   * The first call whose answer counts for a question. Whoever asks for it has called {@link
   * #triggerHeartbeat} before, and a heartbeat may have been sent since.
   */
  @Override
  public long getCallId() {
    return questioned;
  }

  /**
   * Has entries follow a refusal, and not another heartbeat.
   *
   * <p>A follower whose copied state is beyond the next entry refuses heartbeats, and says how far
   * it is only when it gets entries. After many failures Ratis pauses for so long that a heartbeat
   * is always due: it would go back by one entry a second, or stay where it is.
   *
   * <p>Nor does Ratis go back to entries that the follower has acknowledged, until a new entry is
   * refused. If there is none to send, a follower that lost its disk is taken at its word.
   */
  @Override
  protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
    refused = true;
    long next = super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
    return next < getRaftLog().getNextIndex() ? next : Math.min(next, replyNextIndex);
  }

  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    try {
      AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
      if (request == null) {
        return null;
      }
      lastCall = callId;
      failedReads = request.getEntriesCount() > 0 ? 0 : failedReads;
      return request.hasPreviousLog() ? request : committingOnlyItsEntries(request);
    } catch (RaftLogIOException e) {
      readAgainLater(e);
      return null;
    } finally {
      refused = false;
    }
  }

  /**
   * Ratis 3.3 assumes that a request without a previous entry follows entry 0, so the follower
   * commits one entry that it has not compared with the leader's. A follower that has this entry
   * from a deposed leader would keep the entry, and refuse all later ones.
   */
  private static AppendEntriesRequestProto committingOnlyItsEntries(
      AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    long last = count == 0 ? RaftLog.INVALID_LOG_INDEX : request.getEntries(count - 1).getIndex();
    return request.toBuilder().setLeaderCommit(Math.min(request.getLeaderCommit(), last)).build();
  }

  /**
   * Entries that {@link CacheEviction} has forgotten come from a file that may be written or
   * renamed just now. Ratis would answer that with a new appender, which takes the follower for a
   * new member.
   */
  private void readAgainLater(RaftLogIOException failure) throws RaftLogIOException {
    if (++failedReads >= READ_ATTEMPTS) {
      throw failure;
    }
    logger.debug("{} reads its entries again", this, failure);
    RatisInternals.dropEntriesRead(this);
    LockSupport.parkNanos(READ_PAUSE_NANOS);
  }

  @Override
  public long getHeartbeatWaitTimeMs() {
    long wait = super.getHeartbeatWaitTimeMs();
    if (refused && hasAppendEntries()) {
      return Math.max(wait, ENTRIES_FIRST_MILLIS);
    }
    // Ratis forgets a trigger that comes while it sends an earlier call.
    boolean owesQuestion = questioned > lastCall && !hasAppendEntries();
    boolean isCommitDue =
        owesCommit() && getFollower().getLastHeartbeatSendTime().elapsedTimeMs() >= napMillis();
    return owesQuestion || isCommitDue ? 0 : wait;
  }

  @Override
  public long getWaitTimeMs() {
    sendOverdueAgain();
    long next = getFollower().getNextIndex();
    if (next != sent) {
      sent = next;
      active = System.nanoTime();
    }
    // After a failed call, Ratis 3.3 does not wait even if it has nothing to send. It would then
    // keep a processor busy for each log of a follower that is down.
    long wait = hasAppendEntries() ? super.getWaitTimeMs() : getHeartbeatWaitTimeMs();
    return owesCommit() ? Math.min(wait, napMillis()) : wait;
  }

  /**
   * Has the last entry sent once more to a follower that answers, and does not acknowledge it.
   *
   * <p>Ratis 3.3 takes an entry for sent when the follower stops before it can answer. If it has
   * the entry when it comes back, heartbeats suit it, and acknowledge nothing; the next entry
   * would. A new leader whose first entry this is takes no others, and the log would stand still.
   */
  private void sendOverdueAgain() {
    FollowerInfo follower = getFollower();
    long next = follower.getNextIndex();
    if (overdue.areThere(next, follower.getMatchIndex(), System.nanoTime())
        && follower.getLastRpcResponseTime().elapsedTimeMs() < SILENCE_MILLIS) {
      follower.decreaseNextIndex(next - 1);
    }
  }

  /** While entries are on their way, a heartbeat names no position and so commits nothing. */
  private boolean owesCommit() {
    return System.nanoTime() - active < AWAKE_NANOS
        && getRaftLog().getLastCommittedIndex() > getFollower().getCommitIndex()
        && !hasAppendEntries()
        && !hasPendingDataRequests();
  }

  /**
   * As long as answers take. A follower that has too little time, or is gone, would get hundreds of
   * heartbeats a second, and entries would wait behind them.
   */
  private long napMillis() {
    long answered = getFollower().getLastRespondedAppendEntriesSendTime().elapsedTimeMs();
    return Math.max(NAP_MILLIS, answered - getFollower().getLastRpcSendTime().elapsedTimeMs());
  }
}
