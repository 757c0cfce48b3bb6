package io.vicinal.cluster.raft.ratis;

import static io.vicinal.cluster.raft.RecordingMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.cluster.raft.RecordingMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What replicas do for one whose log has fallen behind theirs, or has gone astray. */
class LaggingReplicasIT extends ThreeReplicas {
  LaggingReplicasIT(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @Test
  @Tag("slow") // ClusterIT also brings a state to a node that was away for too long.
  void bringUpWhoLacksMoreThanTheyKept() {
    Replica absent = leader();
    absent.submit("first");
    absent.stop();
    writeAndTrim(100);
    startWithStateOfTheLeader(absent);
    assertTakesPart(absent, 102);
  }

  @Test
  @Tag("slow") // ClusterIT also brings a state to a node that was away for too long.
  void bringUpOneAgainWhenTheyTrimmedMoreInTheMeantime() {
    Replica absent = other(leader());
    absent.stop();
    writeAndTrim(100);
    RecordingMachine old = leader().machine.restarted();
    writeAndTrim(100);
    absent.start();
    absent.awaitToldToBringState();
    absent.reopenWith(old);
    absent.awaitToldToBringState();
    assertThat(absent.machine.texts()).hasSize(100);
    absent.reopenWithStateOf(leader());
    absent.awaitReady();
    assertThat(absent.machine.texts()).isEqualTo(leader().machine.texts()).hasSize(200);
  }

  /**
   * It has forgotten what it acknowledged, and its vote. That does no harm as long as the others
   * stay, which nobody can promise; see {@link RecordingMachine#lacksEntries}.
   */
  @Test
  @Tag("slow") // The next test loses a disk too, and ClusterIT a whole node's directory.
  void bringUpOneThatLostItsDisk() throws IOException {
    Replica absent = other(leader());
    absent.stop();
    writeAndTrim(100);
    FileUtils.deleteFully(absent.path.toFile());
    Files.createDirectory(absent.path);
    absent.machine = RecordingMachine.create();
    startWithStateOfTheLeader(absent);
    assertThat(absent.machine.texts()).isEqualTo(leader().machine.texts());
    assertLeads(absent);
  }

  /** The leader remembers what it had acknowledged, and has no new entry to send. */
  @Test
  void bringUpOneThatLostItsDiskWhileNothingIsWritten() throws IOException {
    Replica absent = other(leader());
    leader().submit("first");
    await().atMost(PATIENCE).until(() -> absent.machine.texts().size() == 1);
    absent.stop();
    FileUtils.deleteFully(absent.path.toFile());
    Files.createDirectory(absent.path);
    absent.machine = RecordingMachine.create();
    absent.start();
    absent.awaitReady();
    assertThat(absent.machine.texts()).containsExactly("first");
  }

  /** Its state came from another, and its log had entries with the same numbers. */
  @Test
  @Tag("slow") // ClusterIT also brings a state to a node that was away for too long.
  void bringUpAFormerLeaderWithEntriesThatNobodyElseTook() {
    Replica absent = leader();
    replicas.stream().filter(each -> each != absent).forEach(Replica::stop);
    for (int i = 0; i < 200; i++) {
      CompletableFuture<?> unused = absent.log().submit(bytes("never " + i));
    }
    await().atMost(PATIENCE).until(() -> absent.lastInLog() >= 200);
    absent.stop();
    replicas.stream().filter(each -> each != absent).forEach(Replica::start);
    writeAndTrim(100);
    startWithStateOfTheLeader(absent);
    assertTakesPart(absent, 101);
  }

  /** A new leader had entries cut off that nobody else took, and the file was not renamed yet. */
  @Test
  @Tag("slow") // LogTailTest.renamesAFileThatRatisWasKilledInShortening mends the same file.
  void goOnWithAFormerLeaderKilledInShorteningItsLog() throws IOException {
    Replica killed = leader();
    killed.submit("first");
    replicas.stream().filter(each -> each != killed).forEach(Replica::stop);
    for (int i = 0; i < 20; i++) {
      CompletableFuture<?> unused = killed.log().submit(bytes(i + FILLER));
    }
    await().atMost(PATIENCE).until(() -> killed.lastInLog() >= 21);
    killed.stop();
    replicas.stream().filter(each -> each != killed).forEach(Replica::start);
    leader().submit("last");
    killed.shortenLog(4);
    killed.start();
    killed.awaitReady();
    assertThat(killed.machine.texts()).containsExactly("first", "last");
    assertLeads(killed);
  }
}
