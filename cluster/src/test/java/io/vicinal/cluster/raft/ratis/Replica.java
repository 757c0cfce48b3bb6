package io.vicinal.cluster.raft.ratis;

import static io.vicinal.cluster.raft.RecordingMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.raft.RecordingMachine;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.tls.ReloadingCredentials;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One of the nodes that keep a log, with a server of its own in this process. */
final class Replica {
  static final Duration PATIENCE = Duration.ofMinutes(1);
  static final UUID LOG = new UUID(3, 4);

  private static final RatisOptions SMALL = new RatisOptions(64 << 10, 64 << 10, 500_000);

  final LogMember member;
  RecordingMachine machine = RecordingMachine.create();
  private final LogGroup group;
  final Path path;
  private @Nullable RatisReplicatedLogs logs;
  private @Nullable ReplicatedLog log;

  private Replica(LogGroup group, LogMember member, Path path) {
    this.group = group;
    this.member = member;
    this.path = path;
  }

  /** Three that have not started. */
  static List<Replica> three(Path folder) throws IOException {
    return some(folder, 3);
  }

  /**
   * Some that have not started.
   *
   * @param count of them; up to three keep the log, and the others know these
   */
  static List<Replica> some(Path folder, int count) throws IOException {
    List<LogMember> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      members.add(new LogMember("n" + i, "localhost", TestPorts.reserve()));
    }
    LogGroup group = new LogGroup(LOG, "texts", members.subList(0, Math.min(3, count)));
    List<Replica> replicas = new ArrayList<>();
    for (LogMember member : members) {
      Path path = Files.createDirectory(folder.resolve(member.node()));
      replicas.add(new Replica(group, member, path));
    }
    return replicas;
  }

  /** Waits for one that takes entries. */
  static Replica leader(List<Replica> replicas) {
    return await()
        .atMost(PATIENCE)
        .until(
            () -> replicas.stream().filter(Replica::isLeader).findAny().orElse(null),
            Objects::nonNull);
  }

  void start() {
    start(Optional.empty());
  }

  void start(ReloadingCredentials tls) {
    start(Optional.of(tls));
  }

  private void start(Optional<ReloadingCredentials> tls) {
    open(RatisReplicatedLogs.start(path, member, group.members(), SMALL, tls));
  }

  private void open(RatisReplicatedLogs started) {
    machine = machine.restarted();
    logs = started;
    log = started.open(group, machine);
  }

  void awaitReady() {
    await().atMost(PATIENCE).until(log().ready()::isDone);
    FutureValue.of(log().ready());
  }

  RatisReplicatedLogs logs() {
    return Objects.requireNonNull(logs);
  }

  /** The sender through which this leader reaches a follower. */
  PromptAppender appenderTo(Replica follower) {
    Map<?, ?> byLog = PrivateField.read(logs(), "hooks.leadership.appenders", Map.class);
    return byLog.values().stream()
        .flatMap(appenders -> ((Set<?>) appenders).stream())
        .map(PromptAppender.class::cast)
        .filter(each -> each.getFollowerId().toString().equals(follower.member.node()))
        .findAny()
        .orElseThrow();
  }

  int openQuestions() {
    return Objects.requireNonNull(logs).openQuestions();
  }

  boolean isRunning() {
    return log != null;
  }

  private boolean isLeader() {
    return log != null && log.status().leader().filter(member.node()::equals).isPresent();
  }

  ReplicatedLog log() {
    ReplicatedLog open = log;
    if (open == null) {
      throw new IllegalStateException(member + " is stopped");
    }
    return open;
  }

  void awaitToldToBringState() {
    await().atMost(PATIENCE).until(() -> !machine.sources().isEmpty());
    assertThat(machine.sources())
        .singleElement()
        .isIn(group.members().stream().map(LogMember::node).toList())
        .isNotEqualTo(member.node());
  }

  void reopenWithStateOf(Replica leader) {
    reopenWith(leader.machine);
  }

  void reopenWith(RecordingMachine state) {
    log().close();
    machine = state.restarted();
    log = Objects.requireNonNull(logs).open(group, machine);
  }

  long firstInLog() throws IOException {
    return LogFile.first(files());
  }

  private List<LogFile> files() throws IOException {
    return LogFile.all(path.resolve(group.id().toString()).resolve("current"));
  }

  /** Leaves so many entries in the first file, under its old name, and has heard of a new term. */
  void shortenLog(int entries) throws IOException {
    List<LogFile> files = files();
    for (LogFile file : files.subList(1, files.size())) {
      Files.delete(file.path());
    }
    Path first = files.get(0).path();
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(first));
    int end = LogFrame.FILE_HEADER.length;
    for (int i = 0; i < entries; i++) {
      end = Objects.requireNonNull(LogFrame.read(bytes, end)).end();
    }
    Files.write(first, Arrays.copyOf(bytes.array(), end));
    Path metadata = first.resolveSibling(LogDamage.METADATA);
    long term = LogDamage.requireTerm(metadata, true);
    Files.writeString(metadata, "term=" + (term + 1) + "\nvotedFor=\n");
  }

  /** The last entry that its files have. */
  long lastInLog() throws IOException {
    List<LogFile> files = files();
    return files.isEmpty() ? -1 : LogContent.read(files.get(files.size() - 1)).last();
  }

  Applied submit(String text) {
    return FutureValue.of(log().submit(bytes(text)));
  }

  void stop() {
    RatisReplicatedLogs open = logs;
    if (open != null) {
      open.close();
      logs = null;
      log = null;
    }
  }
}
