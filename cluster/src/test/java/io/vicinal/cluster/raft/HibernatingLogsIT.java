package io.vicinal.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.raft.ratis.RatisOptions;
import io.vicinal.cluster.raft.ratis.RatisReplicatedLogs;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real logs, on a clock of the test. */
class HibernatingLogsIT {
  private static final UUID METADATA = new UUID(0, 0xaaaa);
  private static final LogGroup GROUP = LogGroup.ofOne(new UUID(0, 0x1d1e1d1e), "texts");
  private static final Executor NEW_THREAD = task -> new Thread(task).start();

  private final Path folder;
  private final AtomicLong now = new AtomicLong();
  private final RecordingMachine machine = RecordingMachine.create();
  private volatile Executor wakers = NEW_THREAD;
  private volatile boolean isDiskFull;
  private HibernatingLogs logs;

  HibernatingLogsIT(@TempDir Path folder) {
    this.folder = folder;
    this.logs = start(RatisReplicatedLogs.start(folder, "node", RatisOptions.DEFAULT));
  }

  @AfterEach
  void close() {
    logs.close();
  }

  @Test
  void anIdleLogHasNoThreadAndAnswersAsBefore() {
    ReplicatedLog log = open(machine);
    long last = submit(log, "first");
    LogStatus status = log.status();
    long syncs = log.storage().syncs();
    pass(HibernatingLogs.IDLE.minusSeconds(1));
    assertThat(threads()).isNotEmpty();

    hibernate();

    await().atMost(TestCluster.PATIENCE).until(() -> threads().isEmpty());
    assertThat(log.status()).isEqualTo(status);
    assertThat(log.ready()).isCompleted();
    assertThat(log.confirm()).isCompletedWithValue(last);
    assertThat(log.applied(last)).isCompleted();
    assertThat(log.storage().bytes()).isPositive();
    assertThat(logs.hibernating()).isOne();
    submit(log, "second");
    assertThat(log.storage().syncs()).isGreaterThan(syncs);
  }

  @Test
  void keepsUnsealedEntriesForARestartAndTrimsSealedOnesWhenItWakes() {
    ReplicatedLog log = open(machine);
    submit(log, "sealed");
    hibernate();
    machine.checkpoint();
    assertThat(log.trim()).isTrue();
    submit(log, "second");
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> files().stream().noneMatch(file -> file.toString().contains("log_0-")));
    assertThat(log.hasEntriesBefore(1)).isFalse();
    hibernate();
    assertThat(log.hasEntriesBefore(1)).isFalse();
    assertThat(log.hasEntriesBefore(100)).isTrue();
    submit(log, "third");
    log.trim();
    hibernate();

    assertThat(machine.texts()).containsExactly("sealed", "second", "third");
    assertThat(restart().texts()).isEqualTo(machine.texts());
  }

  @Test
  void doesNotRepeatEntriesThatLeftTheMachineWhereItWas() {
    ReplicatedLog log = open(new Unmoved(machine));
    submit(log, "slice");
    hibernate();
    submit(log, "next slice");
    assertThat(machine.texts()).containsExactly("slice", "next slice");
  }

  @Test
  void keepsTheOrderOfEntriesThatWaitWhileItWakes() {
    ReplicatedLog log = open(machine);
    hibernate();
    Queue<Runnable> wakes = new ConcurrentLinkedQueue<>();
    wakers = wakes::add;
    List<String> texts = List.of("a", "b", "c", "d");
    List<CompletableFuture<Applied>> results =
        texts.stream().map(text -> log.submit(RecordingMachine.bytes(text))).toList();
    assertThat(log.status().isReady()).isTrue();
    assertThat(wakes).hasSize(1);

    wakes.remove().run();

    results.forEach(CompletableFuture::join);
    assertThat(machine.texts()).isEqualTo(texts);
  }

  @Test
  void writesThatRaceHibernationAreAppliedOnceAndInOrder() {
    long seed = Long.getLong("vicinal.seed", System.nanoTime());
    Random random = new Random(seed);
    ReplicatedLog log = open(machine);
    List<String> texts = new ArrayList<>();
    for (int round = 0; round < 12; round++) {
      CompletableFuture<Void> closing =
          CompletableFuture.runAsync(() -> pass(HibernatingLogs.IDLE), NEW_THREAD);
      // The writes come before the log is closed, or while it is.
      boolean isLate = random.nextBoolean();
      while (isLate && logs.hibernating() == 0 && !closing.isDone()) {
        Thread.onSpinWait();
      }
      List<CompletableFuture<Applied>> results = new ArrayList<>();
      for (int left = random.nextInt(4); left >= 0; left--) {
        String text = "entry " + texts.size();
        texts.add(text);
        results.add(log.submit(RecordingMachine.bytes(text)));
      }
      if (random.nextInt(3) == 0) {
        machine.checkpoint();
        log.trim();
      }
      assertThat(log.status().isReady()).as("-Dvicinal.seed=%d", seed).isTrue();
      results.forEach(CompletableFuture::join);
      closing.join();
    }
    assertThat(machine.texts()).as("-Dvicinal.seed=%d", seed).isEqualTo(texts);
    assertThat(restart().texts()).as("-Dvicinal.seed=%d", seed).isEqualTo(texts);
  }

  @Test
  void refusesWritesWhileTheLogCannotBeOpenedAndForGoodWhenItHasLostEntries() throws IOException {
    ReplicatedLog log = open(machine);
    hibernate();
    isDiskFull = true;
    assertRefused(log, ErrorCode.READ_ONLY, "the disk is full");
    isDiskFull = false;
    submit(log, "first");
    hibernate();

    for (Path file : files()) {
      Files.delete(file);
    }

    assertRefused(log, ErrorCode.READ_ONLY, "its log is damaged");
    assertThat(log.status().failure()).isPresent();
    assertThat(machine.texts()).containsExactly("first");
  }

  @Test
  void aFailedLogStaysFailed() {
    ReplicatedLog log = open(machine);
    assertThatThrownBy(() -> submit(log, RecordingMachine.POISON)).hasMessageContaining("poison");
    machine.heal();
    pass(HibernatingLogs.IDLE);
    assertThat(logs.hibernating()).isZero();
    assertRefused(log, ErrorCode.READ_ONLY, "poison");
  }

  @Test
  void aDeletedLogDoesNotWake() {
    ReplicatedLog log = open(machine);
    hibernate();
    logs.delete(GROUP.id());
    assertRefused(log, ErrorCode.UNAVAILABLE, "is closed");
    assertThat(logs.onDisk()).isEmpty();
  }

  @Test
  void closesTheOldestOfACrowdEarlyButOnlyOnceAndNeverTheMetadata() {
    logs.close();
    logs = start(SimulatedReplicatedLogs.create());
    wakers = Runnable::run;
    logs.open(LogGroup.ofOne(METADATA, "metadata"), RecordingMachine.create());
    List<ReplicatedLog> all = new ArrayList<>();
    for (int i = 0; i < HibernatingLogs.CROWD + 5; i++) {
      all.add(logs.open(LogGroup.ofOne(new UUID(1, i), "texts"), RecordingMachine.create()));
      submit(all.get(i), "first");
      now.addAndGet(1000);
    }
    pass(HibernatingLogs.IDLE_IN_CROWD);
    assertThat(all.stream().filter(log -> ((HibernatingLog) log).isHibernating()))
        .containsExactlyElementsOf(all.subList(0, 5));

    all.forEach(log -> submit(log, "second"));
    pass(HibernatingLogs.IDLE_IN_CROWD.multipliedBy(2));
    assertThat(all.subList(0, 5)).noneMatch(log -> ((HibernatingLog) log).isHibernating());

    pass(HibernatingLogs.IDLE);
    assertThat(logs.hibernating()).isEqualTo(all.size());
  }

  private HibernatingLogs start(ReplicatedLogs real) {
    ReplicatedLogs fillable =
        new ForwardingLogs(real) {
          @Override
          public void requireRoom(int more) {
            if (isDiskFull) {
              throw new VicinalException(ErrorCode.STORAGE_FAILURE, "the disk is full");
            }
          }
        };
    return new HibernatingLogs(
        fillable, METADATA, task -> wakers.execute(task), now::get, () -> {});
  }

  private RecordingMachine restart() {
    logs.close();
    logs = start(RatisReplicatedLogs.start(folder, "node", RatisOptions.DEFAULT));
    RecordingMachine restarted = machine.restarted();
    open(restarted);
    return restarted;
  }

  private ReplicatedLog open(ReplicatedStateMachine target) {
    ReplicatedLog log = logs.open(GROUP, target);
    log.ready().join();
    return log;
  }

  private void pass(Duration time) {
    now.addAndGet(time.toNanos());
    logs.hibernateIdle();
  }

  /** The thread that woke the log may still use it for a moment. */
  private void hibernate() {
    await()
        .atMost(TestCluster.PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          pass(HibernatingLogs.IDLE);
          return logs.hibernating() == 1;
        });
  }

  private static long submit(ReplicatedLog log, String text) {
    return FutureValue.of(log.submit(RecordingMachine.bytes(text))).sequenceNumber();
  }

  private static void assertRefused(ReplicatedLog log, ErrorCode code, String reason) {
    assertThatThrownBy(() -> submit(log, "refused"))
        .hasMessageContainingAll("texts", reason)
        .isInstanceOfSatisfying(VicinalException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(GROUP.id() + "/current"))) {
      return files.filter(file -> file.getFileName().toString().startsWith("log_")).toList();
    }
  }

  private static List<String> threads() {
    String group = RaftGroupId.valueOf(GROUP.id()).toString();
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.contains(group))
        .toList();
  }

  /** Its position never advances, as that of a shard does not for a slice or a freeze. */
  private record Unmoved(RecordingMachine machine) implements ReplicatedStateMachine {
    @Override
    public ByteBuffer apply(LogPosition position, ByteBuffer entry) {
      return machine.apply(position, entry);
    }

    @Override
    public LogPosition applied() {
      return LogPosition.START;
    }

    @Override
    public LogPosition durable() {
      return LogPosition.START;
    }

    @Override
    public OptionalLong highWaterMark() {
      return OptionalLong.empty();
    }
  }
}
