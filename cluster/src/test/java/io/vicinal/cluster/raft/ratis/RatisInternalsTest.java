package io.vicinal.cluster.raft.ratis;

import static io.vicinal.cluster.raft.RecordingMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.RecordingMachine;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.io.DamagedFileException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.DataBlockingQueue;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test fails without one of the patches in {@link RatisInternals}. */
class RatisInternalsTest {
  private static final String FILLER = "x".repeat(20_000);

  /** Threads are found by the name of their log, and those of other tests may not have ended. */
  private static final AtomicLong GROUPS = new AtomicLong(0x7000);

  private final LogGroup group = LogGroup.ofOne(new UUID(7, GROUPS.incrementAndGet()), "texts");
  private final RecordingMachine machine = RecordingMachine.create();
  private final RatisReplicatedLogs logs;
  private final ReplicatedLog log;
  private final RaftServer.Division member;
  private final RaftLog ratis;
  private final Path files;

  RatisInternalsTest(@TempDir Path path) throws IOException {
    logs = RatisReplicatedLogs.start(path, "node", new RatisOptions(64 << 10, 64 << 10));
    log = logs.open(group, machine);
    FutureValue.of(log.ready());
    member = logs.server().getDivision(RaftGroupId.valueOf(group.id()));
    ratis = member.getRaftLog();
    files = member.getRaftStorage().getStorageDir().getCurrentDir().toPath();
  }

  @AfterEach
  void stop() {
    logs.close();
  }

  @Test
  void aMemberThatCannotWriteItsVoteStops(@TempDir Path folder) throws IOException {
    Replica only = Replica.some(folder, 1).get(0);
    try {
      only.start();
      only.awaitReady();
      RaftServer.Division voter =
          only.logs().server().getDivision(RaftGroupId.valueOf(Replica.LOG));
      Path current = voter.getRaftStorage().getStorageDir().getCurrentDir().toPath();
      // No file can take the place of a directory that is not empty.
      Files.createDirectories(current.resolve(LogDamage.METADATA + ".tmp").resolve("obstacle"));
      RaftStorageMetadata vote = RaftStorageMetadata.valueOf(9, RaftPeerId.valueOf("other"));

      assertThatThrownBy(() -> voter.getRaftLog().persistMetadata(vote))
          .isInstanceOf(IOException.class);

      assertThat(only.log().status().failure().orElse("")).contains("vote");
    } finally {
      only.stop();
    }
  }

  @Test
  void anAppenderReadsAgainWhatItCouldNotRead() throws IOException {
    submit("in the first file");
    log.roll();
    submit("in the second file");
    eventually().until(() -> cachedEntries().equals(List.of(0, 0)));
    LogAppender appender = appenderForEmptyFollower();
    Path second = LogFile.all(files).get(1).path();
    Path renamed = Files.move(second, files.resolve("renamed"));

    assertThat(appender.newAppendEntriesRequest(1, false)).isNull();
    Files.move(renamed, second);

    assertThat(appender.newAppendEntriesRequest(2, false).getEntriesList())
        .extracting(LogEntryProto::getIndex)
        .containsExactly(0L, 1L, 2L);
  }

  @Test
  void theApplierWaitsForASignalThatIsNotLost() throws InterruptedException {
    submit("a");
    Thread applier = LogThreads.named(member.getMemberId() + "-StateMachineUpdater").get(0);
    eventually()
        .untilAsserted(() ->
            assertThat(applier.getStackTrace())
                .extracting(StackTraceElement::getClassName)
                .contains(CommitSignal.class.getName()));

    log.close();
    eventually().until(() -> !applier.isAlive());
    AwaitForSignal ours =
        PrivateField.read(
            member, "state.stateMachineUpdater.value.awaitForSignal", AwaitForSignal.class);
    assertThat(keepsAnEarlySignal(ours)).isTrue();
    assertThat(keepsAnEarlySignal(new AwaitForSignal("of Ratis"))).isFalse();
  }

  private static boolean keepsAnEarlySignal(AwaitForSignal signal) throws InterruptedException {
    signal.signal();
    return signal.await(1, TimeUnit.MILLISECONDS);
  }

  @Test
  void aLogThatIsNeverIdleEvictsItsOlderFiles() {
    // A file that is filled, and so has Ratis ask for an eviction, with each look.
    eventually()
        .until(() -> {
          submit(FILLER.repeat(2));
          List<Integer> cached = cachedEntries();
          return cached.size() > 3 && cached.get(1) == 0;
        });
  }

  @Test
  void aLogThatDoesNotOpenLeavesNoEvictionThread() throws IOException {
    for (int i = 0; i < 10; i++) {
      submit(FILLER);
    }
    log.close();
    Path first = LogFile.all(files).get(0).path();
    byte[] damaged = Files.readAllBytes(first);
    damaged[1000] ^= 1;
    Files.write(first, damaged);

    assertThatThrownBy(() -> logs.open(group, machine.restarted()))
        .isInstanceOf(DamagedFileException.class);

    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .noneMatch(name -> name.startsWith(member.getMemberId() + "-cacheEviction"));
  }

  @Test
  void anIdleLogCachesNoEntry() {
    for (int i = 0; i < 4; i++) {
      submit(FILLER);
    }
    eventually().untilAsserted(() -> assertThat(cachedEntries()).containsExactly(0, 0));
    submit("after");
    assertThat(machine.texts()).hasSize(5);
  }

  @Test
  void rollingClosesTheOpenFile() throws IOException {
    submit("a");
    log.roll();
    log.roll();
    submit("b");
    assertThat(LogFile.all(files))
        .extracting(file -> file.path().getFileName().toString())
        .containsExactly("log_0-1", "log_inprogress_2");
  }

  /** Ratis' flag that ends the writer is not set here, so only a wake-up can end it. */
  @Test
  void closingALogWakesItsIdleWriter() {
    ExecutorService writer = writerExecutor();
    writer.shutdown();
    eventually()
        .until(() -> {
          member.getStateMachine().close();
          return writer.isTerminated();
        });
  }

  /** In the place of the writer is a thread whose poll does not end by itself. */
  @Test
  void theWriterPollsItsNewQueueAtOnce() {
    writerExecutor().shutdownNow();
    eventually().until(writerExecutor()::isTerminated);
    DataBlockingQueue<?> queue =
        PrivateField.read(ratis, "fileLogWorker.queue", DataBlockingQueue.class);
    FutureTask<?> poll = new FutureTask<>(() -> queue.poll(TimeDuration.ONE_DAY));
    Thread writer = new Thread(poll);
    writer.start();
    try {
      eventually().until(() -> writer.getState() == Thread.State.TIMED_WAITING);
      AtomicBoolean isPolled = new AtomicBoolean();
      WriterTasks.install(ratis, () -> isPolled.set(true));
      eventually().untilTrue(isPolled);
    } finally {
      poll.cancel(true);
    }
  }

  @Test
  void anIdleLogKeepsASmallBuffer() {
    submit(FILLER.repeat(3));
    eventually()
        .until(() ->
            PrivateField.read(ratis, "fileLogWorker.writeBuffer", ByteBuffer.class).capacity()
                == WriteBuffer.IDLE_BYTES);
    submit("after");
    assertThat(machine.texts()).hasSize(2);
  }

  @Test
  void eachFileIsWrittenWithTheFastChecksum() {
    for (String text : List.of("a", "b")) {
      submit(text);
      assertThat(PrivateField.read(ratis, "fileLogWorker.out.checksum", Object.class))
          .isInstanceOf(FastChecksum.class);
      log.roll();
    }
    log.close();

    // Ratis checks what it reads by its own tables.
    RecordingMachine second = machine.restarted();
    FutureValue.of(logs.open(group, second).ready());
    assertThat(second.texts()).containsExactly("a", "b");
  }

  private void submit(String text) {
    FutureValue.of(log.submit(bytes(text)));
  }

  private ExecutorService writerExecutor() {
    return PrivateField.read(ratis, "fileLogWorker.workerThreadExecutor", ExecutorService.class);
  }

  /** How many entries of each file are in memory. */
  private List<Integer> cachedEntries() {
    List<?> closed = PrivateField.read(ratis, "cache.closedSegments.segments", List.class);
    List<Object> all = new ArrayList<>(closed);
    all.add(PrivateField.read(ratis, "cache.openSegment", Object.class));
    return all.stream()
        .map(file -> PrivateField.read(file, "entryCache", Map.class).size())
        .toList();
  }

  /** One that is not started, for a follower that has always just answered. */
  private LogAppender appenderForEmptyFollower() {
    FollowerInfo follower =
        fake(
            FollowerInfo.class,
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "getName" -> "follower";
                  case "getId" -> RaftPeerId.valueOf("follower");
                  default ->
                      method.getReturnType() == Timestamp.class ? Timestamp.currentTime() : 0L;
                });
    LeaderState leader =
        fake(
            LeaderState.class,
            (self, method, arguments) -> {
              AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder();
              ((List<?>) arguments[1]).forEach(entry -> request.addEntries((LogEntryProto) entry));
              return request.build();
            });
    Parameters parameters = new Parameters();
    PromptAppender.Rpc.register(new Leadership(), parameters);
    return ServerFactory.cast(new PromptAppender.Rpc().newFactory(parameters))
        .newLogAppender(member, leader, follower);
  }

  private static <T> T fake(Class<T> type, InvocationHandler answers) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20));
  }
}
