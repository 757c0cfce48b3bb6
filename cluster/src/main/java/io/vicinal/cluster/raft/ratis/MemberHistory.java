package io.vicinal.cluster.raft.ratis;

import io.vicinal.cluster.raft.HistoryConflict;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.ratis.LeaderEpochs.Epoch;
import io.vicinal.cluster.raft.ratis.LeaderEpochs.History;
import io.vicinal.core.log.LogPosition;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the history of one member of a log with those of leaders and candidates.
 *
 * <p>Another history conflicts with this one if it lacks an entry that is committed here, or if
 * both have the same term from different elections. Raft lets no such node lead while disks forget
 * nothing, so the comparison then changes no outcome. This member neither follows nor elects such a
 * node. It gives up its own history only for a leader that has a majority without it.
 *
 * <p>Thread safe.
 */
final class MemberHistory {
  private static final Logger logger = LoggerFactory.getLogger(MemberHistory.class);

  /** A follower that has answered within an election timeout still follows. */
  private static final long FOLLOWING_MILLIS = 1000;

  private static final long OPENING_MILLIS = 1000;

  private final String name;
  private final ReplicatedStateMachine machine;
  private final EpochsFile file;

  /** Read once, since the state machine may be busy with its disk when a request comes. */
  private final LogPosition openedAt;

  private final long highWaterMark;
  private final CompletableFuture<RaftServer.Division> opened = new CompletableFuture<>();
  private final AtomicBoolean isGivenUp = new AtomicBoolean();
  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private long ledTerm;

  /** The history of a log that is about to be opened. */
  MemberHistory(String name, ReplicatedStateMachine machine, EpochsFile file) {
    this.name = name;
    this.machine = machine;
    this.file = file;
    this.openedAt = machine.applied();
    this.highWaterMark = machine.highWaterMark().orElse(0);
  }

  /** Says that Ratis has opened the log. */
  void opened(RaftServer.Division member) {
    opened.complete(member);
  }

  /**
   * Whether the log is open, as comparisons need it. Waits briefly for one that is being opened.
   */
  boolean awaitOpen() {
    return opened
        .thenApply(member -> member.getInfo().isAlive())
        .completeOnTimeout(false, OPENING_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  /** What this member sends with its request for a vote. */
  HistoryClaim claimAsCandidate(TermIndex last) {
    if (awaitOpen()) {
      inferLastEpoch();
    }
    return new HistoryClaim(file.epochs().upTo(last).epochs(), false);
  }

  /** What this member sends to a follower. The first call in a term begins the term's epoch. */
  HistoryClaim claimAsLeader(long term, String follower) {
    beginEpoch(term);
    return new HistoryClaim(file.epochs().ofLeader(term).epochs(), hasMajorityWithout(follower));
  }

  private synchronized void beginEpoch(long term) {
    if (term > ledTerm) {
      ledTerm = term;
      TermIndex previous = lastEntryBefore(term);
      // Only a later term can have changed the entries while they were read.
      if (previous != null && member().getInfo().getCurrentTerm() == term) {
        file.add(List.of(new Epoch(term, UUID.randomUUID(), previous)));
      }
    }
  }

  /** Null if it was trimmed, as when a leader gets its first follower late in its term. */
  private @Nullable TermIndex lastEntryBefore(long term) {
    TermIndex entry = lastEntry();
    while (entry != null && entry.getTerm() >= term) {
      entry = entryAt(entry.getIndex() - 1);
    }
    return entry;
  }

  private boolean hasMajorityWithout(String follower) {
    Set<String> following = new HashSet<>(Set.of(member().getId().toString()));
    for (ServerRpcProto other :
        member().getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
      if (other.getLastRpcElapsedTimeMs() < FOLLOWING_MILLIS) {
        following.add(other.getId().getId().toStringUtf8());
      }
    }
    following.remove(follower);
    Collection<RaftPeer> voters = member().getRaftConf().getCurrentPeers();
    long count =
        voters.stream().filter(each -> following.contains(each.getId().toString())).count();
    return member().getInfo().isLeaderReady() && count > voters.size() / 2;
  }

  /** Whether Ratis may decide on a request for a vote. */
  boolean admitsCandidate(String candidate, TermIndex last, HistoryClaim claim) {
    TermIndex committed = lastCommitted();
    // Ratis itself rejects a candidate that is behind, and tells it the current term.
    return last.compareTo(lastEntry()) < 0
        || agrees(candidate, claim.epochs().upTo(last), committed);
  }

  /** Whether Ratis may have the requests of a leader. If so, the leader's epochs are added. */
  boolean admitsLeader(String leader, long term, HistoryClaim claim) {
    // The commit is read first, so that it was made in the term that is read next, or before.
    TermIndex committed = lastCommitted();
    if (term < member().getInfo().getCurrentTerm()) {
      // A deposed leader may lack committed entries. Ratis rejects it, and it steps down.
      return true;
    }
    History theirs = claim.epochs().ofLeader(term);
    if (agrees(leader, theirs, committed)) {
      file.add(claim.epochs().all());
      return true;
    }
    if (claim.hasMajority() && isGivenUp.compareAndSet(false, true)) {
      // Terms after a lacking entry are not shared, even if their epochs are unknown.
      History own = lacks(theirs, committed) ? file.epochs().upTo(committed) : history();
      HistoryConflict conflict =
          new HistoryConflict(leader, own.forkFrom(theirs), lastEntry().getIndex());
      logger.error("{} is out of service on this node: {}", name, conflict.message());
      machine.conflicts(conflict);
    }
    return false;
  }

  /** Waits until the epochs that are known by now have been written. */
  void awaitStored() {
    file.awaitStored();
  }

  /** Whether the state machine was told of a conflict. The member takes no part from then on. */
  boolean isGivenUp() {
    return isGivenUp.get();
  }

  private boolean agrees(String node, History theirs, TermIndex committed) {
    if (!lacks(theirs, committed) && !history().reusesTermOf(theirs)) {
      refused.remove(node);
      return true;
    }
    if (refused.add(node)) {
      logger.warn(
          "{} has another history on node {}, which this node therefore neither elects nor"
              + " follows. If the log gets no leader, start the nodes that are down",
          name,
          node);
    }
    return false;
  }

  /** Entry 0 may only seem committed: no mark reads as 0, and older leaders commit it unchecked. */
  private static boolean lacks(History theirs, TermIndex committed) {
    return committed.getIndex() > 0 && theirs.lacks(committed);
  }

  private History history() {
    inferLastEpoch();
    return file.epochs().upTo(lastEntry());
  }

  /**
   * A leader that stops before its first request leaves one entry of its term, and no epoch. This
   * runs before the log can get a later term, because a member first asks for votes or compares its
   * history with a leader's.
   */
  private void inferLastEpoch() {
    TermIndex last = lastEntry();
    TermIndex previous = last.getIndex() > 1 ? entryAt(last.getIndex() - 1) : null;
    // The second read rules out that a leader has replaced the entries in between.
    if (previous != null && previous.getTerm() < last.getTerm() && last.equals(lastEntry())) {
      file.add(List.of(Epoch.inferred(last.getTerm(), previous)));
    }
  }

  /** After a start Ratis knows less of that than the high-water mark does. */
  private TermIndex lastCommitted() {
    TermIndex entry =
        entryAt(Math.max(highWaterMark, member().getRaftLog().getLastCommittedIndex()));
    return entry == null ? stateAtOpening() : entry;
  }

  private TermIndex lastEntry() {
    TermIndex last = member().getRaftLog().getLastEntryTermIndex();
    return last == null ? stateAtOpening() : last;
  }

  private @Nullable TermIndex entryAt(long index) {
    if (index < RaftLog.LEAST_VALID_LOG_INDEX) {
      return LeaderEpochs.ORIGIN;
    }
    TermIndex state = stateAtOpening();
    return index == state.getIndex() ? state : member().getRaftLog().getTermIndex(index);
  }

  private TermIndex stateAtOpening() {
    return openedAt.equals(LogPosition.START)
        ? LeaderEpochs.ORIGIN
        : TermIndex.valueOf(openedAt.term(), openedAt.sequenceNumber());
  }

  private RaftServer.Division member() {
    return opened.join();
  }

  /** Writes nothing from now on. */
  void close() {
    file.close();
  }
}
