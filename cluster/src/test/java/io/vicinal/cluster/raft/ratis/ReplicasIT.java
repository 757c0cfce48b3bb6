package io.vicinal.cluster.raft.ratis;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.RecordingMachine;
import io.vicinal.core.engine.FutureValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that three nodes keep, each with a server of its own. */
class ReplicasIT extends ThreeReplicas {
  ReplicasIT(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @Test
  void applyInOneOrderWhatTheirLeaderTakes() {
    Replica leader = leader();
    List<String> texts = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
    texts.forEach(leader::submit);
    for (Replica replica : replicas) {
      await().atMost(PATIENCE).until(() -> replica.machine.texts().equals(texts));
      assertThat(replica.log().status().leader()).contains(leader.member.node());
    }
    assertRefused(
        ErrorCode.UNAVAILABLE,
        () -> other(leader).submit("a"),
        "texts takes no writes here: its leader is " + leader.member.node());
  }

  /** Each linearizable read left one behind, and every later heartbeat went through them all. */
  @Test
  void forgetAQuestionForTheLeadershipThatIsAnswered() {
    await()
        .atMost(PATIENCE)
        .ignoreException(VicinalException.class)
        .until(() -> FutureValue.of(leader().log().confirm()) >= 0);

    await()
        .atMost(PATIENCE)
        .until(() -> replicas.stream().allMatch(each -> each.openQuestions() == 0));
  }

  /** The sender numbers each attempt, also one in which it finds nothing to send. */
  @Test
  void restBetweenTheHeartbeatsForOneOfThemThatIsDown() {
    Replica leader = leader();
    Replica down = other(leader);
    leader.submit("a");
    await().atMost(PATIENCE).until(() -> down.machine.texts().size() == 1);
    down.stop();
    PromptAppender toDown = leader.appenderTo(down);
    PromptAppender toRunning = leader.appenderTo(other(down));
    long attempts = toDown.nextCall();
    long heartbeats = toRunning.nextCall();
    await().atMost(PATIENCE).until(() -> toRunning.nextCall() >= heartbeats + 5);
    assertThat(toDown.nextCall() - attempts).isLessThan(1000);
  }

  @Test
  @Tag("slow") // ClusterIT has two nodes go on without the third, which then catches up.
  void goOnWithoutOneOfThemWhichThenCatchesUp() {
    Replica first = leader();
    first.submit("a");
    first.stop();
    Replica second = leader();
    assertThat(second).isNotSameAs(first);
    second.submit("b");
    first.start();
    first.awaitReady();
    assertThat(first.machine.texts()).containsExactly("a", "b");
  }

  @Test
  @Tag("slow") // keepWhatTheirFormerLeaderLacks has the same steps.
  void keepWhatOneOfThemLacks() {
    Replica leader = leader();
    keepsWhatIsLacked(other(leader));
  }

  /** A file ends with the last entry that it has, and the next one belongs to that. */
  @Test
  void keepWhatTheirFormerLeaderLacks() {
    keepsWhatIsLacked(leader());
  }

  private void keepsWhatIsLacked(Replica absent) {
    leader().submit("first");
    for (Replica replica : replicas) {
      await().atMost(PATIENCE).until(() -> replica.machine.texts().size() == 1);
    }
    absent.stop();
    Replica leader = leader();
    writeAndTrim(30);
    leader.submit("last");
    absent.start();
    absent.awaitReady();
    assertThat(absent.machine.texts()).hasSize(32).startsWith("first").endsWith("last");
  }

  /** Their logs begin right behind what it has, and none of them has the entry before. */
  @Test
  @Tag("slow") // keepWhatTheirFormerLeaderLacks also catches up from trimmed logs.
  void goOnBehindTheLastEntryThatTheyTrimmed() throws IOException {
    Replica absent = leader();
    writeAndTrim(60);
    absent.stop();
    // The new leader begins a file. These are nearly as much as is kept, and all from then on.
    writeAndTrim(50);
    for (Replica replica : replicas) {
      if (replica != absent) {
        await().atMost(PATIENCE).until(() -> replica.firstInLog() == absent.lastInLog() + 1);
        replica.stop();
        replica.start();
      }
    }
    absent.start();
    absent.awaitReady();
    assertThat(absent.machine.texts()).hasSize(110);
    assertThat(absent.machine.sources()).isEmpty();
  }

  @Test
  void goOnWithoutALeaderThatCannotApplyAnEntry() {
    Replica first = leader();
    replicas.stream().filter(each -> each != first).forEach(each -> each.machine.heal());
    assertRefused(ErrorCode.UNKNOWN_OUTCOME, () -> first.submit(RecordingMachine.POISON));
    await().atMost(PATIENCE).until(() -> leader() != first);
    leader().submit("a");
    Replica second = leader();
    assertThat(second.machine.texts()).containsExactly(RecordingMachine.POISON, "a");
    assertRefused(ErrorCode.READ_ONLY, () -> first.submit("b"));
  }

  /** It asked again and again, and whoever waited was never told. */
  @Test
  void tellWhoWaitsWhenTheirNodeIsClosed() {
    Replica last = replicas.get(0);
    replicas.stream().filter(each -> each != last).forEach(Replica::stop);
    last.stop();
    last.start();
    CompletableFuture<Void> ready = last.log().ready();
    last.stop();
    await().atMost(PATIENCE).until(ready::isDone);
    assertRefused(ErrorCode.UNAVAILABLE, () -> FutureValue.of(ready), "texts is closed");
  }
}
