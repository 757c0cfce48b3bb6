package io.vicinal.cluster.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.FutureValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that three nodes keep, and others after them. */
class MemberChangeIT {
  private static final String FILLER = "x".repeat(10_000);

  private final List<Replica> replicas;

  MemberChangeIT(@TempDir Path folder) throws IOException {
    replicas = Replica.some(folder, 4);
    replicas.subList(0, 3).forEach(Replica::start);
    replicas.subList(0, 3).forEach(Replica::awaitReady);
  }

  @AfterEach
  void stop() {
    replicas.forEach(Replica::stop);
  }

  private void keptBy(Replica... members) {
    List<Replica> wanted = List.of(members);
    await()
        .atMost(Replica.PATIENCE)
        .until(() -> {
          try {
            FutureValue.of(
                Replica.leader(replicas)
                    .log()
                    .changeMembers(wanted.stream().map(each -> each.member).toList()));
            return true;
          } catch (VicinalException e) {
            return false;
          }
        });
    assertThat(Replica.leader(replicas).log().members())
        .containsExactlyInAnyOrderElementsOf(
            wanted.stream().map(each -> each.member.node()).toList());
  }

  @Test
  @Tag("slow") // ClusterCommandIT also replaces a member, and the next test adds one.
  void aNodeThatJoinsHasEveryEntryAndTakesThePlaceOfAnother() {
    Replica leader = Replica.leader(replicas);
    List.of("a", "b", "c").forEach(leader::submit);
    Replica joining = replicas.get(3);
    joining.start();
    keptBy(replicas.get(0), replicas.get(1), replicas.get(2), joining);
    joining.awaitReady();
    assertThat(joining.machine.texts()).containsExactly("a", "b", "c");
    Replica leaving = replicas.get(0) == leader ? replicas.get(1) : replicas.get(0);
    keptBy(replicas.stream().filter(each -> each != leaving).toArray(Replica[]::new));
    await().atMost(Replica.PATIENCE).until(leaving.log()::isShutOut);
    leaving.stop();
    Replica gone = Replica.leader(replicas);
    gone.submit("d");
    assertThat(FutureValue.of(gone.log().confirm())).isPositive();
    gone.stop();
    Replica.leader(replicas).submit("e");
    await().atMost(Replica.PATIENCE).until(() -> joining.machine.texts().size() == 5);
  }

  @Test
  void aNodeThatJoinsBehindAStateGoesOnFromThere() {
    Replica leader = Replica.leader(replicas);
    for (int i = 0; i < 100; i++) {
      leader.submit(i + FILLER);
      leader.log().trim();
    }
    Replica joining = replicas.get(3);
    joining.machine = leader.machine.restarted();
    leader.submit("last");
    joining.start();
    keptBy(replicas.toArray(Replica[]::new));
    joining.awaitReady();
    assertThat(joining.machine.texts()).hasSize(101).endsWith("last");
    joining.stop();
    joining.start();
    joining.awaitReady();
    assertThat(joining.machine.texts()).hasSize(101);
  }
}
