package io.vicinal.cluster.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.cluster.Points;
import io.vicinal.cluster.membership.ClusterNodes;
import io.vicinal.cluster.membership.Zones;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.rebalance.MovePlan.Move;
import io.vicinal.cluster.replica.StateDownload;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardNodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplacementPlanTest {

  private static final UUID COLLECTION = new UUID(1, 2);
  private static final long SHARD_BYTES = 1000;
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
  private static final ShardNodes ABC = ShardNodes.of(List.of("a", "b", "c"));

  private final Set<UUID> closedOnB = new HashSet<>();
  private Zones zones = Zones.NONE;
  private List<String> targets = NODES;

  /** For how many shards each node that answers has room. */
  private final Map<String, Integer> room = new HashMap<>(Map.of("a", 9, "b", 9, "d", 9, "e", 9));

  @Test
  void spreadsTheReplicasOfALostNodeUpToTheLimit() {
    assertThat(plan(9, ABC, ABC, ABC, ABC)).containsExactly("0 c>d", "1 c>e", "2 c>d", "3 c>e");
    assertThat(plan(2, ABC, ABC, ABC, ABC)).containsExactly("0 c>d", "1 c>e");
    assertThat(plan(2, ABC.movingTo(List.of("a", "b", "d")), ABC, ABC)).containsExactly("1 c>e");
  }

  @Test
  void prefersAZoneWithoutAReplicaToAnIdleNode() {
    zones = new Zones(Map.of("a", "x", "b", "y", "c", "z", "d", "x", "e", "z"));
    assertThat(plan(9, ABC, ABC)).containsExactly("0 c>e", "1 c>e");
  }

  @Test
  void keepsTheReplicaCountWhereNoNodeHasRoom() {
    room.putAll(Map.of("d", 0, "e", 2));
    assertThat(plan(9, ABC, ABC, ABC)).containsExactly("0 c>e", "1 c>e");
    assertThat(plan(9, ABC.movingTo(List.of("a", "b", "e")), ABC, ABC)).containsExactly("1 c>e");
  }

  @Test
  void choosesAnotherTargetWhenTheFirstIsLostToo() {
    room.remove("d");
    assertThat(plan(1, ABC.movingTo(List.of("a", "b", "d")))).containsExactly("0 d>e");
  }

  /** The Kubernetes operator drains the nodes of a scale-in. */
  @Test
  void neitherFillsADrainedNodeNorUndoesItsDrain() {
    targets =
        ClusterNodes.available(
            NODES.stream().map(name -> new ClusterNode(name, name, 1, name.equals("d"))).toList());
    ShardNodes draining = ShardNodes.of(List.of("a", "b", "d")).movingTo(List.of("a", "b", "e"));

    assertThat(plan(9, ABC, ABC, draining)).containsExactly("0 c>e", "1 c>e");
  }

  @Test
  void leavesAShardWithoutAMajorityAlone() {
    room.remove("b");
    assertThat(plan(1, ABC, ShardNodes.of(List.of("a", "c", "d")))).containsExactly("1 c>e");
  }

  @Test
  void aClosedReplicaIsNoPartOfAMajorityAndItsStuckMoveBlocksNoOther() {
    closedOnB.add(Placement.group(COLLECTION, 0));
    assertThat(plan(1, ABC, ABC)).containsExactly("1 c>d");
    assertThat(plan(1, ABC.movingTo(List.of("a", "b", "d")), ABC)).containsExactly("1 c>e");
  }

  private List<String> plan(int copies, ShardNodes... shards) {
    CatalogEntry entry =
        new CatalogEntry(
            1, COLLECTION, Points.spec(shards.length), Optional.empty(), List.of(shards));
    Map<UUID, Long> sizes = new HashMap<>();
    for (int shard = 0; shard < shards.length; shard++) {
      sizes.put(Placement.group(COLLECTION, shard), SHARD_BYTES);
    }
    Map<String, DiskUse> answers = new HashMap<>();
    room.forEach((node, count) -> {
      Map<UUID, Long> open = new HashMap<>(sizes);
      open.keySet().removeIf(group -> node.equals("b") && closedOnB.contains(group));
      DiskUse use =
          new DiskUse(StateDownload.RESERVE_BYTES + 2 * SHARD_BYTES * count, open, Map.of());
      answers.put(node, DiskUse.decode(use.encode(), node));
    });
    Set<String> lost = new HashSet<>(NODES);
    lost.removeAll(room.keySet());
    return new MovePlan(targets, zones, List.of(entry))
        .replace(lost, new DiskRoom(answers), copies).stream()
            .map(ReplacementPlanTest::describe)
            .toList();
  }

  private static String describe(Move move) {
    return move.shard() + " " + move.from().orElseThrow() + ">" + move.to().orElseThrow();
  }
}
