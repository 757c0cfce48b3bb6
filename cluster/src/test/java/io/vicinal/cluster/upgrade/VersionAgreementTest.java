package io.vicinal.cluster.upgrade;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.peer.VersionMessage;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.RecordingMachine;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.SlicedEntry;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.GoldenFile;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VersionAgreementTest {
  private static final int OLD = MembersFile.BASE_VERSION;
  private static final int NEW = 12;
  private static final UUID IDENTITY = new UUID(1, 2);
  private static final List<String> ALL = List.of("a", "b", "c");

  private final Map<String, FaultyDirectory> disks = new HashMap<>();
  private final Map<String, VersionAgreement> running = new HashMap<>();
  private final Map<String, List<String>> members = new HashMap<>();
  private int messagesLeft = Integer.MAX_VALUE;

  @Test
  void risesWithTheOldestNodeAndIsRememberedWhileOthersAreDown() {
    VersionAgreement first = start("a", NEW);
    start("b", NEW);
    assertThat(first.versions().agreed()).isEqualTo(OLD);
    start("c", 10);
    assertThat(first.versions())
        .isEqualTo(new ClusterVersions(10, Map.of("a", NEW, "b", NEW, "c", 10)));
    start("c", NEW);
    running.clear();

    assertThat(start("b", NEW).allows(NEW)).isTrue();
  }

  @Test
  void aNodeCanGoBackUntilTheLastOneHasOpenedItsData() {
    VersionAgreement first = start("a", NEW);
    start("b", NEW);
    open("c", NEW);
    first.advance();

    assertThat(ALL).allMatch(node -> file(node, OLD).promised() == OLD);
  }

  @Test
  void aNodeThatHasPromisedHearsOfTheAgreementThoughItCannotOpenItsData() {
    file("c", NEW).promiseIf(NEW, () -> true);
    VersionAgreement damaged = open("c", NEW);

    start("a", NEW);
    start("b", NEW);

    assertThat(damaged.allows(NEW)).isTrue();
  }

  @Test
  void refusesAnOlderReleaseAfterwards() {
    ALL.forEach(node -> start(node, NEW));

    assertRefused(ErrorCode.FORMAT_TOO_NEW, () -> start("a", 11), "uses version 12");
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> file("a", NEW).requireNewEnough("d", 0),
        "node 'd' runs a release of format version 8");
    assertThat(disk("a").bytes(MembersFile.FILE))
        .isEqualTo(GoldenFile.read("members/v2/" + MembersFile.FILE));
  }

  @Test
  void nothingIsAgreedBeforeAllHavePromisedWhereverMessagesStop() {
    for (int delivered = 0; delivered <= 6; delivered++) {
      disks.clear();
      running.clear();
      start("a", NEW);
      start("b", NEW);
      messagesLeft = delivered;
      VersionAgreement last = start("c", NEW);

      assertThat(last.allows(NEW))
          .isEqualTo(ALL.stream().allMatch(node -> file(node, NEW).promised() == NEW));
      messagesLeft = Integer.MAX_VALUE;
      running.values().forEach(VersionAgreement::advance);
      assertThat(running.values()).allMatch(node -> node.allows(NEW));
    }
  }

  @Test
  void aNodeThatHasNotHeardOfANewMemberAgreesOnNothing() {
    members.put("a", List.of("a", "b", "c", "d"));
    ALL.forEach(node -> start(node, NEW));

    assertThat(running.values()).noneMatch(node -> node.allows(NEW));
  }

  @Test
  void aNewerEntryGetsIntoNoLogWholeOrInSlicesHereOrByAnotherNode() {
    start("b", NEW);
    try (GatedLogs logs = new GatedLogs(SimulatedReplicatedLogs.create(), start("a", NEW))) {
      ReplicatedLog log = logs.open(LogGroup.ofOne(IDENTITY, "log"), RecordingMachine.create());
      LogEntry entry = new LogEntry(OLD + 1, EntryType.WRITE, List.of(ByteBuffer.allocate(200)));
      ByteBuffer forwarded =
          new PeerRequest(PeerRequest.Kind.SUBMIT, IDENTITY, entry.encode()).encode();

      for (CompletableFuture<?> refused :
          List.of(
              log.submit(entry.encode()),
              log.submit(SlicedEntry.of(entry, 100, 1).slice(0)),
              logs.peers().ask("c", forwarded))) {
        assertRefused(
            ErrorCode.INVALID_ARGUMENT,
            () -> FutureValue.of(refused),
            "upgrade and start the nodes [c]");
      }
      start("c", NEW);
      assertThat(log.submit(entry.encode()).join().sequenceNumber()).isEqualTo(1);
    }
  }

  @Test
  void requestsGoOverStreamsOnceEveryNodeKnowsThem() {
    Peers streams = (node, request) -> CompletableFuture.completedFuture(request);
    Peers calls =
        new Peers() {
          @Override
          public CompletableFuture<ByteBuffer> ask(String node, ByteBuffer request) {
            return Peers.NONE.ask(node, request);
          }

          @Override
          public Peers overStreams() {
            return streams;
          }
        };
    ReplicatedLogs both =
        new ForwardingLogs(SimulatedReplicatedLogs.create()) {
          @Override
          public Peers peers() {
            return calls;
          }
        };
    ByteBuffer read =
        new PeerRequest(PeerRequest.Kind.READ, IDENTITY, ByteBuffer.allocate(0)).encode();
    start("b", Feature.STREAMS.version());
    start("c", Feature.STREAMS.version() - 1);
    try (GatedLogs logs = new GatedLogs(both, start("a", Feature.STREAMS.version()))) {
      Peers peers = logs.peers();
      assertThat(peers.ask("b", read)).isCompletedExceptionally();

      start("c", Feature.STREAMS.version());

      assertThat(peers.ask("b", read)).isCompletedWithValue(read);
    }
  }

  private VersionAgreement start(String node, int version) {
    VersionAgreement agreement = open(node, version);
    agreement.advance();
    return agreement;
  }

  private VersionAgreement open(String node, int version) {
    MembersFile file = file(node, version);
    file.remember(node, IDENTITY);
    VersionAgreement agreement =
        new VersionAgreement(file, node, () -> members.getOrDefault(node, ALL), this::ask);
    running.put(node, agreement);
    return agreement;
  }

  private MembersFile file(String node, int version) {
    return MembersFile.open(disk(node), version);
  }

  private FaultyDirectory disk(String node) {
    return disks.computeIfAbsent(node, each -> FaultyDirectory.create());
  }

  private CompletableFuture<ByteBuffer> ask(String node, ByteBuffer request) {
    VersionAgreement asked = running.get(node);
    if (asked == null || messagesLeft-- <= 0) {
      return Peers.NONE.ask(node, request);
    }
    return CompletableFuture.completedFuture(
            VersionMessage.decode(PeerRequest.decode(request).body()))
        .thenApply(asked::answer)
        .thenApply(VersionMessage::encode);
  }
}
