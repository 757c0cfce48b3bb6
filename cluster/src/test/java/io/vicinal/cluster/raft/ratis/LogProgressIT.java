package io.vicinal.cluster.raft.ratis;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.raft.ratis.FollowerAcknowledgementsIT.Replies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Members whose heartbeats go on while their logs make no progress. */
class LogProgressIT extends ThreeReplicas {
  /** Ratis runs this hook on the thread of a log's writer, before its first task. */
  private static final String WRITER_STARTS = "SegmentedRaftLogWorker.runWorker";

  private final CompletableFuture<Void> released = new CompletableFuture<>();

  LogProgressIT(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @AfterEach
  void releaseWriters() {
    CodeInjectionForTesting.remove(WRITER_STARTS);
    released.complete(null);
  }

  /** Ratis never replied to that append, and so to no later one: a repair stalled for good. */
  @Test
  @Tag("slow") // It waits for a deadline after a rare race; RepairIT has the usual repair.
  void aStreamWhoseAppendWasDroppedByTheCloseOfItsLogIsEnded() throws IOException {
    stop();
    Replica follower = replicas.get(0);
    follower.start();
    follower.logs().delete(Replica.LOG);
    restartWithHungWriter(follower);
    RaftLog log = raftLog(follower);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(follower.member.host(), follower.member.port())
            .usePlaintext()
            .build();
    try {
      Replies replies = new Replies();
      var appends = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(replies);
      appends.onNext(FollowerAcknowledgementsIT.append(0, 1));
      await().atMost(PATIENCE).until(() -> log.getNextIndex() == 1);

      CompletableFuture<?> closed =
          CompletableFuture.runAsync(follower.log()::close, TestCluster.THREADS);
      await().atMost(PATIENCE).until(RatisInternals.writerThread(log).executor()::isShutdown);
      releaseWriters();
      closed.join();
      follower.reopenWith(follower.machine);
      appends.onNext(FollowerAcknowledgementsIT.append(0, 2));

      await().atMost(PATIENCE).until(() -> !replies.failures.isEmpty());
      assertThat(replies.failures.get(0)).hasMessageContaining("has not replied to an append");
      assertThat(replies.all).isEmpty();

      Replies anew = new Replies();
      RaftServerProtocolServiceGrpc.newStub(channel)
          .appendEntries(anew)
          .onNext(FollowerAcknowledgementsIT.append(0, 3));
      anew.awaitCount(1);
      assertThat(anew.acknowledged()).isEqualTo(2);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void entriesFromBeforeAStartAreNamedWhenTheyAreCutOff() throws IOException {
    stop();
    Replica follower = replicas.get(0);
    follower.start();
    RaftLog log = raftLog(follower);
    long first = log.getNextIndex();
    LogEntryProto last = log.get(first - 1);
    log.appendEntry(last.toBuilder().setIndex(first).build()).join();
    log.appendEntry(last.toBuilder().setIndex(first + 1).build()).join();
    follower.stop();
    follower.start();

    Logger logger = (Logger) LoggerFactory.getLogger(RatisStateMachine.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    logger.addAppender(events);
    try {
      raftLog(follower).truncate(first).join();
    } finally {
      logger.detachAppender(events);
    }

    assertThat(events.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anyMatch(line -> line.contains("gave up its log entries " + first + " to " + (first + 1)));
  }

  private static RaftLog raftLog(Replica replica) throws IOException {
    return replica.logs().server().getDivision(RaftGroupId.valueOf(Replica.LOG)).getRaftLog();
  }

  /** A flush trims the log, also of a replica that a full disk has stopped. */
  @Test
  void aMemberThatRatisHasClosedKeepsItsFilesWhenItIsTrimmed() throws IOException {
    Replica follower = other(leader());
    for (int i = 0; i < 20; i++) {
      leader().submit(FILLER);
    }
    follower.awaitReady();
    follower.machine.checkpoint();
    follower.logs().server().getDivision(RaftGroupId.valueOf(Replica.LOG)).close();

    follower.log().roll();
    follower.log().trimRegardless();

    assertThat(follower.log().hasEntriesBefore(2)).isTrue();
  }

  @Test
  @Tag("slow") // It waits for several elections; HostsIT has a node whose disk hangs.
  void aLeaderGivesWayToAMajorityButNotToAMinority() {
    Replica faulty = leader();
    List<Replica> sound = List.of(other(faulty), other(other(faulty)));
    faulty.logs().giveWayTo(Set.of(sound.get(0).member.node(), sound.get(1).member.node()));

    Replica.leader(sound).submit("by the successor");
    await().atMost(PATIENCE).until(() -> faulty.machine.texts().contains("by the successor"));

    faulty.logs().giveWayTo(Set.of(sound.get(0).member.node()));
    assertLeads(faulty);
  }

  @Test
  void aWriterThatHangsIsReportedAsAStalledDiskUntilItGoesOn() {
    Replica follower = other(leader());
    restartWithHungWriter(follower);
    await().atMost(PATIENCE).until(follower.logs()::isDiskStalled);

    releaseWriters();
    await().atMost(PATIENCE).until(() -> !follower.logs().isDiskStalled());
    leader().submit("later");
    follower.awaitReady();
    assertThat(follower.machine.texts()).containsExactly("later");
  }

  @Test
  @Tag("slow") // It waits for the deadline.
  void aWriteThatNoMajoritySyncsEndsWithAnError() {
    Replica leader = leader();
    restartWithHungWriter(other(leader));
    other(leader).awaitReady();
    other(other(leader)).stop();

    assertRefused(ErrorCode.UNKNOWN_OUTCOME, () -> leader.submit("first"), "made no progress");
    assertRefused(ErrorCode.UNAVAILABLE, () -> leader.submit("refused"), "made no progress");

    releaseWriters();
    await().atMost(PATIENCE).until(() -> leader.machine.texts().contains("first"));
    leader.awaitReady();
    leader.submit("later");
    assertThat(leader.machine.texts()).containsExactly("first", "later");
  }

  private void restartWithHungWriter(Replica replica) {
    replica.stop();
    CodeInjectionForTesting.put(
        WRITER_STARTS,
        (local, remote, arguments) -> {
          released.join();
          return true;
        });
    replica.start();
  }
}
