package io.vicinal.cluster.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.cluster.Points;
import io.vicinal.cluster.membership.Zones;
import io.vicinal.cluster.placement.ReplicaPlacement;
import io.vicinal.cluster.rebalance.MovePlan.Move;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ShardNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Placement and plans for six nodes, whose names begin with their zones. */
class ZonesTest {
  private static final List<String> NODES = List.of("x1", "x2", "x3", "y1", "y2", "z1");
  private static final Zones ZONES =
      new Zones(
          NODES.stream().collect(Collectors.toMap(node -> node, node -> node.substring(0, 1))));
  private static final int SHARDS = 60;

  private static CatalogEntry placed(Zones zones, int replicas) {
    UUID uuid = new UUID(1, 2);
    List<List<String>> nodes =
        new ReplicaPlacement(NODES, zones, replicas, List.of()).place(uuid, SHARDS);
    return new CatalogEntry(
        1, uuid, Points.spec(SHARDS), Optional.empty(), ShardNodes.ofAll(nodes));
  }

  private static CatalogEntry after(
      CatalogEntry entry, List<String> available, Function<MovePlan, List<Move>> planning) {
    CatalogEntry moved = entry;
    for (Move move : planning.apply(new MovePlan(available, ZONES, List.of(entry)))) {
      List<String> nodes = new ArrayList<>(moved.replicas().get(move.shard()));
      move.from().ifPresent(nodes::remove);
      move.to().ifPresent(nodes::add);
      moved = moved.with(move.shard(), ShardNodes.of(nodes));
    }
    return moved;
  }

  /** The zones of each shard, as in "xxy". */
  private static Stream<String> zones(CatalogEntry entry) {
    return entry.replicas().stream()
        .map(nodes ->
            nodes.stream()
                .distinct()
                .map(node -> node.substring(0, 1))
                .sorted()
                .collect(Collectors.joining()));
  }

  private static long load(CatalogEntry entry, String node) {
    return entry.replicas().stream().filter(nodes -> nodes.contains(node)).count();
  }

  @Test
  void aNewShardIsSpreadOverTheZonesAsEvenlyAsPossible() {
    assertThat(zones(placed(ZONES, 3))).containsOnly("xyz");
    assertThat(zones(placed(ZONES, 5))).containsOnly("xxyyz");
  }

  @Test
  void balanceSeparatesReplicasThatShareAZoneAndEvensLoadsWithinZones() {
    CatalogEntry before = placed(Zones.NONE, 3);

    CatalogEntry balanced = after(before, NODES, plan -> plan.balance(new DiskRoom(Map.of())));

    assertThat(zones(before)).contains("xxy");
    assertThat(zones(balanced)).containsOnly("xyz");
    assertThat(NODES.stream().map(node -> load(balanced, node)))
        .containsExactly(20L, 20L, 20L, 30L, 30L, 60L);
    assertThat(new MovePlan(NODES, ZONES, List.of(balanced)).balance(new DiskRoom(Map.of())))
        .isEmpty();
  }

  @Test
  void drainStaysInTheZoneAlthoughOtherNodesHaveLess() {
    CatalogEntry drained =
        after(placed(ZONES, 3), List.of("x1", "x2", "x3", "y2", "z1"), plan -> plan.empty("y1"));

    assertThat(zones(drained)).containsOnly("xyz");
    assertThat(load(drained, "y1")).isZero();
  }

  @Test
  void drainOfTheLastNodeOfAZoneKeepsTheReplicaCount() {
    CatalogEntry drained = after(placed(ZONES, 3), NODES.subList(0, 5), plan -> plan.empty("z1"));

    assertThat(zones(drained)).isSubsetOf("xxy", "xyy");
  }

  @Test
  void replicasAreAddedAndRemovedByZone() {
    CatalogEntry more = after(placed(ZONES, 3), NODES, plan -> plan.resize("points", 5));

    assertThat(zones(more)).containsOnly("xxyyz");
    assertThat(zones(after(more, NODES, plan -> plan.resize("points", 3)))).containsOnly("xyz");
    assertThat(after(more, NODES, plan -> plan.resize("others", 3))).isEqualTo(more);
  }
}
