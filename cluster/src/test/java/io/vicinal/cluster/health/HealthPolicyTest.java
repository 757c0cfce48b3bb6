package io.vicinal.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Three nodes that exchange their real heartbeats in simulated rounds. */
class HealthPolicyTest {
  private static final Set<String> NAMES = Set.of("a", "b", "c");
  private static final Set<UUID> SHARD = Set.of(new UUID(0, 1));

  /** Connections that fail, as in "ab" for those from a to b. */
  private final Set<String> broken = new HashSet<>();

  private final Node a = new Node("a");
  private final Node b = new Node("b");
  private final Node c = new Node("c");
  private final List<Node> nodes = List.of(a, b, c);
  private Set<String> replicas = NAMES;

  @Test
  void disksThatStallTogetherLeaveTheNodesReadyForSearches() {
    run(2);
    nodes.forEach(node -> node.isDiskStalled = true);
    assertThat(run(20)).isEmpty();
  }

  @Test
  void aShardThatFailsOnAllItsReplicasDoesNotLeaveAllClientsToTheOtherNodes() {
    run(2);
    replicas = Set.of("a", "b");
    a.failed = SHARD;
    b.failed = SHARD;
    assertThat(run(20)).isEmpty();
  }

  @Test
  void nodesThatEachLackAnotherLogAreNotAllUnready() {
    run(2);
    nodes.forEach(node -> node.failed = Set.of(new UUID(0, nodes.indexOf(node))));
    assertThat(run(20)).isEmpty();
  }

  @Test
  void aStartingNodeIsReadyAsSoonAsItHasCaughtUp() {
    a.waiting = SHARD;
    run(100);
    assertThat(unready()).containsExactly("a");
    a.waiting = Set.of();
    assertThat(unready()).isEmpty();
  }

  @Test
  void aShardWithoutAnyLeaderKeepsStartingNodesUnreadyOnlyForAWhile() {
    nodes.forEach(node -> node.waiting = SHARD);
    assertThat(unready()).hasSize(3);
    run(40);
    assertThat(unready()).isEmpty();
  }

  @Test
  void aCreationOrAnElectionMakesNoNodeUnready() {
    run(2);
    a.waiting = SHARD;
    assertThat(run(HealthPolicy.WAITING_ROUNDS)).isEmpty();
    a.waiting = Set.of();
    run(1);
    nodes.forEach(node -> node.waiting = SHARD);
    assertThat(run(100)).isEmpty();
  }

  @Test
  void aLogThatFailsEverywhereMakesNoNodeUnready() {
    run(2);
    nodes.forEach(node -> node.failed = SHARD);
    assertThat(run(100)).isEmpty();

    c.failed = Set.of();
    run(5);
    assertThat(unready()).containsExactly("a", "b");
  }

  @Test
  void noNodeDefersToANodeThatIsUnreadyItself() {
    run(2);
    a.failed = SHARD;
    b.isDiskStalled = true;
    c.isStopping = true;
    assertThat(run(20)).containsExactly("b");
    assertThat(a.policy.soundNodes()).containsExactly("c");
  }

  @Test
  void aLeaderThatGoesAndReturnsMakesNoOtherNodeUnready() {
    a.leads = true;
    run(2);
    broken.addAll(List.of("ab", "ba", "ac", "ca"));
    assertThat(run(20)).containsExactly("a");
    broken.clear();
    assertThat(run(20)).doesNotContain("b", "c");
    assertThat(unready()).isEmpty();
  }

  @Test
  void aBrokenLinkConcernsOnlyTheNodeThatLosesALeader() {
    a.leads = true;
    run(2);
    broken.addAll(List.of("ac", "ca"));
    assertThat(run(8)).containsExactly("c");
    assertThat(c.health().peers().orElseThrow()).contains("cannot reach a leader");
  }

  @Test
  void aClosedPortIsTheFaultOfItsNodeInEitherDirection() {
    run(2);
    broken.addAll(List.of("ba", "ca"));
    assertThat(run(9)).containsExactly("a");
    assertThat(a.health().peers().orElseThrow()).contains("cannot connect to this node");

    broken.clear();
    broken.addAll(List.of("ab", "ac"));
    assertThat(run(20)).containsExactly("a");
    assertThat(a.health().peers().orElseThrow()).contains("cannot reach a majority");
  }

  /** Returns the nodes that were unready at any moment of some rounds. */
  private Set<String> run(int rounds) {
    Set<String> seen = new TreeSet<>();
    for (int round = 0; round < rounds; round++) {
      for (Node node : nodes) {
        node.advance();
        seen.addAll(unready());
      }
    }
    return seen;
  }

  private List<String> unready() {
    return nodes.stream()
        .filter(node -> !node.health().equals(NodeHealth.SOUND))
        .map(node -> node.name)
        .toList();
  }

  private final class Node {
    final String name;
    final HealthPolicy policy;
    final Heartbeats heartbeats = new Heartbeats((other, request) -> ask(other));
    boolean isDiskStalled;
    boolean isStopping;
    boolean leads;
    Set<UUID> failed = Set.of();
    Set<UUID> waiting = Set.of();

    Node(String name) {
      this.name = name;
      this.policy = new HealthPolicy(name);
    }

    CompletableFuture<ByteBuffer> ask(String other) {
      return broken.contains(name + other)
          ? CompletableFuture.failedFuture(new VicinalException(ErrorCode.UNAVAILABLE, "no route"))
          : CompletableFuture.completedFuture(
              nodes.get(other.charAt(0) - 'a').heartbeats.respond());
    }

    void advance() {
      Map<String, HealthReport> recent = heartbeats.recentReports();
      heartbeats.send(NAMES.stream().filter(other -> !other.equals(name)).toList());
      heartbeats.publish(policy.observe(state(), heartbeats.silent(), recent));
    }

    NodeHealth health() {
      return policy.judge(state(), heartbeats.silent());
    }

    LocalState state() {
      Map<UUID, LocalState.UnreadyLog> logs = new HashMap<>();
      failed.forEach(log -> logs.put(log, new LocalState.UnreadyLog(true, false, replicas)));
      waiting.forEach(log -> logs.put(log, new LocalState.UnreadyLog(false, false, replicas)));
      return new LocalState(isDiskStalled, !isStopping, NAMES, leads, logs);
    }
  }
}
