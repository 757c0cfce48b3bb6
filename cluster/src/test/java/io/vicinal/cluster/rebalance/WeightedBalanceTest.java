package io.vicinal.cluster.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.cluster.Points;
import io.vicinal.cluster.membership.Zones;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ShardNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plans by the sizes and the leaders that the nodes report. */
class WeightedBalanceTest {
  private static final long GIB = 1L << 30;
  private static final UUID COLLECTION = new UUID(1, 2);
  private static final List<String> NODES = List.of("a", "b", "c", "d");

  /** Each argument has the nodes of one shard, its leader first. */
  private static CatalogEntry placed(String... shards) {
    return new CatalogEntry(
        1,
        COLLECTION,
        Points.spec(shards.length),
        Optional.empty(),
        ShardNodes.ofAll(Stream.of(shards).map(nodes -> List.of(nodes.split(""))).toList()));
  }

  private static DiskRoom room(CatalogEntry entry, long freeOnD, long... gibibytes) {
    Map<String, DiskUse> answers = new HashMap<>();
    for (String node : NODES) {
      Map<UUID, Long> held = new HashMap<>();
      Map<UUID, Long> led = new HashMap<>();
      for (int shard = 0; shard < gibibytes.length; shard++) {
        int rank = entry.replicas().get(shard).indexOf(node);
        if (rank >= 0) {
          held.put(Placement.group(COLLECTION, shard), gibibytes[shard] * GIB);
        }
        if (rank == 0) {
          led.put(Placement.group(COLLECTION, shard), gibibytes[shard] * GIB);
        }
      }
      DiskUse use = new DiskUse((node.equals("d") ? freeOnD : 1000) * GIB, held, led);
      answers.put(node, DiskUse.decode(use.encode(), node));
    }
    return new DiskRoom(answers);
  }

  private static List<MovePlan.Move> moves(CatalogEntry entry, DiskRoom room) {
    return new MovePlan(NODES, Zones.NONE, List.of(entry)).balance(room);
  }

  @Test
  void aLargeShardGoesToTheNodeWithOnlySmallOnesIfThatHasRoom() {
    CatalogEntry entry = placed("abc", "abc", "abd", "acd", "bcd");
    assertThat(moves(entry, room(entry, 1000, 0, 0, 0, 0, 0))).isEmpty();
    assertThat(moves(entry, room(entry, 1000, 10, 10, 0, 0, 0)))
        .filteredOn(move -> move.shard() < 2)
        .extracting(move -> move.to().orElseThrow())
        .containsExactly("d");
    assertThat(moves(entry, room(entry, 15, 10, 10, 0, 0, 0))).isEmpty();
  }

  @Test
  void aShardStaysIfItsMoveWouldBarelyHelp() {
    CatalogEntry entry = placed("abc", "abc", "abd", "acd", "bcd");
    assertThat(moves(entry, room(entry, 1000, 11, 11, 10, 10, 10))).isEmpty();
  }

  @Test
  void leadersGoToOtherReplicasThatHaveRoom() {
    CatalogEntry entry = placed("abc", "abc", "abd", "acd");
    assertThat(LeaderPlan.of(NODES, List.of(entry), room(entry, 1000, 0, 0, 0, 0)))
        .extracting(LeaderPlan.Transfer::to)
        .containsExactlyInAnyOrder("b", "c", "d");
    assertThat(LeaderPlan.of(NODES, List.of(entry), room(entry, 0, 0, 0, 0, 0)))
        .extracting(LeaderPlan.Transfer::to)
        .containsExactlyInAnyOrder("b", "c");
  }

  @Test
  void aLeaderNeedsNoRoomForACopy() {
    UUID shard = Placement.group(COLLECTION, 0);
    DiskRoom room = new DiskRoom(Map.of("a", new DiskUse(1, Map.of(shard, GIB), Map.of())));
    assertThat(room.canLead(shard, "a")).isTrue();
  }

  @Test
  void aSplitNeedsRoomForAllShardsThatANodeHolds() {
    CatalogEntry entry = placed("abc", "abd", "acd");
    assertThat(room(entry, 21, 10, 10, 10).fitsRewriteOf(entry)).isTrue();
    assertThat(room(entry, 19, 10, 10, 10).fitsRewriteOf(entry)).isFalse();
  }

  @Test
  void aSplitBeginsAsSoonAsNothingStandsAgainstItAndIsNotRepeatedAtOnce() {
    BalancePolicy policy = new BalancePolicy(false, 8 * GIB, 1);
    CatalogEntry entry = placed("abd");
    List<String> obstacles = new ArrayList<>(List.of("staged batches"));
    List<Integer> splits = new ArrayList<>();
    Supplier<Optional<DiskRoom>> later = () -> Optional.of(room(entry, 1000, 9));
    AutoSplitter splitter =
        new AutoSplitter(
            layout -> obstacles.stream().findAny(), (name, shards) -> splits.add(shards));

    assertThat(splitter.trySplit(entry, policy, room(entry, 1000, 9), later)).isFalse();
    obstacles.clear();
    BalancePolicy sparing = new BalancePolicy(false, 8 * GIB, 2);
    assertThat(splitter.trySplit(entry, sparing, room(entry, 1000, 9), later)).isFalse();
    assertThat(splitter.trySplit(entry, policy, room(entry, 5, 9), later)).isFalse();
    assertThat(splitter.trySplit(entry, policy, room(entry, 1000, 9), later)).isTrue();
    assertThat(splitter.trySplit(entry, policy, room(entry, 1000, 9), later)).isFalse();
    assertThat(splits).containsExactly(2);
  }

  @Test
  void aSplitGoesByTheStateAfterTheFilesWereVerified() {
    BalancePolicy policy = new BalancePolicy(false, 8 * GIB, 1);
    CatalogEntry entry = placed("abd");
    DiskRoom before = room(entry, 1000, 9);
    DiskRoom full = room(entry, 5, 9);
    DiskRoom shrunk = room(entry, 1000, 1);
    List<Integer> splits = new ArrayList<>();
    AutoSplitter splitter =
        new AutoSplitter(layout -> Optional.empty(), (name, shards) -> splits.add(shards));

    assertThat(splitter.trySplit(entry, policy, before, Optional::empty)).isFalse();
    assertThat(splitter.trySplit(entry, policy, before, () -> Optional.of(full))).isFalse();
    assertThat(splitter.trySplit(entry, policy, before, () -> Optional.of(shrunk))).isFalse();
    assertThat(splitter.trySplit(entry, policy, before, () -> Optional.of(before))).isTrue();
    assertThat(splits).containsExactly(2);
  }

  @Test
  void splitsALargeShardButDoesNotChaseOneLargePartition() {
    BalancePolicy policy = new BalancePolicy(false, 8 * GIB, 1);
    CatalogEntry entry = placed("abc", "abc", "abc", "abc", "abc");
    assertThat(policy.isDueToSplit(entry, room(entry, 1000, 8, 8, 8, 8, 8))).isFalse();
    assertThat(policy.isDueToSplit(entry, room(entry, 1000, 9, 7, 7, 7, 7))).isTrue();
    assertThat(policy.isDueToSplit(entry, room(entry, 1000, 9, 0, 0, 0, 0))).isFalse();
    assertThat(BalancePolicy.MANUAL.isDueToSplit(entry, room(entry, 1000, 9, 9, 9, 9, 9)))
        .isFalse();
  }
}
